// Token accessors, lease IDs and migration IDs do not say which namespace they belong to.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { timeSlices } from "#sdk/framework/time-slices.ts";
import { namespacesFrom } from "../state/namespace-record.ts";
import type { Transaction } from "../state/transaction.ts";
import type { NamespaceRef } from "./services.ts";
import type { SystemReadCall } from "./system-path.ts";

type Call = Pick<SystemReadCall, "transaction" | "request" | "requests" | "token" | "caller">;

/** The first namespace at or below `top` that has the record. */
export async function findNamespace(
  transaction: Transaction,
  top: NamespaceRef,
  hasRecord: (namespace: string) => boolean,
): Promise<Required<NamespaceRef> | undefined> {
  const pause = timeSlices();
  for await (const place of namespacesFrom(transaction, top)) {
    await pause();
    if (hasRecord(place.namespace)) return place;
  }
  return undefined;
}

/** For a revocation that found nothing: searches all namespaces in which the caller's token is valid. */
export async function requireInNoNamespace(
  call: Call,
  kind: "token" | "lease",
  hasRecord: (namespace: string) => boolean,
): Promise<void> {
  const found = await findNamespace(call.transaction, call.token ?? call.request, hasRecord);
  requireNotElsewhere(call, kind, found);
}

/** Success would wrongly imply revocation. Only a caller who may revoke the item learns its namespace. */
export function requireNotElsewhere(
  { request, requests, caller }: Call,
  kind: "token" | "lease",
  place: NamespaceRef | undefined,
): void {
  if (!place || place.namespace === request.namespace) return;
  const { namespace, namespacePath = "" } = place;
  const there = { operation: "update", path: request.path, namespace: { namespace, namespacePath } } as const;
  // The check fails in a locked namespace, even for root.
  if (!caller?.isRoot && !requests.check(there)) return;
  const name = namespacePath ? `the namespace ${namespacePath}` : "the root namespace";
  throwInvalid(`the ${kind} belongs to ${name}: revoke it there`);
}
