// A plan is compared with the cluster before it is confirmed: one of the two may hold millions of records, and the other few.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { KeyRange, KvReader } from "#storage/kv-store.ts";
import { seededRandom } from "#test/seeded-random.ts";
import { sharedKeys } from "#vault-import/staged/changes-since-plan.ts";

const inBytes = (a: string, b: string): number => Buffer.compare(Buffer.from(a), Buffer.from(b));

/** Reads like LevelDB, and counts the keys that it gives. */
function storeWith(keys: Iterable<string>): { reader: KvReader; given: () => number } {
  const all = [...new Set(keys)].sort(inBytes);
  let given = 0;
  const reader = {
    get: (key: string) => (all.includes(key) ? { version: 1, value: new Uint8Array() } : undefined),
    async keys({ prefix, after, limit }: KeyRange) {
      const isNext = (key: string) => after === undefined || inBytes(key, after) > 0;
      const page = all.filter((key) => key.startsWith(prefix) && isNext(key)).slice(0, limit);
      given += page.length;
      return page;
    },
  };
  return { reader: reader as unknown as KvReader, given: () => given };
}

const numbered = (count: number) =>
  Array.from({ length: count }, (_, at) => `logical/${String(at).padStart(6, "0")}`);

test("all keys are found that both stores have, each once and in order", async () => {
  const random = seededRandom(7);
  const letters = ["a", "é", "\u{ffee}", "\u{1f511}"];
  for (const [ours, theirs] of [
    [3000, 3000],
    [40, 3000],
    [3000, 1],
    [0, 9],
  ] as const) {
    const drawn = (count: number) =>
      Array.from({ length: count }, () => `logical/${letters[random.below(4)]}${random.below(4000)}`);
    const [one, other] = [new Set(drawn(ours)), new Set([...drawn(theirs), "policy/a"])];
    const found = await Array.fromAsync(
      sharedKeys(storeWith(one).reader, storeWith(other).reader, "logical/"),
    );
    assert.deepEqual(found, [...one.intersection(other)].sort(inBytes));
  }
});

test("a few records are compared with many without reading all of them", async () => {
  const many = storeWith(numbered(20_000));
  const few = storeWith(["logical/000007", "logical/019000"]);
  for (const stores of [[many.reader, few.reader] as const, [few.reader, many.reader] as const])
    assert.equal((await Array.fromAsync(sharedKeys(...stores, "logical/"))).length, 2);
  assert.ok(many.given() < 4000, `${many.given()} keys were read`);
});
