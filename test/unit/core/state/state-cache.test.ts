import assert from "node:assert/strict";
import { test } from "node:test";
import { StateCache } from "#core/state/state-cache.ts";
import { bytesRecord } from "#sdk/logical/record.ts";
import { PolicyHarness } from "#test/policies/policy-harness.ts";

const kind = bytesRecord("sample", 1);
const MEGABYTE = new Uint8Array(1_000_000);

function aCache() {
  const harness = new PolicyHarness();
  const { cache } = harness;
  return {
    cache,
    write(key: string, value: Uint8Array): void {
      const transaction = harness.transaction();
      transaction.write(kind, key, value);
      harness.commit(transaction);
      cache.refresh();
    },
    /** @returns whether the record was cached before */
    read(key: string): boolean {
      const { hits } = cache.tally;
      cache.read(kind, key);
      return cache.tally.hits > hits;
    },
  };
}

test("the cache keeps the newest 32 MiB of records", () => {
  const { write, read } = aCache();
  const keys = Array.from({ length: 34 }, (_, at) => `token/root/${at}`);
  for (const key of keys) write(key, MEGABYTE);
  for (const key of keys) read(key);
  assert.deepEqual(keys.toReversed().map(read), [...Array(33).fill(true), false]);
});

test("changed and cleared records free their room", () => {
  const { cache, write, read } = aCache();
  write("token/root/large", MEGABYTE);
  for (let round = 0; round < 40; round++) {
    read("token/root/large");
    cache.clear();
  }
  read("token/root/absent");
  for (let round = 0; round < 40; round++) {
    read("token/root/large");
    write("token/root/large", MEGABYTE);
  }
  assert.ok(read("token/root/absent"));
});

test("long absent keys are not cached, and displace nothing", () => {
  const { read } = aCache();
  const long = (at: number): string => `mount/root/${at}${"x".repeat(16_000)}/`;
  read("mount/root/short/");
  for (let at = 0; at < 2200; at++) read(long(at));
  assert.deepEqual([read("mount/root/short/"), read(long(2199))], [true, false]);
});

for (const [what, megabytes, evictions] of [
  ["is emptied at its limit", Array(7).fill(1), 1],
  ["keeps an ACL that exceeds it", [20, 1, 1], 0],
] as const) {
  test(`a small cache ${what}`, () => {
    const cache = new StateCache({ status: { get: () => 0 } } as never, 8 * MEGABYTE.length);
    for (const size of megabytes) cache.charge(size * MEGABYTE.length);
    assert.equal(cache.tally.evictions, evictions);
  });
}
