// Renews tokens on the current terms of their role, or of the auth method that issued them.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { oneError, throwInvalid, throwInvalidAs500 } from "#lib/base/vault-error.ts";
import type { MountLimits } from "#sdk/logical/mount-context.ts";
import type { IdentityService } from "../model/caller-identity.ts";
import type { MintedToken } from "../model/core-response.ts";
import type { SystemWriteCall } from "../model/system-path.ts";
import { decideTtl, maxTtlOf, type TtlInput } from "../model/ttl.ts";
import type { TokenEntry } from "../state/token-entry.ts";
import { inheritedPolicies } from "./identity-limit.ts";
import type { LoginRenewal } from "./services.ts";
import { shownToken, withIdentity } from "./token-issuer.ts";
import type { TokenRecords } from "./token-records.ts";
import { lowerLimit } from "./token-role-fields.ts";
import type { TokenRole, TokenRoles } from "./token-roles.ts";

export interface TokenRenewalOptions {
  records: TokenRecords;
  roles: TokenRoles;
  logins: LoginRenewal;
  identities: IdentityService;
  limitsOf(namespace: string): MountLimits;
}

/** The limits that apply to the token now. */
type Terms = Omit<TtlInput, "nowMs" | "issuedAtMs" | "requestedSeconds">;

interface LoginTerms {
  readonly terms: Terms;
  /** New internal data of the auth method, to store with the token. */
  readonly internal: JsonObject | undefined;
}

interface RenewalRequest {
  /** A valid token, read in the call's transaction. */
  entry: TokenEntry;
  /** The ID for the response; "" when the client knows the token only by its accessor. */
  id: string;
  incrementSeconds: number;
}

export class TokenRenewal {
  readonly #options: TokenRenewalOptions;

  constructor(options: TokenRenewalOptions) {
    this.#options = options;
  }

  /** @returns undefined: the login would no longer succeed, so the token is not renewed @throws VaultError */
  async renew(call: SystemWriteCall, request: RenewalRequest): Promise<MintedToken | undefined> {
    const { entry } = request;
    if (entry.type === "batch") throwInvalid("batch tokens cannot be renewed");
    if (entry.expiresAtMs === 0) throwInvalid("invalid lease ID");
    if (!entry.renewable) throwInvalid("lease is not renewable");
    const { login } = entry;
    const grant = login && (await this.#renewLogin(call, entry));
    if (login && !grant) return undefined;
    const ttl = decideTtl({
      ...(grant?.terms ?? this.#termsOfRole(call, entry)),
      nowMs: call.nowMs,
      issuedAtMs: entry.createdAtMs,
      requestedSeconds: request.incrementSeconds,
    });
    if (ttl.kind === "past-max") throwInvalid("past the max TTL, cannot renew");
    const renewed: TokenEntry = {
      ...entry,
      ...(login &&
        grant && {
          login: {
            ...login,
            internal: grant.internal ?? login.internal,
            maxTtlSeconds: maxTtlOf(grant.terms),
          },
        }),
      expiresAtMs: call.nowMs + ttl.seconds * 1000,
      lastRenewalAtMs: call.nowMs,
    };
    this.#options.records.change(call.transaction, entry, renewed);
    const token = { ...shownToken(renewed, request.id, ttl.seconds), warnings: ttl.warnings };
    const ofIdentity = this.#options.identities.policiesOf(call.transaction, renewed);
    return withIdentity(token, inheritedPolicies(renewed, ofIdentity));
  }

  async #renewLogin(call: SystemWriteCall, entry: TokenEntry): Promise<LoginTerms | undefined> {
    const renewed = await this.#options.logins.renew(entry, call);
    if (!renewed) return undefined;
    const { settings, internal, replacesInternal } = renewed.grant;
    this.#options.identities.renew(call.transaction, entry, renewed.grant);
    const terms = {
      limits: renewed.limits,
      ownTtlSeconds: settings.ttlSeconds,
      ownMaxSeconds: settings.maxTtlSeconds,
      periodSeconds: settings.periodSeconds,
      explicitMaxSeconds: entry.explicitMaxTtlSeconds,
    };
    return { terms, internal: replacesInternal && internal };
  }

  #termsOfRole(call: SystemWriteCall, entry: TokenEntry): Terms {
    return termsOf(entry, this.#roleOf(call, entry), this.#options.limitsOf(entry.namespace));
  }

  #roleOf(call: SystemWriteCall, entry: TokenEntry): TokenRole | undefined {
    if (entry.role === undefined) return undefined;
    const role = this.#options.roles.find(call.transaction, entry.namespace, entry.role);
    if (role) return role;
    const reason = `original token role ${JSON.stringify(entry.role)} could not be found, not renewing`;
    return throwInvalidAs500(oneError(`failed to renew entry: ${reason}`));
  }
}

/**
 * A change of a token role's period or explicit maximum also applies to its existing tokens. A token is
 * periodic only while its role is.
 */
export function termsOf(entry: TokenEntry, role: TokenRole | undefined, limits: MountLimits): Terms {
  return {
    limits,
    ownTtlSeconds: lastGranted(entry),
    periodSeconds: role?.periodSeconds === 0 ? 0 : lowerLimit(entry.periodSeconds, role?.periodSeconds ?? 0),
    explicitMaxSeconds: lowerLimit(entry.explicitMaxTtlSeconds, role?.explicitMaxTtlSeconds ?? 0),
  };
}

/** Without an increment the token gets the TTL that was granted last. */
function lastGranted({ creationTtlSeconds, lastRenewalAtMs, expiresAtMs }: TokenEntry): number {
  return lastRenewalAtMs > 0 ? Math.round((expiresAtMs - lastRenewalAtMs) / 1000) : creationTtlSeconds;
}
