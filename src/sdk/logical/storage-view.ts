// The decrypted storage of one mount. Reads see one applied state. Writes are collected and proposed after
// the handler has returned, on the condition that everything it read is unchanged.
import type { WallTime } from "#lib/base/clock.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { RecordKind } from "./record.ts";

export interface ListOptions {
  /** "": from the first one. */
  readonly after?: string | undefined;
  /** Maximum number of names, 0 for all. Use `after` to continue. */
  readonly limit?: number | undefined;
}

export interface ReadStorageView extends WallTime {
  /** Makes a request that writes run again on a snapshot if its lists and other reads may span a write. */
  requireConsistentLists(): void;
  get(key: string): Uint8Array | undefined;
  /** Whether the record exists, without decrypting it. */
  has(key: string): boolean;
  /** @throws UnknownRecordError when a later version of Coffer wrote the record */
  read<T>(kind: RecordKind<T>, key: string): T | undefined;
  /** Names below a prefix that is "" or ends in `/`; folders end in `/`. Writes of this call do not show. */
  list(prefix: string, options?: ListOptions): Promise<string[]>;
  /** Names below a prefix at any depth, without folders, in byte order. Writes of this call are unseen. */
  scan(prefix: string, options: { readonly after: string; readonly limit: number }): Promise<string[]>;
  /** The same storage below `prefix`. */
  below(prefix: string): ReadStorageView;
}

export interface StorageView extends ReadStorageView {
  /** Log time of the writes. */
  readonly nowMs: number;
  put(key: string, value: Uint8Array): void;
  write<T>(kind: RecordKind<T>, key: string, value: T): void;
  delete(key: string): void;
  /**
   * Rewrites a record unchanged. A listing is not a commit condition, so touch a parent when you add a child
   * or a reference to it. A delete that reads the parent before it lists them then cannot miss the new one.
   */
  touch(key: string): void;
  below(prefix: string): StorageView;
  /** Identifies what these writes affect, if the request does not, in case a DR failover loses them. */
  noteTarget(type: "serial_number" | "secret_id_accessor" | "unique_identifier", id: string): void;
}

export interface JobStarter {
  /**
   * Records a job that starts after this call's writes commit.
   * @param name one of the engine's `jobs`; a mount runs one per name at a time
   * @returns false if it is already running
   */
  beginJob(name: string, state?: JsonObject): boolean;
}

/** Both parts of a mount's storage, for work without a request. */
export interface MountViews {
  readonly storage: StorageView;
  /** Storage for records that every thread caches. */
  readonly cachedStorage: StorageView;
  /** Log time. */
  readonly nowMs: number;
}
