import { formatDurationShort } from "#lib/base/duration.ts";
import { parseRfc3339 } from "#lib/base/rfc3339.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { FieldValues } from "#sdk/logical/fields/field.ts";
import { seconds, text } from "#sdk/logical/fields/scalars.ts";
import type { MountLimits } from "#sdk/logical/mount-context.ts";
import type { LeafNotAfterBehavior } from "../issuers/stored-issuers.ts";
import type { Role } from "../roles/role.ts";

export const validityFields = {
  ttl: seconds("TTL of the certificate; default: the role's or the mount's."),
  not_before: text("Start of validity, like 2030-01-31T00:00:00Z."),
  not_after: text("End of validity, like 2030-12-31T23:59:59Z, instead of ttl."),
};

export interface Validity {
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
}

export interface ValidityRequest {
  readonly fields: FieldValues<typeof validityFields>;
  readonly role: Role;
  readonly limits: MountLimits;
  /** Absent: the certificate signs itself. */
  readonly issuer?: { readonly notAfterMs: number; readonly behavior: LeafNotAfterBehavior } | undefined;
  /** An administrator has allowed `not_after` to exceed the maximum TTL. */
  readonly isUncapped: boolean;
  readonly nowMs: number;
  warn(warning: string): void;
}

/** @throws VaultError invalid_request, naming the rule */
export function validityFor(request: ValidityRequest): Validity {
  const notAfterMs = withinIssuer(request, endFor(request));
  requireWithinMount(request, notAfterMs);
  const notBeforeMs = beginFor(request);
  if (notAfterMs <= notBeforeMs) throwInvalid("not_after must be later than not_before");
  return { notBeforeMs, notAfterMs };
}

function timeOf(field: string, value: string): number {
  return parseRfc3339(value) ?? throwInvalid(`${field} must be a time like 2030-12-31T23:59:59Z`);
}

function beginFor({ fields, role, nowMs }: ValidityRequest): number {
  const usualMs = nowMs - role.not_before_duration * 1000;
  if (role.not_before !== "") return timeOf("not_before", role.not_before);
  const { not_before: requested = "" } = fields;
  if (requested === "") return usualMs;
  if (role.not_before_bound === "forbid")
    throwInvalid("not_before is not allowed by the role: not_before_bound = forbid");
  const requestedMs = timeOf("not_before", requested);
  if (role.not_before_bound === "duration" && requestedMs < usualMs) {
    throwInvalid(
      `not_before is earlier than the role allows: not_before_bound = duration, not_before_duration = ${role.not_before_duration}`,
    );
  }
  return requestedMs;
}

function endFor(request: ValidityRequest): number {
  const { fields, role, nowMs, warn } = request;
  const { not_after: requested = "", ttl = 0 } = fields;
  if (role.not_after !== "") return timeOf("not_after", role.not_after);
  const { wanted, most } = ttlFor(request);
  if (requested === "") {
    if (wanted > most && (ttl || role.ttl))
      warn(`ttl ${inHours(wanted)} is longer than the allowed ${inHours(most)}, which is used instead`);
    return withinBound(role, nowMs + Math.min(wanted, most) * 1000);
  }
  if (ttl > 0) throwInvalid("ttl and not_after cannot be combined: set one of them");
  if (role.not_after_bound === "forbid")
    throwInvalid("not_after is not allowed by the role: not_after_bound = forbid");
  return withinBound(role, withinLife(request, timeOf("not_after", requested)));
}

/** The role's max_ttl applies however the request sets the expiration. */
function withinLife(request: ValidityRequest, requestedMs: number): number {
  const { role, isUncapped, nowMs, warn } = request;
  const { wanted, most } = ttlFor(request);
  if (role.not_after_bound === "ttl-limited" && requestedMs > nowMs + Math.min(wanted, most) * 1000)
    throwInvalid("not_after is later than the role allows: not_after_bound = ttl-limited");
  const latestMs = nowMs + most * 1000;
  if (isUncapped || role.max_ttl === 0 || requestedMs <= latestMs) return requestedMs;
  warn(`not_after exceeds the maximum TTL of ${inHours(most)}, which is used instead`);
  return latestMs;
}

/** Rejects instead of capping, or a device certificate for decades would get the server's 32 days. */
function requireWithinMount({ role, limits, isUncapped, nowMs }: ValidityRequest, notAfterMs: number): void {
  if (isUncapped || role.max_ttl > 0 || role.not_after !== "") return;
  if (notAfterMs > nowMs + limits.maxTtlSeconds * 1000)
    throwInvalid(
      `not_after exceeds the mount's maximum TTL of ${inHours(limits.maxTtlSeconds)}: request an earlier time, or raise the mount's max_lease_ttl`,
    );
}

const inHours = (seconds: number) => formatDurationShort(seconds * 1000);

/** In seconds. */
function ttlFor({ fields, role, limits }: ValidityRequest): { wanted: number; most: number } {
  return {
    wanted: fields.ttl || role.ttl || limits.defaultTtlSeconds,
    most: longestLife(role, limits),
  };
}

/** In seconds. A role may exceed the server's default, but not its mount's limit. */
export function longestLife({ max_ttl: ofRole }: Pick<Role, "max_ttl">, limits: MountLimits): number {
  return ofRole > 0 ? Math.min(ofRole, limits.ownMaxTtlSeconds ?? ofRole) : limits.maxTtlSeconds;
}

/** Such a role lets a request choose any expiration up to that time. */
export function hasLatestEnd({ not_after_bound: bound }: Role): boolean {
  return parseRfc3339(bound) !== undefined;
}

/** Without a role, only a limit that was set on the mount applies: the server's is for tokens and leases. */
export function hasNoOwnLimit({ ownMaxTtlSeconds }: MountLimits): boolean {
  return ownMaxTtlSeconds === undefined;
}

/** The bound may be a timestamp, which caps the expiration. */
function withinBound({ not_after_bound: bound }: Role, notAfterMs: number): number {
  const latestMs = parseRfc3339(bound);
  if (latestMs !== undefined && notAfterMs > latestMs)
    throwInvalid(`the certificate would expire later than the role allows: not_after_bound = ${bound}`);
  return notAfterMs;
}

function withinIssuer(request: ValidityRequest, notAfterMs: number): number {
  const { issuer, nowMs, fields, role, warn } = request;
  if (!issuer || notAfterMs <= issuer.notAfterMs || issuer.behavior === "permit") return notAfterMs;
  if (issuer.notAfterMs <= nowMs) throwInvalid("the issuer's certificate has expired: use another issuer");
  if (issuer.behavior === "truncate") return issuer.notAfterMs;
  const end = new Date(issuer.notAfterMs).toISOString().slice(0, 19);
  if (!(fields.ttl || fields.not_after || role.ttl || role.not_after)) {
    // Not an error: by default, a root and its first certificate get the same TTL.
    warn(`The certificate expires with its issuer, at ${end}Z`);
    return issuer.notAfterMs;
  }
  return throwInvalid(
    `cannot satisfy request, as TTL would result in notAfter beyond the expiration of the CA certificate at ${end}Z: ask for a shorter ttl, or set the issuer's leaf_not_after_behavior to truncate`,
  );
}
