// The token for a successful login: what the auth method grants, within the limits of its mount.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { permissionDenied } from "#lib/base/permission-denied.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { isWithin, parseCidrs } from "#sdk/framework/bound-cidrs.ts";
import type { AuthGrant, TokenSettings } from "#sdk/logical/grants.ts";
import type { MountLimits } from "#sdk/logical/mount-context.ts";
import {
  DEFAULT_POLICY,
  type GrantablePolicyNames,
  holdsRoot,
  normalizePolicyNames,
  rejectRoot,
} from "#sdk/logical/policy-names.ts";
import type { MintedToken } from "../model/core-response.ts";
import type { LoginOrigin } from "../model/services.ts";
import { decideTtl, maxTtlOf } from "../model/ttl.ts";
import type { TokenSpec } from "./token-issuer.ts";

/** @throws VaultError for `root`; permission_denied for a client outside of token_bound_cidrs */
export function loginToken(
  grant: AuthGrant,
  origin: LoginOrigin,
  limits: MountLimits,
  nowMs: number,
): Omit<TokenSpec, "entityId"> {
  const { settings } = grant;
  const { mount, requestPath, namespace, connection } = origin;
  const boundCidrs = parseCidrs("token_bound_cidrs", settings.boundCidrs);
  if (!isWithin(boundCidrs, connection.remoteAddress))
    throw permissionDenied("the client's address is not in token_bound_cidrs");
  const isBatch = typeOf(settings.type, mount.config.tokenType) === "batch";
  // A batch token's uses cannot be counted. Vault drops the limit silently; here it is a service token.
  const isCounted = isBatch && settings.numUses > 0;
  const type = isBatch && !isCounted ? "batch" : "service";
  const { seconds, warnings } = ttlOf(settings, limits, nowMs);
  const renewable = grant.renewable && !isBatch;
  return {
    namespace,
    namespacePath: mount.namespacePath,
    type,
    policies: policiesOf(settings),
    path: requestPath,
    displayName: displayName(origin, grant.displayName),
    metadata: grant.metadata,
    parent: undefined,
    ttlSeconds: seconds,
    explicitMaxTtlSeconds: isBatch ? 0 : settings.explicitMaxTtlSeconds,
    periodSeconds: isBatch ? 0 : settings.periodSeconds,
    renewable,
    numUses: settings.numUses,
    boundCidrs,
    login: {
      mountAccessor: mount.accessor,
      mountUuid: mount.uuid,
      internal: grant.internal,
      ...(renewable && { maxTtlSeconds: maxTtlOf({ limits, ownMaxSeconds: settings.maxTtlSeconds }) }),
    },
    warnings: isCounted ? [...warnings, COUNTED_USES] : warnings,
  };
}

const COUNTED_USES =
  'batch tokens cannot have a use limit: because of "token_num_uses", this is a service token, which cannot be renewed';

function policiesOf({ policies, noDefaultPolicy }: TokenSettings): GrantablePolicyNames {
  const names = normalizePolicyNames(noDefaultPolicy ? policies : [...policies, DEFAULT_POLICY]);
  if (holdsRoot(names)) throwInvalid("auth methods cannot create root tokens");
  return rejectRoot(names);
}

/** A role or user can override a mount's `default-…` type, but not `service` and `batch`. */
function typeOf(own: TokenSettings["type"], mount: TokenSettings["type"]): "service" | "batch" {
  if (mount === "service" || mount === "batch") return mount;
  if (own === "service" || own === "batch") return own;
  const byDefault = own === "default" ? mount : own;
  return byDefault === "default-batch" ? "batch" : "service";
}

function ttlOf(
  settings: TokenSettings,
  limits: MountLimits,
  nowMs: number,
): { seconds: number; warnings: string[] } {
  const ttl = decideTtl({
    nowMs,
    issuedAtMs: nowMs,
    limits,
    ownTtlSeconds: settings.ttlSeconds,
    ownMaxSeconds: settings.maxTtlSeconds,
    periodSeconds: settings.periodSeconds,
    explicitMaxSeconds: settings.explicitMaxTtlSeconds,
  });
  if (ttl.kind === "past-max") throwInvalid("the granted TTL is less than a second");
  return ttl;
}

/** `userpass-ada`: the mount's path and the name that the method gives the user. */
function displayName({ mount }: LoginOrigin, name: string): string {
  const prefix = mount.path
    .replace(/^auth\//, "")
    .replace(/\/$/, "")
    .replaceAll("/", "-");
  return name === "" ? prefix : `${prefix}-${name}`;
}

/** The result of a login that must still complete MFA. */
export function noTokenYet(
  entityId: string,
  mfaRequirement: JsonObject,
  pendingPolicies: readonly string[],
): MintedToken {
  return {
    clientToken: "",
    accessor: "",
    policies: [],
    tokenPolicies: [],
    identityPolicies: [],
    metadata: null,
    leaseSeconds: 0,
    renewable: false,
    entityId,
    type: "service",
    orphan: false,
    numUses: 0,
    mfaRequirement,
    pendingPolicies,
    warnings: [
      "A login request was issued that is subject to MFA validation. Please make sure to validate the login by sending another request to mfa/validate endpoint.",
    ],
  };
}
