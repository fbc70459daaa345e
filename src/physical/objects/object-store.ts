// The shared log in an object store. What differs between the clouds is behind `ObjectCalls`.
import { PATIENCE_MS, whileThrottled } from "#integrations/clouds/while-throttled.ts";
import { sameBytes } from "#lib/base/bytes.ts";
import type { Pause } from "#lib/base/clock.ts";
import { withoutSlashes } from "#lib/base/slashes.ts";
import type { LeaseTimes, SharedStore, StoreRange, StoreRecord } from "#storage/shared-log/shared-store.ts";
import { classifyBy, type FaultPatterns } from "../fault-of.ts";
import type { StoreBody } from "../http-access.ts";
import { writeAndCheck } from "../write-and-check.ts";

/** Changes with each write of an object. */
export type ObjectVersion = string;

export interface StoredObject {
  readonly version: ObjectVersion;
  readonly value: Uint8Array;
}

/** What must be there before a write. */
export type WriteCondition = "anything" | "nothing" | { readonly version: ObjectVersion };

export interface ObjectFolder {
  /** Includes the trailing slash, optionally followed by a prefix of all names. */
  readonly folder: string;
  /** Names in the folder that sort up to this one are left out. */
  readonly after: string;
}

/** Each method throws when the store fails. Names are ASCII, except for the configured path. */
export interface ObjectCalls {
  readonly faults: FaultPatterns;
  /** A version that no object has. */
  readonly foreignVersion: ObjectVersion;
  /** Absent: the defaults. */
  readonly leaseTimes?: LeaseTimes;
  /** Creates what objects need, if this account may do that. */
  prepare?(): Promise<void>;
  read(name: string): Promise<StoredObject | undefined>;
  /** As `read`, for content that is too large for memory. @throws ServiceRejection if it is not there */
  open(name: string): Promise<AsyncIterable<Uint8Array>>;
  /** @returns the new version; `undefined`: the condition is not met */
  write(name: string, value: StoreBody, condition: WriteCondition): Promise<ObjectVersion | undefined>;
  /** @returns the folder's first names, without it, in ascending order; fewer than `limit` only at its end */
  list(folder: ObjectFolder, limit: number): Promise<readonly string[]>;
  /** Succeeds if the object does not exist. */
  delete(name: string): Promise<void>;
  close(): void;
}

export interface ObjectStoreOptions {
  readonly path: string;
  readonly pause: Pause;
  /** Read-only access: does not test conditional writes. */
  readonly isReadOnly: boolean;
}

const MAX_VALUE_BYTES = 8 * 1024 * 1024;
/** Remembering the versions of the cluster's small records saves a read for each lease renewal. */
const MAX_SEEN_BYTES = 4096;
const DELETED_AT_ONCE = 256;

export class ObjectStore implements SharedStore {
  readonly faultOf: SharedStore["faultOf"];
  readonly maxValueBytes = MAX_VALUE_BYTES;
  readonly leaseTimes: LeaseTimes | undefined;
  readonly #calls: ObjectCalls;
  readonly #root: string;
  readonly #pause: Pause;
  readonly #seen = new Map<string, StoredObject>();
  #isClosed = false;

  private constructor(calls: ObjectCalls, { path, pause }: ObjectStoreOptions) {
    this.#calls = calls;
    this.faultOf = classifyBy(calls.faults);
    this.leaseTimes = calls.leaseTimes;
    const prefix = withoutSlashes(path);
    this.#root = prefix === "" ? "coffer/" : `${prefix}/coffer/`;
    this.#pause = pause;
  }

  /** @throws Error if the store does not respond, is not accessible, or has no conditional writes */
  static async open(calls: ObjectCalls, options: ObjectStoreOptions): Promise<ObjectStore> {
    const store = new ObjectStore(calls, options);
    try {
      if (options.isReadOnly) await store.get("cluster/lease");
      else {
        await calls.prepare?.();
        await store.#requireConditions();
      }
      return store;
    } catch (error) {
      await store.close();
      throw error;
    }
  }

  async get(key: string): Promise<Uint8Array | undefined> {
    return (await this.#read(key))?.value;
  }

  async list(range: StoreRange, limit: number): Promise<readonly StoreRecord[]> {
    const keys = await this.#keys(range, limit);
    const values = await Promise.all(keys.map((key) => this.get(key)));
    return keys.flatMap((key, at) => {
      const value = values[at];
      return value === undefined ? [] : [{ key, value }];
    });
  }

  create(key: string, value: Uint8Array, after?: StoreRecord): Promise<boolean> {
    return writeAndCheck(this, this.#write(key, value, "nothing"), after);
  }

  async replace(key: string, before: Uint8Array, value: Uint8Array): Promise<boolean> {
    const known = this.#seen.get(key);
    const seen = known !== undefined && sameBytes(known.value, before) ? known : await this.#read(key);
    if (seen === undefined || !sameBytes(seen.value, before)) return false;
    return this.#write(key, value, seen);
  }

  async put(key: string, value: Uint8Array): Promise<void> {
    await this.#write(key, value, "anything", PATIENCE_MS.long);
  }

  async remove(range: StoreRange): Promise<void> {
    for (;;) {
      const keys = await this.#keys(range, DELETED_AT_ONCE);
      if (keys.length === 0) return;
      const deleted = keys.map((key) =>
        this.#repeated(() => this.#calls.delete(this.#root + key), PATIENCE_MS.long),
      );
      await Promise.all(deleted);
    }
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#calls.close();
  }

  /** Without conditional writes, two nodes could lead. */
  async #requireConditions(): Promise<void> {
    const key = "cluster/probe";
    const value = new Uint8Array([1]);
    await this.put(key, value);
    const isIgnored =
      (await this.create(key, value)) ||
      (await this.#write(key, value, { version: this.#calls.foreignVersion }));
    if (isIgnored)
      throw new Error("this object store does not support conditional writes, so it cannot be used");
  }

  async #read(key: string): Promise<StoredObject | undefined> {
    const found = await this.#repeated(() => this.#calls.read(this.#root + key));
    if (found) this.#remember(key, found);
    return found;
  }

  async #write(
    key: string,
    value: Uint8Array,
    condition: WriteCondition,
    patienceMs?: number,
  ): Promise<boolean> {
    const version = await this.#repeated(
      () => this.#calls.write(this.#root + key, value, condition),
      patienceMs,
    );
    if (version === undefined) return false;
    this.#remember(key, { version, value });
    return true;
  }

  #remember(key: string, found: StoredObject): void {
    if (found.value.length <= MAX_SEEN_BYTES && key.startsWith("cluster/")) this.#seen.set(key, found);
  }

  async #keys({ after, before }: StoreRange, limit: number): Promise<string[]> {
    const at = after.indexOf("/") + 1;
    const folder = after.slice(0, at);
    const names = await this.#repeated(() =>
      this.#calls.list({ folder: this.#root + folder, after: after.slice(at) }, limit),
    );
    return names.map((name) => folder + name).filter((key) => key < before);
  }

  #repeated<T>(send: () => Promise<T>, patienceMs = PATIENCE_MS.short): Promise<T> {
    return whileThrottled({ pause: this.#pause, patienceMs, isClosed: () => this.#isClosed }, send);
  }
}
