// Prevents privilege escalation when a caller assigns policies to a token or a record, or delegates read
// access to a path. Callers may assign only what they hold: otherwise writing such a record grants
// everything.
import { VaultError } from "#lib/base/vault-error.ts";
import type { Fields } from "#sdk/logical/fields/field.ts";
import type { AnyPath, ReadCall } from "#sdk/logical/path.ts";
import { normalizePolicyNames } from "#sdk/logical/policy-names.ts";
import type { Acl, DenyScope } from "./acl.ts";
import type { Principal } from "./principal.ts";
import { NO_PARAMETERS } from "./read-fields.ts";

export interface PolicyAssigner {
  readonly policies: readonly string[];
  /** A caller with `sudo` on the path may assign any policy except `root`. */
  readonly isSudo: boolean;
}

/**
 * Checks with the request's parameters, so that one rule's `sudo` never combines with another's allowance.
 */
export function hasSudo(
  acl: Acl | undefined,
  { request, operation }: Pick<ReadCall, "request" | "operation">,
  fields: Fields,
): boolean {
  const { path, parameters, wrapTtlSeconds, recovery, isApproved } = request;
  const question = { operation: recovery ? "recover" : operation, path, parameters, fields, wrapTtlSeconds };
  return acl?.allows({ ...question, isApproved, needsSudo: true }) === true;
}

/** The policies among `names` that the caller may not assign. */
export function escalatingPolicies(
  names: readonly string[],
  { policies, isSudo }: PolicyAssigner,
): readonly string[] {
  return isSudo ? [] : names.filter((name) => !policies.includes(name));
}

/**
 * Checks a write to a record that assigns policies (`grantsAccess: "own"` on a field): the policies in the
 * request or, if there are none, the stored ones. @throws VaultError permission_denied
 */
export function checkNoEscalation(
  { fields, storedPolicies, storedSource }: AnyPath<unknown>,
  engine: unknown,
  call: ReadCall,
  token: Principal | undefined,
): void {
  if (call.operation === "delete") return;
  if (storedSource) requireReadable(sourceIn(fields, call) ?? storedSource(engine, call), token);
  const sent = Object.keys(call.fields).filter((name) => fields[name]?.grantsAccess === "own");
  const given = sent.length > 0 ? sent.flatMap((name) => call.fields[name]) : storedPolicies?.(engine, call);
  if (!given || given.length === 0) return;
  const { path, namespace } = call.request;
  // The policies of a token mean something else in a namespace below its own.
  const policies = token?.entry.namespace === namespace ? token.caller.policies : [];
  const isSudo = hasSudo(token?.ownAcl, call, fields);
  const names = normalizePolicyNames(given as string[]);
  const lacking = escalatingPolicies(names, { policies, isSudo });
  if (lacking.length > 0)
    denyGift(`you can assign only policies that you hold, not ${quoted(lacking)}`, path);
  // Without the caller's restricting rules, the same policies would allow more than they allow the caller.
  const lost = isSudo ? [] : (token?.ownAcl.restrictingPolicies?.(names, denyScopeOf(fields, call)) ?? []);
  const templated = lost.filter((name) => names.includes(name));
  if (templated.length > 0)
    denyGift(`you cannot assign these: only a templated rule of ${quoted(templated)} restricts them`, path);
  if (lost.length > 0)
    denyGift(`you must also assign your policies that restrict these: ${quoted(lost)}`, path);
  // The record outlives the token, so the token's login must still have these policies.
  if (!isSudo) call.subRequests().delegator();
}

/** Covers every mount of the engine, since a secret reference can read another one. */
function denyScopeOf(fields: Fields, call: ReadCall): DenyScope | undefined {
  const below = Object.values(fields).find(({ readsBelow }) => readsBelow)?.readsBelow;
  if (below === undefined) return undefined;
  const others = call.subRequests();
  const type = others.mountOf(call.request.path)?.type;
  return (rulePath) => {
    const mount = others.mountOf(rulePath);
    if (mount) return mount.type === type ? mount.path + below : undefined;
    // A wildcard may stand for such a mount, or one may be enabled there later.
    const mayMatch = rulePath.includes("+") || rulePath.includes(`/${below}`);
    return mayMatch && !others.isInChildNamespace(rulePath) ? "" : undefined;
  };
}

function quoted(names: readonly string[]): string {
  return names.map((name) => JSON.stringify(name)).join(", ");
}

function denyGift(reason: string, path: string): never {
  throw new VaultError("permission_denied", `without sudo on ${path}, ${reason}`, {
    cause: "policies that the caller may not assign",
  });
}

function sourceIn(fields: Fields, call: ReadCall): string | undefined {
  const name = Object.keys(call.fields).find((one) => fields[one]?.grantsAccess === "path");
  return name === undefined ? undefined : String(call.fields[name]);
}

function requireReadable(path: string | undefined, token: Principal | undefined): void {
  if (!path) return;
  const question = { operation: "read", parameters: NO_PARAMETERS, wrapTtlSeconds: undefined } as const;
  if (token?.ownAcl.allows({ ...question, path, needsSudo: false })) return;
  throw new VaultError("permission_denied", "you can delegate only a source that you may read", {
    cause: "a source that the caller may not read",
  });
}
