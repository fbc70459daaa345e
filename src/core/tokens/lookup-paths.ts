// auth/token/lookup, lookup-self, lookup-accessor and accessors.

import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { permissionDenied } from "#lib/base/permission-denied.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { ListDetails } from "#sdk/framework/list-details.ts";
import { warnIfPageIsFull } from "#sdk/framework/list-names.ts";
import { timeSlices } from "#sdk/framework/time-slices.ts";
import { boolean, integer, secretText, text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { IdentityService } from "../model/caller-identity.ts";
import type { Requests } from "../model/dispatcher.ts";
import { secondsLeft } from "../model/lease.ts";
import { requireReachable } from "../model/other-namespaces.ts";
import { type SystemReadCall, systemPath, systemReads } from "../model/system-path.ts";
import { type TokenEntry, tokenKey, tokenRecord } from "../state/token-entry.ts";
import type { Transaction } from "../state/transaction.ts";
import { badAccessor } from "./bad-accessor.ts";
import { inheritedPolicies } from "./identity-limit.ts";
import { lastUseKey, lastUseRecord } from "./last-uses.ts";
import type { TokenFinder } from "./token-finder.ts";
import { accessorKey, accessorRecord } from "./token-records.ts";

/** The response of auth/token/lookup. @param id "" when the client knows the token only by its accessor */
function lookupResponse(
  identities: IdentityService,
  entry: TokenEntry,
  id: string,
  time: Transaction,
): JsonObject {
  const { boundCidrs, periodSeconds, role, lastRenewalAtMs } = entry;
  // A token that never expires has no lease: no issue time, and no renewal.
  const hasLease = entry.expiresAtMs !== 0;
  const identity = entry.entityId === "" ? undefined : identities.find(entry.namespace, entry.entityId);
  const inherited = inheritedPolicies(entry, identity?.policies ?? []);
  return {
    accessor: entry.accessor,
    ...(boundCidrs.length > 0 && { bound_cidrs: boundCidrs }),
    creation_time: Math.floor(time.wallOf(entry.createdAtMs) / 1000),
    creation_ttl: entry.creationTtlSeconds,
    display_name: entry.displayName,
    entity_id: identity?.entityId ?? entry.entityId,
    expire_time: hasLease ? formatRfc3339(time.wallOf(entry.expiresAtMs)) : null,
    explicit_max_ttl: entry.explicitMaxTtlSeconds,
    id,
    ...(inherited.length > 0 && { identity_policies: inherited, external_namespace_policies: {} }),
    ...(hasLease && { issue_time: formatRfc3339(time.wallOf(entry.createdAtMs)) }),
    ...(lastRenewalAtMs > 0 && {
      last_renewal: formatRfc3339(time.wallOf(lastRenewalAtMs)),
      last_renewal_time: Math.floor(time.wallOf(lastRenewalAtMs) / 1000),
    }),
    meta: entry.metadata,
    ...(entry.namespacePath !== undefined && { namespace_path: entry.namespacePath }),
    num_uses: entry.isLastUse ? -1 : entry.usesLeft,
    orphan: entry.parent === undefined,
    path: entry.path,
    ...(periodSeconds > 0 && { period: periodSeconds }),
    policies: entry.policies,
    ...(hasLease && { renewable: entry.renewable }),
    ...(role !== undefined && { role }),
    ttl: secondsLeft(entry, time.nowMs),
    type: entry.type,
  };
}

const TOKEN_FIELDS = { token: secretText("Token to look up. Default: the caller's.") };
const ACCESSOR_FIELDS = { accessor: text("Accessor of the token to look up.") };

export function lookupPaths(finder: TokenFinder, identities: IdentityService): AnyPath<unknown>[] {
  const show: Show = (...token) => ({ data: lookupResponse(identities, ...token) });
  const byToken = systemReads((call: SystemReadCall<typeof TOKEN_FIELDS>) => lookUp(finder, call, show));
  const self = systemReads((call) => lookUpSelf(call, show));
  return [
    systemPath(TOKEN_FIELDS, {
      pattern: "lookup",
      runsOn: "any",
      summary: "Look up a token.",
      operations: { read: byToken, update: byToken },
    }),
    systemPath(TOKEN_FIELDS, {
      pattern: "lookup-self",
      usesOwnToken: true,
      runsOn: "any",
      summary: "Look up the caller's own token.",
      operations: { read: self, update: self },
    }),
    systemPath(ACCESSOR_FIELDS, {
      pattern: "lookup-accessor",
      summary: "Look up the token with this accessor.",
      operations: {
        update: systemReads((call) => lookUpByAccessor(finder, call, show)),
      },
    }),
    accessorsPath(finder),
  ];
}

type Show = (entry: TokenEntry, id: string, time: Transaction) => Response;

function lookUp(finder: TokenFinder, call: SystemReadCall<typeof TOKEN_FIELDS>, show: Show): Response {
  const id = call.fields.token;
  if (!id) return lookUpSelf(call, show);
  const entry = finder.byId(call.transaction, id, call.request);
  if (!entry) throw new VaultError("permission_denied", "bad token");
  requireReachable(call, entry);
  return show(entry, id, call.transaction);
}

function lookUpSelf(call: SystemReadCall, show: Show): Response {
  const { token, request } = call;
  // An approved request runs without the token's ID.
  if (!token || !(request.token || request.isApproved)) throw permissionDenied("no token");
  return show(token, new TextDecoder().decode(request.token?.reveal()), call.transaction);
}

function lookUpByAccessor(
  finder: TokenFinder,
  call: SystemReadCall<typeof ACCESSOR_FIELDS>,
  show: Show,
): Response {
  const { accessor } = call.fields;
  if (!accessor) throw badAccessor("missing accessor");
  const entry = finder.byAccessor(call.transaction, call.request.namespace, accessor);
  if (!entry) throw badAccessor("invalid accessor");
  return show(entry, "", call.transaction);
}

const LOOKUP_ACCESSOR = { operation: "update", path: "auth/token/lookup-accessor" } as const;

/** For summaries of tokens. A policy can restrict the accessor, so each row needs its own check. */
export function mayLookUp(requests: Requests, accessor: string): boolean {
  return requests.check({ ...LOOKUP_ACCESSOR, parameters: new Map([["accessor", accessor]]) });
}

const FIELDS = {
  after: text("List only accessors after this one, in the order of the list."),
  limit: integer("Maximum number of accessors."),
  detailed: boolean(
    "Include `key_info`: display name, entity, policies, and times of issue, expiry and last use.",
  ),
};

const PAGE = 500;
/** Longer responses would delay other requests. Without details there is no limit, as in Vault. */
const MAX_DETAILED = 5000;

function accessorsPath(finder: TokenFinder): AnyPath<unknown> {
  return systemPath(FIELDS, {
    pattern: "accessors",
    access: "sudo",
    summary: "List the accessors of all tokens.",
    operations: { list: systemReads((call) => list(finder, call)) },
  });
}

async function list(
  finder: TokenFinder,
  { transaction, request, fields, requests, warn }: SystemReadCall<typeof FIELDS>,
): Promise<Response> {
  if (fields.detailed && !requests.check(LOOKUP_ACCESSOR))
    throw new VaultError(
      "permission_denied",
      "permission denied: `detailed` requires update on auth/token/lookup-accessor",
    );
  const { after: last = "", limit = 0, detailed: isDetailed = false } = fields;
  const maximum = limit > 0 ? limit : Number.POSITIVE_INFINITY;
  const most = isDetailed ? Math.min(maximum, MAX_DETAILED) : maximum;
  const prefix = accessorKey(request.namespace, "");
  const keys: string[] = [];
  const details = new ListDetails();
  let after = last === "" ? undefined : finder.accessorKeyOf(request.namespace, last);
  const pause = timeSlices();
  for (let size = PAGE; size === PAGE && keys.length < most;) {
    const page = await transaction.records(accessorRecord, {
      prefix,
      limit: Math.min(PAGE, most - keys.length),
      after,
    });
    for (const [, index] of page) {
      if (isDetailed) await pause();
      keys.push(index.accessor);
      const entry = isDetailed && transaction.peek(tokenRecord, tokenKey(index.token));
      if (entry && finder.isValid(entry, transaction.nowMs) && mayLookUp(requests, index.accessor)) {
        const use = transaction.peek(lastUseRecord, lastUseKey(index.token));
        details.add(index.accessor, describe(entry, use?.atMs, transaction));
      }
    }
    size = page.length;
    after = page.at(-1)?.[0];
  }
  warnIfPageIsFull({ warn }, keys, { requested: limit, most });
  return isDetailed ? details.response(keys) : { data: { keys } };
}

/** @param usedAtMs up to five minutes old; `undefined`: no use is known */
function describe(entry: TokenEntry, usedAtMs: number | undefined, time: Transaction): JsonObject {
  return {
    display_name: entry.displayName,
    entity_id: entry.entityId,
    path: entry.path,
    policies: entry.policies,
    role: roleOf(entry),
    issue_time: formatRfc3339(time.wallOf(entry.createdAtMs)),
    expire_time: entry.expiresAtMs === 0 ? null : formatRfc3339(time.wallOf(entry.expiresAtMs)),
    last_use_time: usedAtMs === undefined ? null : formatRfc3339(time.wallOf(usedAtMs)),
  };
}

/** Auth methods record their role in the metadata. For other tokens, the creator chooses the metadata. */
function roleOf({ role, path, metadata }: TokenEntry): string {
  return role || (path.startsWith("auth/token/") ? "" : metadata?.role_name || metadata?.role || "");
}
