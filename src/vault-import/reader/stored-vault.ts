// The stored data of a Vault, decrypted entry by entry.
import { setImmediate as nextTurn } from "node:timers/promises";
import { EMPTY_BYTES, sameBytes, utf8Text } from "#lib/base/bytes.ts";
import { decompressed } from "#sdk/vault-format/compression.ts";
import type { VaultBarrier, VaultRotation } from "#sdk/vault-format/vault-barrier.ts";
import { type ChangedEntry, changedEntries } from "./changed-entries.ts";
import { type EntryStore, entriesBelow } from "./entry-store.ts";

const LARGE_RECORD_BYTES = 16 * 1024;

/** The JSON of a stored record. */
// biome-ignore lint/suspicious/noExplicitAny: each converter knows the members of its own records
export type StoredJson = any;

export interface ChangedName {
  readonly name: string;
  /** Only the earlier data has it. */
  readonly isGone: boolean;
}

export interface StoredVaultOptions {
  /** Called for each entry read; throwing aborts the read. */
  readonly onRead?: (count: number) => void;
  /** The same Vault's entries at an earlier time: `changes` tells what differs. */
  readonly before?: EntryStore | undefined;
  /** With `before`: every entry counts as changed, and `changes` adds those that are gone. */
  readonly isAllChanged?: boolean;
  /** The prefix stripped from the keys of `entries`. */
  readonly prefix?: string;
}

export class StoredVault {
  /** As it was at the earlier time. */
  readonly before: StoredVault | undefined;
  /** The same data without an earlier time. */
  readonly whole: StoredVault;
  /** Whether entries that are the same as at the earlier time count as unchanged. */
  readonly isIncremental: boolean;
  readonly #entries: EntryStore;
  readonly #barrier: VaultBarrier;
  readonly #onRead: (count: number) => void;
  readonly #prefix: string;

  constructor(entries: EntryStore, barrier: VaultBarrier, options: StoredVaultOptions = {}) {
    const { onRead = () => {}, before, isAllChanged, prefix = "" } = options;
    this.isIncremental = before !== undefined && !isAllChanged;
    this.#prefix = prefix;
    this.#entries = entries;
    this.#barrier = barrier;
    this.#onRead = onRead;
    this.before = before && new StoredVault(before, barrier, { prefix });
    this.whole = before ? new StoredVault(entries, barrier, { onRead, prefix }) : this;
  }

  /** The entries below `prefix`, with the rest of their keys. */
  below(prefix: string): StoredVault {
    const before = this.before && entriesBelow(this.before.#entries, prefix);
    const options = {
      onRead: this.#onRead,
      before,
      isAllChanged: !this.isIncremental,
      prefix: this.#prefix + prefix,
    };
    return new StoredVault(entriesBelow(this.#entries, prefix), this.#barrier, options);
  }

  /** @throws Error if the record cannot be decrypted */
  bytes(key: string): Uint8Array | undefined {
    const stored = this.#entries.getRaw(key);
    return stored && this.#open(key, stored);
  }

  has(key: string): boolean {
    return this.#entries.getRaw(key) !== undefined;
  }

  /** The old server's barrier keys by the number of their term. */
  get barrierKeys(): ReadonlyMap<number, Uint8Array> {
    return this.#barrier.keys;
  }

  /** The old server's barrier key rotation settings. */
  get rotation(): VaultRotation {
    return this.#barrier.rotation;
  }

  json(key: string): StoredJson | undefined {
    const bytes = this.bytes(key);
    return bytes && jsonOf(bytes);
  }

  /** Names below `prefix`, at any depth. */
  async *names(prefix: string): AsyncGenerator<string> {
    for await (const page of this.#entries.rawPages(prefix))
      for (const [key] of page) yield key.slice(prefix.length);
  }

  /** Entries below `prefix`, at any depth, decrypted and decompressed. */
  async *entries(prefix: string): AsyncGenerator<readonly [name: string, value: Uint8Array]> {
    for await (const page of this.#entries.rawPages(prefix))
      for (const [key, stored] of page) yield [key.slice(prefix.length), await this.#content(key, stored)];
  }

  /** Names below `prefix` of entries changed since the earlier time; all of them if there is none. */
  async *changes(prefix: string): AsyncGenerator<ChangedName> {
    for await (const page of this.#changed(prefix))
      for (const { key, isGone } of page) yield { name: key.slice(prefix.length), isGone };
  }

  /** Like `changes`, with the values. A deleted entry has its last value. */
  async *changedEntries(prefix: string): AsyncGenerator<ChangedName & { readonly value: Uint8Array }> {
    for await (const page of this.#changed(prefix)) {
      for (const { key, value, isGone } of page)
        yield { name: key.slice(prefix.length), isGone, value: await this.#content(key, value) };
    }
  }

  /** Whether an entry at or below one of these keys has changed since the earlier time, or there is none. */
  async hasChanged(...keys: readonly string[]): Promise<boolean> {
    if (!this.before || !this.isIncremental) return true;
    for (const key of keys) {
      const [now, before] = [this.#entries.getRaw(key), this.before.#entries.getRaw(key)];
      if (!sameBytes(now ?? EMPTY_BYTES, before ?? EMPTY_BYTES)) return true;
      for await (const _ of this.changes(key)) return true;
    }
    return false;
  }

  async *#changed(prefix: string): AsyncGenerator<readonly ChangedEntry[]> {
    if (this.before) {
      const pages = changedEntries(
        { now: this.#entries, before: this.before.#entries },
        prefix,
        this.#onRead,
      );
      for await (const page of pages) yield this.isIncremental ? page : page.filter(({ isGone }) => isGone);
      if (this.isIncremental) return;
    }
    for await (const page of this.#entries.rawPages(prefix))
      yield page.map(([key, value]) => ({ key, value, isGone: false }));
  }

  /** A page of large records would otherwise be decompressed and parsed without serving other requests. */
  async #content(key: string, stored: Uint8Array): Promise<Uint8Array> {
    const content = decompressed(this.#open(key, stored));
    if (content.length > LARGE_RECORD_BYTES) await nextTurn();
    return content;
  }

  #open(shortKey: string, stored: Uint8Array): Uint8Array {
    this.#onRead(1);
    const key = this.#prefix + shortKey;
    const bytes = this.#barrier.open(key, stored);
    if (!bytes) throw new DamagedEntryError(key);
    return bytes;
  }
}

export class DamagedEntryError extends Error {
  constructor(key: string) {
    super(`the entry ${key} cannot be decrypted: it is damaged, or was written by a newer version`);
    this.name = "DamagedEntryError";
  }
}

export function jsonOf(bytes: Uint8Array): StoredJson {
  return JSON.parse(utf8Text(decompressed(bytes))) as StoredJson;
}
