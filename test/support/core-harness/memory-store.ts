// Replicated state in memory, with the order and paging of the LevelDB store. Everything is applied at once.
import { CLUSTER_KEY } from "#core/state/cluster-record.ts";
import {
  type ChildRange,
  type EntryRange,
  endOfPrefix,
  type KeyRange,
  type KvSnapshot,
  type KvStore,
  type StoredValue,
} from "#storage/kv-store.ts";
import {
  APPLIED_STATE_KEY,
  decodeAppliedState,
  type RawRecord,
  type StateStore,
  type StateWrite,
} from "#storage/state/applied-state.ts";
import { decodeStored, elementOf, encodeStored } from "#storage/state/stored-value.ts";

const EMPTY = new Uint8Array(0);
/** The record of a cluster without a name. */
const NAMELESS = encodeStored(0, elementOf(CLUSTER_KEY, 0, EMPTY), EMPTY);

export class MemoryStore implements KvStore, StateStore {
  readonly #values: Map<string, Uint8Array>;
  /** Sorted by their UTF-8 bytes. */
  readonly #keys: string[];

  constructor(values = new Map<string, Uint8Array>()) {
    this.#values = values;
    this.#keys = [...values.keys()].sort(compareBytes);
  }

  get(key: string): StoredValue | undefined {
    const bytes = this.#values.get(key);
    return bytes && decodeStored(bytes);
  }

  getRaw(key: string): Uint8Array | undefined {
    return this.#values.get(key);
  }

  async keys(range: KeyRange): Promise<string[]> {
    const from =
      range.after === undefined
        ? this.#place(range.prefix)
        : Math.max(this.#placeAfter(range.after), this.#place(range.prefix));
    const to = Math.min(this.#placeBehind(range.prefix), from + range.limit);
    return this.#keys.slice(from, to);
  }

  async entries(range: EntryRange): Promise<[string, StoredValue][]> {
    const entries: [string, StoredValue][] = [];
    let room = range.maxBytes ?? Number.POSITIVE_INFINITY;
    for (const key of await this.keys(range)) {
      if (room <= 0) break;
      const stored = decodeStored(this.#values.get(key) as Uint8Array);
      entries.push([key, stored]);
      room -= stored.value.length;
    }
    return entries;
  }

  async children(range: ChildRange): Promise<string[]> {
    const { prefix, after, limit } = range;
    const names: string[] = [];
    let at = this.#place(after === undefined ? prefix : behind(prefix, after));
    while (names.length < limit && this.#keys[at]?.startsWith(prefix)) {
      const rest = (this.#keys[at] as string).slice(prefix.length);
      const slash = rest.indexOf("/");
      const name = slash < 0 ? rest : rest.slice(0, slash + 1);
      if (name !== "") names.push(name);
      at = name === "" ? at + 1 : this.#place(behind(prefix, name));
    }
    return names;
  }

  snapshot(): MemoryStore & KvSnapshot {
    return Object.assign(new MemoryStore(new Map(this.#values)), { [Symbol.asyncDispose]: async () => {} });
  }

  /** As after the restore of a snapshot: all records have the version of that restore, also the one that names the cluster. */
  restored(): MemoryStore {
    const applied = this.#values.get(APPLIED_STATE_KEY);
    const version = applied === undefined ? 0 : decodeAppliedState(applied).index;
    const values = new Map([...this.#values, [CLUSTER_KEY, this.#values.get(CLUSTER_KEY) ?? NAMELESS]]);
    for (const [key, bytes] of values) {
      if (key.startsWith("!")) continue;
      const { value } = decodeStored(bytes);
      values.set(key, encodeStored(version, elementOf(key, version, value), value));
    }
    return new MemoryStore(values);
  }

  async write(batch: readonly StateWrite[]): Promise<void> {
    for (const { key, value } of batch) {
      if (value === undefined) this.#remove(key);
      else this.#put(key, value.slice());
    }
  }

  async flush(): Promise<void> {}

  async *rawPages(prefix: string, after = prefix): AsyncIterable<readonly RawRecord[]> {
    const keys = this.#keys.slice(this.#place(after), this.#placeBehind(prefix));
    yield keys.map((key) => [key, this.#values.get(key) as Uint8Array]);
  }

  /** All keys except the state machine's own, for tests that check the whole state. */
  allKeys(prefix = ""): string[] {
    return this.#keys.filter((key) => !key.startsWith("!") && key.startsWith(prefix));
  }

  #put(key: string, value: Uint8Array): void {
    if (!this.#values.has(key)) this.#keys.splice(this.#place(key), 0, key);
    this.#values.set(key, value);
  }

  #remove(key: string): void {
    if (this.#values.delete(key)) this.#keys.splice(this.#place(key), 1);
  }

  /** The index of `key`, or where it would be inserted. */
  #place(key: string): number {
    let low = 0;
    let high = this.#keys.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (compareBytes(this.#keys[middle] as string, key) < 0) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** The index of the first later key without `prefix`. */
  #placeBehind(prefix: string): number {
    const end = endOfPrefix(prefix);
    return end === undefined ? this.#keys.length : this.#place(end);
  }

  #placeAfter(key: string): number {
    const at = this.#place(key);
    return this.#keys[at] === key ? at + 1 : at;
  }
}

function behind(prefix: string, name: string): string {
  const slash = name.indexOf("/");
  return slash < 0 ? `${prefix}${name}\u0000` : `${prefix}${name.slice(0, slash)}0`;
}

/** UTF-8 sorts by code points, JavaScript by UTF-16 units. */
function compareBytes(a: string, b: string): number {
  const shorter = Math.min(a.length, b.length);
  let at = 0;
  while (at < shorter && a.charCodeAt(at) === b.charCodeAt(at)) at++;
  if (at === shorter) return a.length - b.length;
  return rank(a.charCodeAt(at)) - rank(b.charCodeAt(at));
}

function rank(unit: number): number {
  return unit >= 0xd800 && unit <= 0xdfff ? unit + 0x10000 : unit;
}
