// The port to a store that all nodes share: small records by key, with two conditional writes. Databases,
// key-value stores and object stores can implement it (`src/physical/`).
//
// Keys have the form `folder/name`, in ASCII, and are compared by their bytes. After an error, the outcome of
// a write is unknown: callers find it out (`confirmed-writes.ts`). A write that succeeds is committed: other
// connections see it, and it survives a restart of the store. Every call ends, also if the store is silent.

/** `refusing`: the store rejects requests, for example because of missing permissions. */
export type StoreFault = "unreachable" | "full" | "refusing";

export interface StoreRecord {
  readonly key: string;
  readonly value: Uint8Array;
}

/** Keys of one folder between two exclusive bounds. */
export interface StoreRange {
  readonly after: string;
  readonly before: string;
}

export interface LeaseTimes {
  readonly durationMs: number;
  /** Interval at which the leader renews the lease. */
  readonly renewalMs: number;
}

const USUAL_LEASE_TIMES: LeaseTimes = { durationMs: 2500, renewalMs: 400 };

export interface SharedStore {
  readonly faultOf: (error: unknown) => StoreFault;
  /** Callers split larger values. */
  readonly maxValueBytes: number;
  /** For a store that limits how often a record can be written. All nodes must have the same ones. */
  readonly leaseTimes?: LeaseTimes | undefined;

  get(key: string): Promise<Uint8Array | undefined>;

  /** Ascending by key. */
  list(range: StoreRange, limit: number): Promise<readonly StoreRecord[]>;

  /**
   * Writes if the key does not exist and `after` is still stored unchanged. A store that cannot check another
   * record in the same request reads it concurrently, and may write although it is missing.
   * @returns whether both conditions held
   */
  create(key: string, value: Uint8Array, after?: StoreRecord): Promise<boolean>;

  /** Writes if the current value is `before`. @returns whether it was written */
  replace(key: string, before: Uint8Array, value: Uint8Array): Promise<boolean>;

  put(key: string, value: Uint8Array): Promise<void>;

  remove(range: StoreRange): Promise<void>;

  /** The store's settings that can lose acknowledged writes, as far as this account may read them. */
  durabilityRisks?(): Promise<readonly string[]>;

  close(): Promise<void>;
}

export function leaseTimesOf({ leaseTimes }: Pick<SharedStore, "leaseTimes">): LeaseTimes {
  return leaseTimes ?? USUAL_LEASE_TIMES;
}

const NUMBER_DIGITS = 14;
/** Sorts after all other names. */
const LAST_NAME = "~";

export const LEASE_KEY = "cluster/lease";
export const SNAPSHOT_KEY = "cluster/snapshot";

/** Formats a number so that names sort numerically. */
export function numberName(value: number): string {
  return value.toString(16).padStart(NUMBER_DIGITS, "0");
}

/** The key of a group of entries contains the index of the first one. */
export function groupKey(first: number): string {
  return `log/${numberName(first)}`;
}

/** Groups whose first entry is after `index`. */
export function groupsAfter(index: number): StoreRange {
  return { after: groupKey(index), before: `log/${LAST_NAME}` };
}

/** Groups whose first entry is at or before `index`. */
export function groupsThrough(index: number): StoreRange {
  return { after: "log/", before: groupKey(index + 1) };
}

/** A piece of a group that exceeds `maxValueBytes`. */
export function pieceKey(first: number, term: number, piece: number): string {
  return `piece/${numberName(first)}.${numberName(term)}.${numberName(piece)}`;
}

export function piecesThrough(index: number): StoreRange {
  return { after: "piece/", before: `piece/${numberName(index + 1)}` };
}

/** A part of the state as it was after entry `index`, written in term `term`. */
export function statePartKey(at: { readonly index: number; readonly term: number }, part: number): string {
  return `state/${numberName(at.index)}.${numberName(at.term)}.${numberName(part)}`;
}

export function statesBefore(index: number): StoreRange {
  return { after: "state/", before: `state/${numberName(index)}` };
}
