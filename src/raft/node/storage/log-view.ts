// The log as the core reads it: newest entries from memory, older ones from disk, snapshots from the state.
import type { Membership } from "#raft/core/confchange/membership.ts";
import { type Entry, entriesBytes } from "#raft/core/entry.ts";
import type { HardState, LogStorage, Snapshot } from "#raft/core/log-storage.ts";
import type { LogPort } from "../ports.ts";
import type { EntryCache } from "./entry-cache.ts";

export interface LogViewOptions {
  readonly log: LogPort;
  readonly cache: EntryCache;
  /** The state that the node starts with. */
  readonly start: { readonly membership: Membership; readonly committed: number };
  /** The log position of a snapshot taken now; `undefined` if none is available. */
  readonly snapshot: () => Snapshot | undefined;
}

export class LogView implements LogStorage {
  readonly #options: LogViewOptions;

  constructor(options: LogViewOptions) {
    this.#options = options;
  }

  initialState(): { readonly hardState: HardState; readonly membership: Membership } {
    const { log, start } = this.#options;
    const { term, vote, commit } = log.hardState;
    return {
      hardState: { term, vote, commit: Math.max(commit, start.committed) },
      membership: start.membership,
    };
  }

  firstIndex(): number {
    return this.#options.log.firstIndex;
  }

  lastIndex(): number {
    return this.#options.log.lastIndex;
  }

  term(index: number): number | undefined {
    return this.#options.log.term(index);
  }

  entries(low: number, high: number, maxBytes: number): readonly Entry[] | undefined {
    const { log, cache } = this.#options;
    if (low < log.firstIndex) return undefined;
    if (low >= cache.first) return cache.slice(low, high, maxBytes);
    const stored = log.entries(low, Math.min(high, cache.first), maxBytes);
    if (stored === undefined || low + stored.length >= high) return stored;
    const next = low + stored.length;
    const left = maxBytes - entriesBytes(stored);
    if (left <= 0 || next < cache.first) return stored;
    const rest = cache.slice(next, high, left) ?? [];
    // `slice` returns at least one entry, even if it exceeds the limit.
    return entriesBytes(rest) > left ? stored : [...stored, ...rest];
  }

  snapshot(): Snapshot | undefined {
    return this.#options.snapshot();
  }
}
