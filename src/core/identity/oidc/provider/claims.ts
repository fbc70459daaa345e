// The claims about a user that an application may read, and whether the user may log in to it.

import type { LoginAlias } from "#sdk/logical/delegator.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import type { SystemReadCall } from "../../../model/system-path.ts";
import { withLoginAlias } from "../../entity.ts";
import type { Identity } from "../../identity.ts";
import { type Claims, type ClaimsSubject, claimsBudget, nobody, renderClaims } from "../claims-template.ts";
import { ALLOW_ALL, assignments, type Client, scopes } from "./provider-records.ts";

/** `undefined`: the entity is deleted or disabled. */
export function userOf(
  identity: Identity,
  { transaction, request }: Pick<SystemReadCall, "transaction" | "request">,
  { entityId, loginAlias }: { readonly entityId: string; readonly loginAlias?: LoginAlias | undefined },
): ClaimsSubject | undefined {
  const entity = identity.currentEntity(transaction, request.namespace, entityId);
  if (!entity || entity.isDisabled) return undefined;
  const subject = identity
    .records(transaction, request.namespace)
    .subjectOf(withLoginAlias(entity, loginAlias));
  return { ...subject, nowMs: identity.wallMs() };
}

export function readsAliases(storage: ReadStorageView, names: readonly string[]): boolean {
  return names.some((name) => scopes.read(storage, name)?.template.includes("identity.entity.aliases."));
}

/** Whether one of the client's assignments names the user or one of their groups. */
export function isAssigned(
  storage: ReadStorageView,
  client: Client,
  { entity, groups }: ClaimsSubject,
): boolean {
  const own = [entity.id, ...entity.mergedIds];
  return client.assignments.some((name) => {
    if (name === ALLOW_ALL) return true;
    const { entityIds = [], groupIds = [] } = assignments.read(storage, name) ?? {};
    return own.some((id) => entityIds.includes(id)) || groups.some(({ id }) => groupIds.includes(id));
  });
}

/** The claims of all these scopes, or the first conflict: two scopes must not set the same claim. */
export function claimsOf(
  storage: ReadStorageView,
  names: readonly string[],
  user: ClaimsSubject,
): { readonly claims: Claims } | { readonly conflict: string } {
  const claims: Record<string, unknown> = {};
  const scopeOf = new Map<string, string>();
  const budget = claimsBudget();
  for (const name of new Set(names)) {
    const found = renderClaims(scopes.read(storage, name)?.template ?? "", user, budget);
    for (const [claim, value] of Object.entries(found)) {
      const other = scopeOf.get(claim);
      if (other !== undefined) return { conflict: conflictText(claim, name, other) };
      scopeOf.set(claim, name);
      claims[claim] = value;
    }
  }
  return { claims };
}

function conflictText(claim: string, name: string, other: string): string {
  const [quoted, ...between] = [claim, name, other].map((text) => JSON.stringify(text));
  return `found scopes with conflicting top-level claim: claim ${quoted} in scopes ${between.join(", ")}`;
}

export function conflictBetween(storage: ReadStorageView, names: readonly string[]): string | undefined {
  const found = claimsOf(storage, names, nobody());
  return "conflict" in found ? found.conflict : undefined;
}
