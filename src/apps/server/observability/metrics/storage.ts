// Metrics of what is stored: reads, a thread's cache, encryptions, and the sizes of files.

import { statfs } from "node:fs/promises";
import { join } from "node:path";
import { KeyMemory } from "#core/barrier/key-memory.ts";
import type { StateCache } from "#core/state/state-cache.ts";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import type { Meter } from "#lib/metrics/meter.ts";
import { type GaugeReading, gauge } from "#lib/metrics/reading.ts";
import { sizeOfFiles } from "#storage/disk/free-bytes.ts";
import { stateDirectory } from "#storage/disk/state-directory.ts";
import type {
  ChildRange,
  EntryRange,
  KeyRange,
  KvSnapshot,
  KvStore,
  StoredValue,
} from "#storage/kv-store.ts";
import { WHY_READS_ARE_UNVERIFIED } from "#storage/level/read-protection.ts";
import { DEFAULT_CHECKPOINT_LIMITS } from "#storage/replicated/state/checkpoints.ts";
import type { SharedMemory } from "../../threads/shared-memory.ts";
import type { ThreadMeter } from "../threads/thread-meter.ts";

export class MeteredStore implements KvStore {
  readonly #store: KvStore;
  readonly #gets;
  readonly #lists;

  constructor(store: KvStore, meter: ThreadMeter) {
    this.#store = store;
    this.#gets = meter.sampled(["barrier.get", "raft-storage.get"]);
    this.#lists = [meter.timer("barrier.list"), meter.timer("raft-storage.list")] as const;
  }

  get(key: string): StoredValue | undefined {
    const startedMs = this.#gets.begin();
    const stored = this.#store.get(key);
    this.#gets.end(startedMs);
    return stored;
  }

  keys(range: KeyRange): Promise<string[]> {
    return this.#listed(this.#store.keys(range));
  }

  entries(range: EntryRange): Promise<[string, StoredValue][]> {
    return this.#listed(this.#store.entries(range));
  }

  children(range: ChildRange): Promise<string[]> {
    return this.#listed(this.#store.children(range));
  }

  snapshot(): MaybePromise<KvSnapshot> {
    return this.#store.snapshot();
  }

  async #listed<T>(listing: Promise<T>): Promise<T> {
    const startedMs = performance.now();
    try {
      return await listing;
    } finally {
      const tookMs = performance.now() - startedMs;
      for (const timer of this.#lists) timer.observe(tookMs);
    }
  }
}

export function meterCache(meter: Meter, cache: StateCache): void {
  const hits = meter.counter("cache.hit");
  const misses = meter.counter("cache.miss");
  const writes = meter.counter("cache.write");
  const drops = meter.counter("cache.delete");
  const overflows = meter.counter("coffer.cache_overflows");
  const evictions = meter.counter("coffer.cache_evictions");
  meter.tallies(() => {
    const { tally } = cache;
    hits.setTotal(tally.hits);
    misses.setTotal(tally.misses);
    writes.setTotal(tally.misses);
    drops.setTotal(tally.drops);
    overflows.setTotal(tally.overflows);
    evictions.setTotal(tally.evictions);
  });
}

/** Counts the barrier's keys, and its encryptions by the key that is active at the reading. */
export function meterEncryptions(
  meter: Meter,
  { keys, encryptions }: Pick<SharedMemory, "keys" | "encryptions">,
): void {
  const memory = new KeyMemory(keys);
  const count = new BigInt64Array(encryptions);
  let before = 0;
  let term = 0;
  meter.tallies(() => {
    // 0 while sealed, when nothing is encrypted.
    term = memory.activeTerm || term;
    const now = Number(Atomics.load(count, 0));
    // A new key starts a new count.
    const grown = now >= before ? now - before : now;
    before = now;
    if (term > 0) meter.counter("barrier.estimated_encryptions", { term: String(term) }).add(grown);
  });
  meter.gauges(() => (memory.termCount > 0 ? [gauge("coffer.barrier_keys", memory.termCount)] : []));
}

const FRESH_MS = 5000;
const STORES = [
  { store: "state", database: "fsm", directoryIn: stateDirectory },
  { store: "log", database: "logstore", directoryIn: (path: string) => join(path, "log") },
] as const;

/**
 * Sizes of the node's stores and of the free space, read at a scrape but at most every few seconds. Vault's
 * names for its two stores are used too, so that dashboards show them.
 */
export class StorageGauges {
  readonly #directory: string;
  readonly #monotonicMs: () => number;
  #checkedAtMs = Number.NEGATIVE_INFINITY;
  #gauges: readonly GaugeReading[] = [];

  constructor(directory: string, monotonicMs: () => number) {
    this.#directory = directory;
    this.#monotonicMs = monotonicMs;
  }

  get gauges(): readonly GaugeReading[] {
    return this.#gauges;
  }

  /** Called before each scrape. */
  async refresh(): Promise<void> {
    const nowMs = this.#monotonicMs();
    if (nowMs - this.#checkedAtMs < FRESH_MS) return;
    this.#checkedAtMs = nowMs;
    const gauges = await Promise.all(STORES.map((store) => this.#ofStore(store)));
    const disk = await statfs(this.#directory);
    this.#gauges = [
      ...gauges.flat(),
      gauge("coffer.storage_free_bytes", disk.bavail * disk.bsize),
      gauge("coffer.storage_reads_unverified", Number(WHY_READS_ARE_UNVERIFIED !== undefined)),
      gauge("logshipper.buffer.max_size", DEFAULT_CHECKPOINT_LIMITS.farBytes),
    ];
  }

  async #ofStore({ store, database, directoryIn }: (typeof STORES)[number]): Promise<GaugeReading[]> {
    const bytes = await sizeOfFiles(directoryIn(this.#directory));
    return [
      gauge("coffer.storage_bytes", bytes, { store }),
      gauge("raft_storage.bolt.page.bytes_allocated", bytes, { database }),
      gauge("raft_storage.bolt.freelist.free_pages", 0, { database }),
      ...(store === "log" ? [gauge("logshipper.buffer.size", bytes)] : []),
    ];
  }
}
