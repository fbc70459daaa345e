// The namespaces and mounts that the policies of one namespace can name.
import { timeSlices } from "#sdk/framework/time-slices.ts";
import { isCoreMount, mountKey, mountRecord, PLUGIN_TYPE } from "../state/mount-entry.ts";
import { namespacesFrom } from "../state/namespace-record.ts";
import type { Transaction } from "../state/transaction.ts";
import type { NamespaceRef } from "./services.ts";

/** Paths are relative to that namespace, and end in a slash. */
export interface MountLayout {
  /** "" is the namespace itself. */
  readonly namespaces: readonly string[];
  /** Without the core mounts, which every namespace has. */
  readonly mounts: readonly { readonly path: string; readonly type: string }[];
}

export async function mountLayout(transaction: Transaction, top: NamespaceRef): Promise<MountLayout> {
  const namespaces: string[] = [];
  const mounts: MountLayout["mounts"][number][] = [];
  const pause = timeSlices();
  for await (const { namespace, namespacePath } of namespacesFrom(transaction, top)) {
    const below = namespacePath.slice(top.namespacePath?.length ?? 0);
    namespaces.push(below);
    for await (const page of transaction.allRecords(mountRecord, mountKey(namespace, ""))) {
      for (const [, { path, kind, type, plugin }] of page)
        if (!isCoreMount(kind, type)) mounts.push({ path: below + path, type: plugin ? PLUGIN_TYPE : type });
      await pause();
    }
  }
  return { namespaces, mounts };
}
