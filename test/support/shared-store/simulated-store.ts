// A shared store in virtual time, as a node meets it: answers take a while, are lost after the write was carried out, or the write is
// carried out long after the node has given it up.
import { sameBytes } from "#lib/base/bytes.ts";
import type { SeededRandom } from "#lib/base/seeded-random.ts";
import type { LeaseTimes, SharedStore, StoreRange, StoreRecord } from "#storage/shared-log/shared-store.ts";

export interface StoreWorld {
  readonly records: Map<string, Uint8Array>;
  readonly random: SeededRandom;
  readonly later: (ms: number, run: () => void) => void;
}

const TIMEOUT_MS = 600;

export class SimulatedStore implements SharedStore {
  readonly maxValueBytes = 700;
  readonly faultOf = () => "unreachable" as const;
  leaseTimes: LeaseTimes | undefined;
  readonly #world: StoreWorld;
  /** Chance that an operation loses its response, or is carried out late. */
  faults = 0;
  isCutOff = false;
  /** Whether a write can depend on another record. Otherwise that is looked at beside it. */
  isTransactional = true;
  /** Added to every response. */
  slowMs = 0;

  constructor(world: StoreWorld) {
    this.#world = world;
  }

  get(key: string): Promise<Uint8Array | undefined> {
    return this.#do(() => this.#world.records.get(key));
  }

  list({ after, before }: StoreRange, limit: number): Promise<readonly StoreRecord[]> {
    return this.#do(() => {
      const keys = this.#keys(after, before).slice(0, limit);
      return keys.map((key) => ({ key, value: this.#world.records.get(key) as Uint8Array }));
    });
  }

  create(key: string, value: Uint8Array, after?: StoreRecord): Promise<boolean> {
    return this.#do(() => {
      const { records } = this.#world;
      const before = after && records.get(after.key);
      const isAfter = after === undefined || (before !== undefined && sameBytes(before, after.value));
      if (records.has(key) || (this.isTransactional && !isAfter)) return false;
      records.set(key, value);
      return isAfter;
    });
  }

  replace(key: string, before: Uint8Array, value: Uint8Array): Promise<boolean> {
    return this.#do(() => {
      const found = this.#world.records.get(key);
      if (found === undefined || !sameBytes(found, before)) return false;
      this.#world.records.set(key, value);
      return true;
    });
  }

  put(key: string, value: Uint8Array): Promise<void> {
    return this.#do(() => void this.#world.records.set(key, value));
  }

  remove({ after, before }: StoreRange): Promise<void> {
    return this.#do(() => {
      for (const key of this.#keys(after, before)) this.#world.records.delete(key);
    });
  }

  async close(): Promise<void> {}

  #keys(after: string, before: string): string[] {
    return [...this.#world.records.keys()].filter((key) => key > after && key < before).sort();
  }

  #do<T>(operation: () => T): Promise<T> {
    const { random, later } = this.#world;
    return new Promise((resolve, reject) => {
      const fail = (): void => reject(new Error("the connection was lost"));
      if (this.isCutOff) {
        later(random.between(1, 30), fail);
      } else if (random.chance(this.faults)) {
        const isLate = random.chance(0.5);
        later(isLate ? random.between(TIMEOUT_MS, 6000) : 1, () => void operation());
        later(random.between(2, TIMEOUT_MS), fail);
      } else later(random.between(1, 4), () => later(this.slowMs, () => resolve(operation())));
    });
  }
}
