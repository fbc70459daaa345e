// Compacts long runs of deleted records. An iterator steps over every tombstone up to the next live key, even
// past the end of its range, so one run slows all lists that end before it (docs/decisions/leveldb.md).
import { setTimeout as delay } from "node:timers/promises";
import { compareKeys } from "../kv-store.ts";
import type { StateWrite } from "../state/applied-state.ts";
import type { LevelDatabase, Walk } from "./level-database.ts";

/** A prime, so that each kind of key is sampled when records are deleted in groups. */
const SAMPLE_EVERY = 127;
/** About 2,000 tombstones, which cost an iterator a millisecond. */
const SAMPLES_OF_LONG_RUN = 16;
const MAX_SAMPLES = 2048;
/** Older samples still count toward a run, but no search starts from them. */
const MAX_UNCHECKED = 64;
/** Keys can have 32 KiB. */
const MAX_SAMPLE_LENGTH = 512;
/** Compactions take at most a tenth of the time. */
const REST_FACTOR = 9;

type Database = Pick<LevelDatabase, "iterator" | "compact">;

export class Tombstones {
  readonly #database: Database;
  readonly #hasRoom: () => Promise<boolean>;
  readonly #closing = new AbortController();
  /** Deleted keys, oldest first. */
  #samples: string[] = [];
  #unchecked: string[] = [];
  #deletions = 0;
  #working: Promise<void> | undefined;

  /** @param hasRoom whether the disk can hold the new tables of a compaction */
  constructor(database: Database, hasRoom: () => Promise<boolean>) {
    this.#database = database;
    this.#hasRoom = hasRoom;
  }

  /** Takes a batch that was written. @returns resolves when no work is left, and never rejects */
  note(batch: readonly StateWrite[]): Promise<void> | undefined {
    for (const { key, value } of batch) {
      if (value !== undefined || ++this.#deletions % SAMPLE_EVERY !== 0) continue;
      const sample = key.slice(0, MAX_SAMPLE_LENGTH).toWellFormed();
      if (this.#samples.push(sample) > MAX_SAMPLES) this.#samples.shift();
      if (this.#unchecked.push(sample) > MAX_UNCHECKED) this.#unchecked.shift();
    }
    if (this.#unchecked.length > 0 && !this.#closing.signal.aborted) this.#working ??= this.#work();
    return this.#working;
  }

  /** Waits for a compaction in progress, which LevelDB cannot cancel. */
  async close(): Promise<void> {
    this.#closing.abort();
    await this.#working;
  }

  async #work(): Promise<void> {
    const { signal } = this.#closing;
    for (
      let key = this.#unchecked.shift();
      key !== undefined && !signal.aborted;
      key = this.#unchecked.shift()
    ) {
      // Ordinary reads and writes report a damaged table or a failed disk.
      await this.#compactAround(key).catch(() => {});
    }
    this.#working = undefined;
  }

  async #compactAround(key: string): Promise<void> {
    if (this.#samples.length < SAMPLES_OF_LONG_RUN) return;
    const last = (await this.#liveKey({ from: key })) ?? "\u{10ffff}";
    const first = (await this.#liveKey({ from: "\u0000", before: key, isReverse: true })) ?? "\u0000";
    const isOutside = (one: string): boolean => compareKeys(one, first) <= 0 || compareKeys(one, last) >= 0;
    const others = this.#samples.filter(isOutside);
    if (this.#samples.length - others.length < SAMPLES_OF_LONG_RUN) return;
    this.#samples = others;
    this.#unchecked = this.#unchecked.filter(isOutside);
    const { signal } = this.#closing;
    if (!(await this.#hasRoom()) || signal.aborted) return;
    const startedMs = performance.now();
    await this.#database.compact(first, last);
    await delay(REST_FACTOR * (performance.now() - startedMs), undefined, { signal, ref: false });
  }

  async #liveKey(walk: Omit<Walk, "readBytes">): Promise<string | undefined> {
    const iterator = this.#database.iterator({ ...walk, limit: 1, isKeysOnly: true, readBytes: 1 });
    try {
      return (await iterator.nextv(1))[0]?.[0];
    } finally {
      await iterator.close();
    }
  }
}
