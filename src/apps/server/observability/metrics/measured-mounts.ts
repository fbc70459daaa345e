// Finds the mount paths whose series are obsolete. Mounts of several namespaces can share a path.
import type { OpenMount } from "#core/model/route.ts";
import { isCoreMount, MOUNTS_GENERATION_KEY } from "#core/state/mount-entry.ts";
import type { KvReader } from "#storage/kv-store.ts";

export class MeasuredMounts {
  readonly #store: Pick<KvReader, "get">;
  /** The storage keys of the mounts at each path. */
  readonly #keys = new Map<string, Set<string>>();
  #checkedGeneration: number | undefined;

  constructor(store: Pick<KvReader, "get">) {
    this.#store = store;
  }

  add({ entry, stored }: OpenMount): void {
    if (!stored || isCoreMount(entry.kind, entry.type)) return;
    this.#keys.set(entry.path, (this.#keys.get(entry.path) ?? new Set<string>()).add(stored.key));
    // A request can outlast its mount.
    this.#checkedGeneration = undefined;
  }

  /** @returns the paths that have lost their last mount since the previous call */
  takeDeleted(): ReadonlySet<string> {
    const deleted = new Set<string>();
    if (this.#keys.size === 0) return deleted;
    const generation = this.#store.get(MOUNTS_GENERATION_KEY)?.version ?? 0;
    if (generation === this.#checkedGeneration) return deleted;
    for (const [path, keys] of this.#keys) {
      for (const key of keys) {
        keys.delete(key);
        if (!this.#store.get(key)) continue;
        // One mount keeps the path. The next check begins with the others.
        keys.add(key);
        break;
      }
      if (keys.size === 0) deleted.add(path);
    }
    for (const path of deleted) this.#keys.delete(path);
    this.#checkedGeneration = generation;
    return deleted;
  }
}
