// An engine's storage view, which confines every key to the prefix of its mount.
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { RecordKind } from "#sdk/logical/record.ts";
import type { ListOptions, MountViews, StorageView } from "#sdk/logical/storage-view.ts";
import { storageKey } from "#storage/key-areas.ts";
import type { StateCache } from "./state-cache.ts";
import type { Transaction } from "./transaction.ts";

/** A name can have 32 KiB, so one page never exceeds the limit for long names. */
const LIST_PAGE = 1000;
/** Shorter names do not count, so that a mount with millions of serial numbers or IDs stays listable. */
const LONG_NAME = 128;
const MAX_LONG_NAMES_MIB = 32;

/** @throws VaultError invalid_request */
async function pagedNames(
  after: string,
  most: number,
  read: (after: string, limit: number) => Promise<string[]>,
): Promise<string[]> {
  const names: string[] = [];
  let longLength = 0;
  while (names.length < most) {
    const limit = Math.min(LIST_PAGE, most - names.length);
    const page = await read(names.at(-1) ?? after, limit);
    for (const name of page) if (name.length > LONG_NAME) longLength += name.length;
    if (longLength > MAX_LONG_NAMES_MIB * 2 ** 20)
      throwInvalid(
        `the list's names of more than ${LONG_NAME} characters exceed ${MAX_LONG_NAMES_MIB} MiB in total`,
      );
    names.push(...page);
    if (page.length < limit) break;
  }
  return names;
}

export class TransactionView implements StorageView {
  protected readonly transaction: Transaction;
  protected readonly prefix: string;

  /** @param prefix with trailing slash */
  constructor(transaction: Transaction, prefix: string) {
    this.transaction = transaction;
    this.prefix = prefix;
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
    return this.transaction.read(kind, this.prefix + key);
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
  list(prefix: string, { after = "", limit: most = 0 }: ListOptions = {}): Promise<string[]> {
    return pagedNames(after, most > 0 ? most : Number.POSITIVE_INFINITY, (last, limit) =>
      this.transaction.children(this.prefix + prefix, { limit, ...(last && { after: last }) }),
    );
  }

  scan(prefix: string, { after, limit: most }: { after: string; limit: number }): Promise<string[]> {
    const folder = this.prefix + prefix;
    return pagedNames(after, most, async (last, limit) => {
      const keys = await this.transaction.keys(folder, limit, folder + last);
      return keys.map((key) => key.slice(folder.length));
    });
  }

  below(prefix: string): StorageView {
    return new TransactionView(this.transaction, this.prefix + prefix);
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
    storage: new TransactionView(transaction, storageKey("logical", namespace, `${uuid}/`)),
    cachedStorage: cache
      ? new CachedView(transaction, settings, cache)
      : new TransactionView(transaction, settings),
    nowMs: transaction.nowMs,
  };
}
