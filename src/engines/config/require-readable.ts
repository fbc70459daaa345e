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
  const path = dataPathOf(others.mountOf(call.request.path)?.path ?? "", place);
  // The other fields are stored, so they would outlast a temporary grant.
  const isAllowed =
    field === "data_center"
      ? others.mayRepeatAt(path) || others.mayRepeatAt(path, { [field]: undefined })
      : others.mayShare(path);
  if (!isAllowed)
    throw new VaultError("permission_denied", `permission denied: ${field} requires read on ${path}`);
  // They also outlast the token, so its login must still have its policies.
  if (field !== "data_center") others.delegator();
}

/** A deny rule applies to every release that a read includes. @throws VaultError permission_denied */
export function requireNotDenied(call: Call, layers: readonly IncludedLayer[]): void {
  if (layers.length === 0) return;
  const others = call.subRequests();
  const read = { mountPath: others.mountOf(call.request.path)?.path ?? "", path: call.request.path };
  const denied = others.firstDenied((denies) => {
    const layer = layers.find((one) => isLayerDenied(denies, read, one));
    return layer && dataPathOf(read.mountPath, layer);
  });
  if (denied !== undefined)
    throw new VaultError("permission_denied", `permission denied: the inherited ${denied} is denied`);
}

/** Whether a deny rule keeps the read at `path` from including the layer. */
export function isLayerDenied(
  denies: SubRequests["denies"],
  { mountPath, path }: { readonly mountPath: string; readonly path: string },
  layer: IncludedLayer,
): boolean {
  const included = dataPathOf(mountPath, layer);
  if (!denies(included, path)) return false;
  // Any application may inherit a public namespace, so a rule for its whole application does not count.
  const anyOfApplication = dataPathOf(mountPath, { ...layer, cluster: "+", namespace: "+" });
  return !layer.definition.isPublic || denies(included, anyOfApplication);
}

function dataPathOf(mountPath: string, { application, cluster, namespace }: PlaceNames): string {
  return `${mountPath}data/${application}/${cluster}/${namespace}`;
}
