// This thread's cache of decoded records. An entry is dropped when the consensus thread reports a change to
// its key, or to make room. A record is read and cached synchronously, so it is never older than a change
// that was processed.
import type { Barrier } from "#core/barrier/barrier.ts";
import { assert } from "#lib/base/assert.ts";
import { sameBytes } from "#lib/base/bytes.ts";
import { PAUSE_ABORTED, type Pause } from "#lib/base/clock.ts";
import type { RecordKind } from "#sdk/logical/record.ts";
import type { Check } from "#storage/consensus.ts";
import { isAnnounced, type KeyArea } from "#storage/key-areas.ts";
import type { KvReader } from "#storage/kv-store.ts";
import type { ChangeRingReader } from "#storage/shared/change-ring.ts";
import type { NodeStatus } from "#storage/shared/node-status.ts";

export interface CachedRecord<T> {
  /** 0: there is no such record. */
  version: number;
  /** Shared between requests, so it must not be modified. */
  value: T | undefined;
}

const DEFAULT_BYTES = 128 * 1024 * 1024;
/** For keys and stored values. The rest is for identities, ACLs and other data that is computed from them. */
const RECORD_SHARE = 1 / 4;
/** Limits the number of small and absent records. The oldest entries are dropped first. */
const BYTES_PER_RECORD = 512;
/** Any client can name absent keys, and a few long ones must not displace the records in use. */
const MAX_ABSENT_KEY_LENGTH = 512;
/** A small cache grows to hold a few very large ACLs, which would otherwise be compiled for each request. */
const OVERSIZED = { count: 4, maxBytes: DEFAULT_BYTES * (1 - RECORD_SHARE) };
/** The memory of a record's bytes, its value and the keys parsed from it, as a multiple of its size. */
const DECODED_FACTOR = 8;
const TOKENS = "token/" satisfies `${KeyArea}/`;

interface Entry extends CachedRecord<unknown> {
  readonly bytes: number;
  /** Set by `retain`. */
  precondition: Check | undefined;
}

export interface StateCacheOptions {
  store: KvReader;
  barrier: Barrier;
  ring: ChangeRingReader;
  status: NodeStatus;
}

interface CacheTally {
  hits: number;
  misses: number;
  /** Records dropped because they changed. */
  drops: number;
  /** How often everything was dropped because changes were missed. */
  overflows: number;
  /** How often the derived data was dropped to make room. */
  evictions: number;
}

export class StateCache {
  readonly tally: CacheTally = { hits: 0, misses: 0, drops: 0, overflows: 0, evictions: 0 };
  readonly #options: StateCacheOptions;
  readonly #records = new Map<string, Entry>();
  readonly #decoded = new Map<string, { readonly bytes: Uint8Array; readonly value: unknown }>();
  readonly #listeners: { area: string; changed: (key: string | undefined) => void }[] = [];
  readonly #releasers: (() => void)[] = [];
  #generation: number;
  #bytes = 0;
  #derivedBytes = 0;
  #largestCharge = 0;
  #maxRecordBytes = 0;
  #maxDerivedBytes = 0;

  constructor(options: StateCacheOptions, maxBytes = DEFAULT_BYTES) {
    this.resize(maxBytes);
    this.#options = options;
    this.#generation = options.status.get("generation");
  }

