// A seeded sequence of batches, and what a store must show after each of them.
import assert from "node:assert/strict";
import type { KvReader } from "#storage/kv-store.ts";
import { ELEMENT_BYTES, encodeStored } from "#storage/state/stored-value.ts";
import { seededRandom } from "../seeded-random.ts";

/** Its version is the number of the last batch. */
const COUNTER = "batches";
const ALL = { prefix: "k/", limit: 100_000 };

export const stored = (version: number, bytes = 0) =>
  encodeStored(version, new Uint8Array(ELEMENT_BYTES), new Uint8Array(bytes).fill(version));

export class StoreModel {
  readonly #batches: { key: string; bytes?: number }[][] = [];

  /** Each key is written in a few nearby batches, and most are then deleted. */
  constructor(seed: number, batches: number) {
    const { below } = seededRandom(seed);
    const newKey = () => `k/${below(300)}${["/", "-", "/\uffff", "/😀"][below(4)]}${below(1e6)}`;
    const active = Array.from({ length: 8 }, newKey);
    const write = () => {
      const at = below(active.length);
      const key = active[at] as string;
      const fate = below(20);
      if (fate < 4) active[at] = newKey();
      return fate < 3 ? { key } : { key, bytes: below(60_000) };
    };
    while (this.#batches.length < batches) this.#batches.push(Array.from({ length: 1 + below(5) }, write));
  }

  /** @param number from 1 */
  batch(number: number) {
    return [...(this.#batches[number - 1] ?? []), { key: COUNTER, bytes: 0 }].map(({ key, bytes }) => ({
      key,
      value: bytes === undefined ? undefined : stored(number, bytes),
    }));
  }

  static batchesIn(reader: KvReader) {
    return reader.get(COUNTER)?.version ?? 0;
  }

  async assertShows(reader: KvReader, number: number) {
    const versions = new Map<string, number | undefined>(
      this.#batches.flat().map(({ key }) => [key, undefined]),
    );
    for (const [at, batch] of this.#batches.slice(0, number).entries())
      for (const { key, bytes } of batch) versions.set(key, bytes === undefined ? undefined : at + 1);
    for (const [key, version] of versions)
      assert.equal(reader.get(key)?.version, version, `the version of ${key} after batch ${number}`);
    const keys = [...versions.keys()].filter((key) => versions.get(key) !== undefined);
    keys.sort((one, other) => Buffer.compare(Buffer.from(one), Buffer.from(other)));
    assert.deepEqual(await reader.keys(ALL), keys);
    const children = new Set(keys.map((key) => key.slice(2).replace(/\/.*/, "/")));
    assert.deepEqual(await reader.children(ALL), [...children]);
    for (let at = 0; at <= keys.length; at += 7) {
      const page = await reader.entries({ prefix: "k/", after: keys[at - 1], limit: 7 });
      assert.deepEqual(
        page.map(([key, { version, value }]) => [key, version, value.at(-1) ?? version % 256]),
        keys.slice(at, at + 7).map((key) => [key, versions.get(key), (versions.get(key) ?? 0) % 256]),
      );
    }
  }
}
