// A Transaction is one attempt's view of storage, with optimistic concurrency control. It takes no locks and
// holds no resources, so it needs no rollback: a transaction that is not proposed is simply dropped.
//
// The pipeline creates one for each attempt at a request, and `Transactor` one for each run of background
// work. A read decrypts the record from the applied state and notes its version, which is 0 if the record is
// absent. A write is only buffered, in plaintext. Finally, `Proposer` calls `proposal`, which encrypts the
// writes and attaches the noted versions as checks. The leader appends the writes to the log, atomically,
// only if every check still holds (storage/state/leader-checks.ts). Otherwise the work runs again in a new
// transaction (docs/decisions/transactions.md).
//
// Callers must know these rules:
// - `get`, `has` and `read` see the buffered writes, and otherwise add a check. `peek` does neither, and
//   `readOnce` only adds a check. A cached value needs an explicit `require`. Writing a key adds no check.
// - Listings see only applied state and add no check. Code that depends on a set of keys must require a
//   generation key, which every change to the set writes, or read a parent that additions `touch`.
// - Reads do not come from a snapshot unless `store` is one. The checks catch inconsistent reads if the
//   transaction writes. If it does not, nothing is checked, so consistent-reads.ts detects them.
// - `nowMs` and the seal epoch are fixed when the transaction is created.

import type { Barrier } from "#core/barrier/barrier.ts";
import { assert } from "#lib/base/assert.ts";
import { utf8 } from "#lib/base/bytes.ts";
import type { WallTime } from "#lib/base/clock.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { RecordKind } from "#sdk/logical/record.ts";
import type { Check, Proposal, ProposalId } from "#storage/consensus.ts";
import { isOutsideKeyring } from "#storage/key-areas.ts";
import {
  entryPages,
  type KeyRange,
  type KvReader,
  MAX_KEY_BYTES,
  type StoredValue,
  type Write,
} from "#storage/kv-store.ts";
import { UNANNOUNCED } from "#storage/shared/event-ring.ts";
import { type EventRecord, encodeEvents } from "./event-record.ts";
import { REQUEST_NOTE, WriteNote, type WriteOrigin } from "./write-note.ts";

export interface TransactionOptions {
  store: KvReader;
  barrier: Barrier;
  /** The log time of this attempt. */
  nowMs: number;
  /** How far log time is ahead of the wall clock. */
  clockOffsetMs?: (() => number) | undefined;
  isRetry?: boolean;
  /** Absent: background work. */
  requestId?: string;
  /** Set if the log entry must record its origin (write-note.ts). */
  writtenBy?: WriteOrigin | undefined;
}

/** Page size of `allKeys` and `allChildren`. The thread can serve other requests between two pages. */
const PAGE = 500;
/** A few milliseconds of work for the consensus thread. */
export const STEP_BYTES = 256 * 1024;
/** They are repeated without yielding. */
const MAX_CONFIRMED_READS = 16;
/** A version that no record ever has. */
const NO_VERSION = Number.MAX_SAFE_INTEGER;

export class Transaction implements WallTime {
  readonly nowMs: number;
  readonly epoch: number;
  /** An earlier attempt had a conflict, so the records may be heavily contended. */
  readonly isRetry: boolean;
  readonly requestId: string | undefined;
  readonly note: WriteNote | undefined;
  /** Tells the caller how to split the request if it turns out too large for one log entry. */
  sizeAdvice: string | undefined;
  extraBytes: Proposal["extraBytes"];
  /** For a forwarded request. */
  receipt: { readonly bytes: Uint8Array; readonly term: number } | undefined;
  /** Set by `requireConsistentLists` of a storage view. */
  needsConsistentLists = false;
  /** Called before each page of a listing. It may throw to abandon the work. */
  onListing: (() => void) | undefined;
  /** Awaited after each page, with the number of keys that all listings have returned so far. */
  onListed: ((keys: number) => unknown) | undefined;
  #store: KvReader;
  readonly #barrier: Barrier;
  readonly #clockOffsetMs: (() => number) | undefined;
  readonly #versions = new Map<string, number>();
  // Allocated by the first write, because most requests only read.
  #writes: Map<string, Uint8Array | undefined> | undefined;
  /** Writes that bypass the keyring: plaintext ones, and those under the root key. */
  #sealed: Map<string, Uint8Array> | undefined;
  #touched: Set<string> | undefined;
  #events: EventRecord[] | undefined;
  #hasEventGap = false;
  #reads = 0;
  #listings = 0;
  #listedKeys = 0;
  #writtenBytes = 0;
  /** The record that was read last, because an existence check and its handler read the same one. */
  #lastKey: string | undefined;
  #lastValue: Uint8Array | undefined;