  resize(maxBytes: number): void {
    this.#maxRecordBytes = maxBytes * RECORD_SHARE;
    this.#maxDerivedBytes = maxBytes - this.#maxRecordBytes;
    if (this.#bytes + this.#derivedBytes > maxBytes) this.clear();
  }

  /** Calls back with each changed key of an area; `undefined`: any key may have changed. */
  onChange(area: KeyArea, changed: (key: string | undefined) => void): void {
    this.#listeners.push({ area: `${area}/`, changed });
  }

  /** Calls back when caches of derived data must be emptied to free memory. */
  onRelease(release: () => void): void {
    this.#releasers.push(release);
  }

  /**
   * Accounts for derived data, before the caller caches it. It is never subtracted, and all of it is released
   * together with the token records, which keep their identity, ACL and audit text alive.
   * @param bytes an estimate
   */
  charge(bytes: number): void {
    const forLargest = Math.min(OVERSIZED.count * Math.max(this.#largestCharge, bytes), OVERSIZED.maxBytes);
    if (this.#derivedBytes + bytes > Math.max(this.#maxDerivedBytes, forLargest)) {
      this.tally.evictions++;
      this.#release();
    }
    this.#largestCharge = Math.max(this.#largestCharge, bytes);
    this.#derivedBytes += bytes;
  }

  /**
   * Like `read`, for a record that derived data keeps alive. It is charged when it leaves the cache. All
   * callers share one precondition.
   */
  retain<T>(
    kind: RecordKind<T>,
    key: string,
  ): { readonly value: T | undefined; readonly precondition: Check } {
    const entry = this.read(kind, key) as Entry;
    entry.precondition ??= { key, version: entry.version };
    return { value: entry.value as T | undefined, precondition: entry.precondition };
  }

  /** Resolves when there are changes for `refresh`, or `signal` aborts. */
  changed(signal: AbortSignal): Promise<void> {
    return this.#options.ring.changed(signal);
  }

  /** Like `changed`, with a timeout. */
  async changedWithin(ms: number, pause: Pause, signal: AbortSignal): Promise<void> {
    const over = new AbortController();
    const end = (): void => over.abort(PAUSE_ABORTED);
    signal.addEventListener("abort", end);
    await Promise.race([pause(ms, over.signal), this.changed(over.signal)]);
    signal.removeEventListener("abort", end);
    end();
  }

  /** Drops what has changed since the last call. Called before each request is served. */
  refresh(): void {
    const generation = this.#options.status.get("generation");
    // Evict all entries before calling any listener, so that a listener that throws leaves none stale.
    let changed: string[] | undefined;
    const isComplete = this.#options.ring.drain((key) => {
      if (this.#drop(key)) this.tally.drops++;
      changed ??= [];
      changed.push(key);
    });
    for (const key of changed ?? []) this.#notify(key);
    if (isComplete && generation === this.#generation) return;
    if (!isComplete) this.tally.overflows++;
    this.#generation = generation;
    this.clear();
  }

  /** The record at `key`, decoded once. @throws UnknownRecordError, DamagedRecordError, VaultError sealed */
  read<T>(kind: RecordKind<T>, key: string): CachedRecord<T> {
    const cached = this.#records.get(key);
    if (cached) {
      this.tally.hits++;
      return cached as CachedRecord<T>;
    }
    this.tally.misses++;
    assert(isAnnounced(key), "changes of this key are not announced, so it cannot be cached");
    const { store, barrier } = this.#options;
    const stored = store.get(key);
    const record = {
      version: stored?.version ?? 0,
      value: stored && kind.decode(barrier.decrypt(key, stored.value)),
      bytes: key.length + (stored?.value.length ?? 0),
      precondition: undefined,
    };
    if (stored || key.length <= MAX_ABSENT_KEY_LENGTH) this.#keep(key, record);
    return record;
  }

  /** For a key whose changes are not announced: reuses the last result while its `bytes` are the same. */
  decode<T>(kind: RecordKind<T>, key: string, bytes: Uint8Array): T {
    const known = this.#decoded.get(key);
    if (known && sameBytes(known.bytes, bytes)) return known.value as T;
    const value = kind.decode(bytes);
    this.charge(key.length + DECODED_FACTOR * bytes.length);
    this.#decoded.set(key, { bytes: new Uint8Array(bytes), value });
    return value;
  }

  /** Drops everything: the barrier was sealed, or changes were missed. */
  clear(): void {
    this.#records.clear();
    this.#bytes = 0;
    this.#release();
    for (const { changed } of this.#listeners) changed(undefined);
  }

  #release(): void {
    for (const key of this.#records.keys()) if (key.startsWith(TOKENS)) this.#drop(key);
    this.#decoded.clear();
    this.#derivedBytes = 0;
    this.#largestCharge = 0;
    for (const release of this.#releasers) release();
  }

  #keep(key: string, entry: Entry): void {
    if (!this.#hasRoomFor(entry)) {
      for (const oldest of this.#records.keys()) {
        this.#drop(oldest);
        if (this.#hasRoomFor(entry)) break;
      }
    }
    this.#records.set(key, entry);
    this.#bytes += entry.bytes;
  }

  #hasRoomFor({ bytes }: Entry): boolean {
    return Math.max((this.#records.size + 1) * BYTES_PER_RECORD, this.#bytes + bytes) <= this.#maxRecordBytes;
  }

  #drop(key: string): boolean {
    const entry = this.#records.get(key);
    if (!entry) return false;
    this.#bytes -= entry.bytes;
    this.#records.delete(key);
    if (entry.precondition) this.charge(entry.bytes);
    return true;
  }

  #notify(key: string): void {
    for (const { area, changed } of this.#listeners) if (key.startsWith(area)) changed(key);
  }
}
