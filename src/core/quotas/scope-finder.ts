// Resolves the path of a quota. A move or delete updates only the quotas that exist by then, so the mount or
// namespace is a commit condition of the quota's write.
import type { OpenMount } from "../model/route.ts";
import { mountKey, mountRecord } from "../state/mount-entry.ts";
import { namespaceKey, namespaceRecord } from "../state/namespace-record.ts";
import type { StateCache } from "../state/state-cache.ts";
import type { FindMount } from "./read-scope.ts";

interface ScopeFinderOptions {
  readonly cache: StateCache;
  /** Splits a path into its namespace and the rest. */
  locate(path: string): { namespace: string; namespacePath: string; path: string } | undefined;
  findMount(namespace: string, path: string): OpenMount | undefined;
}

export function scopeFinder({ cache, locate, findMount }: ScopeFinderOptions): FindMount {
  return (given, transaction) => {
    const place = locate(given);
    if (!place) return undefined;
    const { namespace, namespacePath, path } = place;
    if (path === "" && namespacePath !== "") {
      const key = namespaceKey(namespacePath);
      transaction.require(key, cache.read(namespaceRecord, key).version);
      return { namespacePath };
    }
    const mount = findMount(namespace, path);
    if (!mount) return undefined;
    const key = mountKey(namespace, mount.entry.path);
    transaction.require(key, cache.read(mountRecord, key).version);
    return mount;
  };
}
