// An import that brings only what has changed must find every difference between two states of a Vault.
import assert from "node:assert/strict";
import { test } from "node:test";
import { utf8 } from "#lib/base/bytes.ts";
import { seededRandom } from "#test/seeded-random.ts";
import { changedEntries } from "#vault-import/reader/changed-entries.ts";
import type { EntryStore } from "#vault-import/reader/entry-store.ts";

type Entries = ReadonlyMap<string, string>;

function storeOf(entries: Entries, pageSize: number): EntryStore {
  const sorted = [...entries].sort(([a], [b]) => Buffer.compare(Buffer.from(a), Buffer.from(b)));
  const rows = sorted.map(([key, value]) => [key, utf8(value)] as const);
  return {
    getRaw: (key) => rows.find(([name]) => name === key)?.[1],
    async *rawPages(prefix) {
      const found = rows.filter(([key]) => key.startsWith(prefix));
      for (let at = 0; at < found.length; at += pageSize) yield found.slice(at, at + pageSize);
    },
  };
}

// Few names and values, so that most states differ in every way. The last two are sorted otherwise by JavaScript.
const NAMES = ["a", "a/b", "a-b", "a/b/c", "b", "z", "\u{10000}", "\uffff"];
const RUNS = 500;

test("each entry that is new, changed or gone is found once, whatever the pages", async () => {
  const random = seededRandom(1);
  const state = () =>
    new Map(NAMES.filter(() => random.below(3) > 0).map((name) => [name, String(random.below(2))]));
  for (let run = 0; run < RUNS; run++) {
    const [now, before] = [state(), state()];
    const found: string[] = [];
    const both = { now: storeOf(now, 1 + random.below(4)), before: storeOf(before, 1 + random.below(4)) };
    for await (const page of changedEntries(both, ""))
      for (const { key, isGone } of page) found.push(`${key} ${isGone ? "gone" : now.get(key)}`);
    const written = [...now].filter(([key, value]) => before.get(key) !== value);
    const gone = [...before.keys()].filter((key) => !now.has(key));
    const expected = [...written.map((pair) => pair.join(" ")), ...gone.map((key) => `${key} gone`)];
    assert.deepEqual(found.sort(), expected.sort(), `run ${run}`);
  }
});
