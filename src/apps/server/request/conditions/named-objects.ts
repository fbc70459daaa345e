// The paths that decide who may see a name in a condition.
import type { Mounts as AllMounts } from "#core/mounts/mounts.ts";
import type { MountEntry } from "#core/state/mount-entry.ts";
import { storedAt } from "#core/state/mount-entry.ts";
import type { NamedObject } from "#core/verification/conditions/condition.ts";

type Mounts = Pick<AllMounts, "engineOfMount">;

/** Those of the rotation overview. */
export function credentialObject(
  mounts: Mounts,
  entry: MountEntry,
  { kind, name }: { readonly kind: string; readonly name: string },
): NamedObject {
  const declared = mounts.engineOfMount(entry)?.credentials?.find((one) => one.name === kind);
  return inNamespaceOf(
    entry,
    (declared?.describedAt?.(name) ?? []).map((path) => entry.path + path),
  );
}

/** The list that shows the lease's ID, or without one, the leases of the mount or the cluster. */
export function leaseObject(entry: MountEntry | undefined, id = entry?.path ?? ""): NamedObject {
  const paths = [`sys/leases/lookup/${id.slice(0, id.lastIndexOf("/") + 1)}`];
  return entry ? inNamespaceOf(entry, paths) : { paths };
}

export function inNamespaceOf(entry: MountEntry, paths: readonly string[]): NamedObject {
  return {
    paths,
    namespace: { namespace: storedAt(entry).namespace, namespacePath: entry.namespacePath ?? "" },
  };
}
