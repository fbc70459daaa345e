// Receives writes instead of the staged store, and reports how this cluster changed the affected records.
import type { StoredValue, Write } from "#storage/kv-store.ts";

const OF_MOUNTS = ["logical/", "settings/"];

export type LocalState = "unchanged" | "changed" | "deleted";

export class DryRun {
  /** Records that do not exist otherwise. Later writes may depend on them. */
  readonly created = new Map<string, StoredValue>();
  readonly #stateOf: (key: string) => LocalState;
  readonly #states = new Map<string, LocalState>();

  constructor(stateOf: (key: string) => LocalState) {
    this.#stateOf = stateOf;
  }

  add(writes: readonly Write[], version: number): void {
    for (const { key, value } of writes) {
      const state = this.#stateOf(key);
      // A deleted record that this cluster wrote, such as an index, is part of its change to the item.
      if (value === undefined && state !== "changed") continue;
      if (value && state === "deleted") this.created.set(key, { version, value });
      if (OF_MOUNTS.some((area) => key.startsWith(area))) this.#states.set(key, state);
    }
  }

  /** By the keys of the mounts' records that were written since the last call. */
  takeStates(): ReadonlyMap<string, LocalState> {
    const states = new Map(this.#states);
    this.#states.clear();
    return states;
  }
}