  constructor(options: TransactionOptions) {
    this.#store = options.store;
    this.#barrier = options.barrier;
    this.nowMs = options.nowMs;
    this.#clockOffsetMs = options.clockOffsetMs;
    this.epoch = options.barrier.epoch;
    this.isRetry = options.isRetry ?? false;
    this.requestId = options.requestId;
    this.note = options.writtenBy && new WriteNote(options.writtenBy);
  }

  wallOf(logTimeMs: number): number {
    return logTimeMs - (this.#clockOffsetMs?.() ?? 0);
  }

  /** Replaces a snapshot that is about to be closed. */
  continueOn(store: KvReader): void {
    this.#store = store;
  }

  /** The number of reads. A listing counts as two, since it alone can span a change of state. */
  get reads(): number {
    return this.#reads + 2 * this.#listings;
  }

  /** Whether a quick second read proves that nothing that was read has changed. */
  confirmsReads(): boolean {
    if (this.#listings > 0 || this.#versions.size > MAX_CONFIRMED_READS) return false;
    return this.#versions.entries().every(([key, version]) => this.peekVersion(key) === version);
  }

  get checks(): Check[] {
    const checks: Check[] = [];
    for (const [key, version] of this.#versions) checks.push({ key, version });
    return checks;
  }

  get hasWrites(): boolean {
    return this.#writes !== undefined || this.#sealed !== undefined || this.receipt !== undefined;
  }

  /** The size of the buffered keys and values. Their log entry is larger. */
  get writtenBytes(): number {
    return this.#writtenBytes;
  }

  /** Whether a step that rewrites records of any size should leave the rest to the next one. */
  get isStepFull(): boolean {
    return this.#writtenBytes >= STEP_BYTES;
  }

  get readKeys(): string[] {
    return [...this.#versions.keys()];
  }

  /** Omits records that were only touched. */
  get writtenKeys(): string[] {
    const keys = [...(this.#writes?.keys() ?? []), ...(this.#sealed?.keys() ?? [])];
    return keys.filter((key) => !this.#touched?.has(key));
  }

  hasWritten(key: string): boolean {
    return this.#writes?.has(key) === true;
  }

  get(key: string): Uint8Array | undefined {
    if (this.#writes?.has(key)) return this.#writes.get(key);
    if (key === this.#lastKey) return this.#lastValue;
    const stored = this.#store.get(key);
    this.#reads++;
    this.#depend(key, stored?.version ?? 0);
    const value = stored && this.#barrier.decrypt(key, stored.value);
    this.#lastKey = key;
    this.#lastValue = value;
    return value;
  }

  has(key: string): boolean {
    if (this.#writes?.has(key)) return this.#writes.get(key) !== undefined;
    this.#reads++;
    this.requireUnchanged(key);
    return this.#versions.get(key) !== 0;
  }

  read<T>(kind: RecordKind<T>, key: string): T | undefined {
    const bytes = this.get(key);
    return bytes && kind.decode(bytes);
  }

  /** As `read`, but keeps no copy, so that the caller can wipe the decrypted bytes. */
  readOnce<T>(kind: RecordKind<T>, key: string): T | undefined {
    const stored = this.#store.get(key);
    this.#reads++;
    this.#depend(key, stored?.version ?? 0);
    return stored && kind.decode(this.#barrier.decrypt(key, stored.value));
  }

  /** Reads without a check, for values that are only displayed or used as a hint. */
  peek<T>(kind: RecordKind<T>, key: string): T | undefined {
    const stored = this.#store.get(key);
    return stored && kind.decode(this.#barrier.decrypt(key, stored.value));
  }

  /** The stored version, without a check. 0: no record. */
  peekVersion(key: string): number {
    return this.#store.get(key)?.version ?? 0;
  }

  /** Adds a check for a record that was read from a cache. */
  require(key: string, version: number): void {
    this.#reads++;
    this.#depend(key, version);
  }

  /** Adds a check that `key` keeps its current version. */
  requireUnchanged(key: string): void {
    if (!this.#versions.has(key)) this.#versions.set(key, this.#store.get(key)?.version ?? 0);
  }

  /** A record that was read in two versions causes a conflict, because no single state contains both. */
  #depend(key: string, version: number): void {
    const seen = this.#versions.get(key);
    this.#versions.set(key, seen === undefined || seen === version ? version : NO_VERSION);
  }

  /** `undefined` deletes. */
  put(key: string, value: Uint8Array | undefined): void {
    this.#writes ??= new Map();
    if (!this.#writes.has(key)) this.#writtenBytes += key.length;
    this.#writtenBytes += (value?.length ?? 0) - (this.#writes.get(key)?.length ?? 0);
    this.#writes.set(key, value);
    this.#touched?.delete(key);
  }

  /** Rewrites a record unchanged, if it exists, so that transactions that have read it conflict. */
  touch(key: string): void {
    const value = this.hasWritten(key) ? undefined : this.get(key);
    if (!value) return;
    this.put(key, value);
    this.#touched ??= new Set();
    this.#touched.add(key);
  }

  write<T>(kind: RecordKind<T>, key: string, value: T): void {
    this.put(key, kind.encode(value));
  }

  /** Only for the keyring, which cannot be encrypted with its own keys. */
  writeUnderRootKey(key: string, value: Uint8Array): void {
    this.putPlain(key, this.#barrier.encryptUnderRootKey(key, value));
  }

  /** A record that must be readable while sealed (docs/internals/storage-layout.md lists them). */
  putPlain(key: string, value: Uint8Array): void {
    assert(isOutsideKeyring(key), "key-areas.ts lists every record that the keyring does not encrypt");
    this.#sealed ??= new Map();
    this.#sealed.set(key, value);
  }

  delete(key: string): void {
    this.put(key, undefined);
  }

  /** Sends an event to subscribers once the writes are committed. Without writes it is dropped. */
  emitEvent(event: EventRecord): void {
    this.#events ??= [];
    this.#events.push(event);
  }

  /** For changes that have no events: the commit tells every subscriber that it has missed some. */
  emitEventGap(): void {
    this.#hasEventGap = true;
  }

  #beginListing(): void {
    this.#listings++;
    this.onListing?.();
  }

  async #listed<T>(page: T[]): Promise<T[]> {
    this.#listedKeys += page.length;
    await this.onListed?.(this.#listedKeys);
    return page;
  }

  async keys(prefix: string, limit: number, after?: string): Promise<string[]> {
    this.#beginListing();
    return await this.#listed(await this.#store.keys({ prefix, limit, after }));
  }

  allKeys(prefix: string, start?: string): AsyncIterable<readonly string[]> {
    return pages((after = start) => this.keys(prefix, PAGE, after));
  }

  /** Keys with their decoded records, without checks. Cheaper than `keys` and a `peek` for each. */
  async records<T>(kind: RecordKind<T>, range: KeyRange): Promise<[string, T][]> {
    this.#beginListing();
    return this.#listed(this.#decoded(kind, await this.#store.entries(range)));
  }

  /** Unlike `records`, also for records that can be large. */
  async *allRecords<T>(kind: RecordKind<T>, prefix: string): AsyncIterable<readonly [string, T][]> {
    this.#beginListing();
    for await (const { entries } of entryPages(this.#store, { prefix, limit: PAGE })) {
      this.onListing?.();
      yield this.#listed(this.#decoded(kind, entries));
    }
  }

  #decoded<T>(kind: RecordKind<T>, entries: readonly [string, StoredValue][]): [string, T][] {
    return entries.map(([key, { value }]) => [key, kind.decode(this.#barrier.decrypt(key, value))]);
  }

  /** Names below a prefix in applied state, without this transaction's own writes. */
  async children(prefix: string, options: { after?: string | undefined; limit: number }): Promise<string[]> {
    this.#beginListing();
    return await this.#listed(await this.#store.children({ prefix, ...options }));
  }

  allChildren(prefix: string): AsyncIterable<readonly string[]> {
    return pages((after) => this.children(prefix, { limit: PAGE, after }));
  }

  /** Encrypts what was written. @throws VaultError sealed, invalid_request */
  proposal(id: ProposalId): Proposal {
    const { checks } = this;
    const writes: Write[] = [];
    for (const [key, value] of this.#writes ?? []) {
      // A path within its own limit can exceed this one once it is prefixed or encoded.
      if (key.length > MAX_KEY_BYTES)
        throwInvalid(`key is too large: a storage key can have at most ${MAX_KEY_BYTES} characters`);
      writes.push({ key, value: value && this.#barrier.encrypt(key, value) });
    }
    for (const [key, value] of this.#sealed ?? []) writes.push({ key, value });
    const events = this.#hasEventGap ? UNANNOUNCED : this.#events && encodeEvents(this.#events);
    const note = this.note?.of({ after: this.#writes ?? new Map(), before: (key) => this.#stored(key) });
    const request = note && this.#barrier.encrypt(REQUEST_NOTE, utf8(JSON.stringify(note)));
    const { epoch, extraBytes, receipt } = this;
    return {
      epoch,
      checks,
      writes,
      id,
      events,
      request,
      extraBytes,
      receipt: receipt?.bytes,
      term: receipt?.term,
    };
  }

  #stored(key: string): Uint8Array | undefined {
    const stored = this.#store.get(key);
    return stored && this.#barrier.decrypt(key, stored.value);
  }
}

async function* pages(read: (after: string | undefined) => Promise<string[]>): AsyncIterable<string[]> {
  for (let page: string[] = []; ;) {
    page = await read(page.at(-1));
    yield page;
    if (page.length < PAGE) return;
  }
}
