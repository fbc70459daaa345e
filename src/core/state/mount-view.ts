// An engine's storage view, which confines every key to the prefix of its mount.
import type { RecordKind } from "#sdk/logical/record.ts";
import type { ListOptions, MountViews, StorageView } from "#sdk/logical/storage-view.ts";
import { storageKey } from "#storage/key-areas.ts";
import { childNames, namesUnder } from "./name-lists.ts";
import type { StateCache } from "./state-cache.ts";
import type { Transaction } from "./transaction.ts";

export class TransactionView implements StorageView {
  protected readonly transaction: Transaction;
  protected readonly prefix: string;
  readonly #decoder: Pick<StateCache, "decode"> | undefined;

  /** @param prefix with trailing slash @param decoder for records of a `shared` kind */
  constructor(transaction: Transaction, prefix: string, decoder?: Pick<StateCache, "decode">) {
    this.#decoder = decoder;
    this.transaction = transaction;
    this.prefix = prefix;
  }

  wallOf(logTimeMs: number): number {
    return this.transaction.wallOf(logTimeMs);
  }

  get nowMs(): number {
    return this.transaction.nowMs;
  }

  get(key: string): Uint8Array | undefined {
    return this.transaction.get(this.prefix + key);
  }

  has(key: string): boolean {
    return this.transaction.has(this.prefix + key);
  }

  read<T>(kind: RecordKind<T>, key: string): T | undefined {
    if (!kind.isShared || !this.#decoder) return this.transaction.read(kind, this.prefix + key);
    const bytes = this.get(key);
    return bytes && this.#decoder.decode(kind, this.prefix + key, bytes);
  }

  put(key: string, value: Uint8Array): void {
    this.transaction.put(this.prefix + key, value);
  }

  write<T>(kind: RecordKind<T>, key: string, value: T): void {
    this.transaction.write(kind, this.prefix + key, value);
  }

  delete(key: string): void {
    this.transaction.delete(this.prefix + key);
  }

  touch(key: string): void {
    this.transaction.touch(this.prefix + key);
  }

  noteTarget(type: string, id: string): void {
    this.transaction.note?.add(type, id);
  }

  /** All names, page by page, unless the caller gives a limit. */
  list(prefix: string, { after, limit = 0 }: ListOptions = {}): Promise<string[]> {
    return childNames(this.transaction, this.prefix + prefix, {
      after,
      limit: limit > 0 ? limit : undefined,
    });
  }

  requireConsistentLists(): void {
    this.transaction.needsConsistentLists = true;
  }

  scan(prefix: string, range: { after: string; limit: number }): Promise<string[]> {
    return range.limit === 0
      ? Promise.resolve([])
      : namesUnder(this.transaction, this.prefix + prefix, range);
  }

  below(prefix: string): StorageView {
    return new TransactionView(this.transaction, this.prefix + prefix, this.#decoder);
  }
}

/** A view that serves `read` from this thread's cache. */
class CachedView extends TransactionView {
  readonly #cache: StateCache;

  constructor(transaction: Transaction, prefix: string, cache: StateCache) {
    super(transaction, prefix);
    this.#cache = cache;
  }

  override read<T>(kind: RecordKind<T>, key: string): T | undefined {
    const full = this.prefix + key;
    if (this.transaction.hasWritten(full)) return this.transaction.read(kind, full);
    const { value, version } = this.#cache.read(kind, full);
    this.transaction.require(full, version);
    return value;
  }

  override below(prefix: string): StorageView {
    return new CachedView(this.transaction, this.prefix + prefix, this.#cache);
  }
}

/** A mount's storage views in a transaction. @param cache if absent, `cachedStorage` reads the store */
export function viewsOfMount(
  transaction: Transaction,
  { namespace, uuid }: { readonly namespace: string; readonly uuid: string },
  cache?: StateCache,
): MountViews {
  const settings = storageKey("settings", namespace, `${uuid}/`);
  return {
    storage: new TransactionView(transaction, storageKey("logical", namespace, `${uuid}/`), cache),
    cachedStorage: cache
      ? new CachedView(transaction, settings, cache)
      : new TransactionView(transaction, settings),
    nowMs: transaction.nowMs,
  };
}
