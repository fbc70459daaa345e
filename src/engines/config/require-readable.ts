// For requests that expose released settings under another path than their own.
import { VaultError } from "#lib/base/vault-error.ts";
import type { ReadCall } from "#sdk/logical/path.ts";
import type { SubRequests } from "#sdk/logical/sub-requests.ts";
import type { Layer } from "./effective/layers.ts";
import type { PlaceNames } from "./place.ts";

type Call = Pick<ReadCall, "request" | "subRequests">;
export type IncludedLayer = PlaceNames & Pick<Layer, "definition">;

/** @param field the parameter that exposes the settings @throws VaultError permission_denied */
export function requireReadable(
  call: Call,
  field: "data_center" | "inherits" | "merge_clusters" | "public",
  place: PlaceNames,
): void {
  const others = call.subRequests();
  const path = dataPathOf(call, others, place);
  // The other fields are stored, so they would outlast a temporary grant.
  const isAllowed = field === "data_center" ? others.may("read", path) : others.mayShare(path);
  if (!isAllowed)
    throw new VaultError("permission_denied", `permission denied: ${field} requires read on ${path}`);
  // They also outlast the token, so its login must still have its policies.
  if (field !== "data_center") others.delegator();
}

/** A deny rule applies to every release that a read includes. @throws VaultError permission_denied */
export function requireNotDenied(call: Call, layers: readonly IncludedLayer[]): void {
  if (layers.length === 0) return;
  const others = call.subRequests();
  const isDenied = (denies: SubRequests["denies"], layer: IncludedLayer): boolean => {
    const path = dataPathOf(call, others, layer);
    if (!denies(path, call.request.path)) return false;
    // Any application may inherit a public namespace, so a rule for its whole application does not count.
    const anyOfApplication = dataPathOf(call, others, { ...layer, cluster: "+", namespace: "+" });
    return !layer.definition.isPublic || denies(path, anyOfApplication);
  };
  const denied = others.firstDenied((denies) => {
    const layer = layers.find((one) => isDenied(denies, one));
    return layer && dataPathOf(call, others, layer);
  });
  if (denied !== undefined)
    throw new VaultError("permission_denied", `permission denied: the inherited ${denied} is denied`);
}

function dataPathOf(
  { request }: Call,
  others: SubRequests,
  { application, cluster, namespace }: PlaceNames,
): string {
  return `${others.mountOf(request.path)?.path}data/${application}/${cluster}/${namespace}`;
}
