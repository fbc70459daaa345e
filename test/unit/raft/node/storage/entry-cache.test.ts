import assert from "node:assert/strict";
import { test } from "node:test";
import type { Entry } from "#raft/core/entry.ts";
import { EntryCache } from "#raft/node/storage/entry-cache.ts";
import { LogView } from "#raft/node/storage/log-view.ts";
import { SlowLog } from "#test/raft-node/slow-log.ts";

const KIB = 1024;

/** Entries of one KiB from `first` to `last`. */
function entries(first: number, last: number): Entry[] {
  return Array.from({ length: last - first + 1 }, (_, at) => ({
    kind: "data",
    term: 1,
    index: first + at,
    data: new Uint8Array(KIB),
  }));
}

test("entries that somebody needs stay up to the limit, the newest whoever needs them", () => {
  const cache = new EntryCache(2048 * KIB);
  cache.append(entries(1, 1000));
  assert.equal(cache.first, 1);

  cache.release(400);
  assert.equal(cache.first, 401, "others have all before it");
  cache.append(entries(1001, 3000));
  assert.ok(cache.first > 401 && cache.bytes <= 2048 * KIB, "nobody holds up the limit");

  cache.release(3000);
  assert.ok(cache.first > 2740 && cache.first < 2800, `${cache.first}`);
  assert.equal(cache.end, 3001);
  cache.append(entries(3001, 3100));
  assert.equal(cache.slice(3001, 3101, Number.MAX_SAFE_INTEGER)?.length, 100, "what is new is needed");
});

test("releasing a few entries does not move the end", () => {
  const cache = new EntryCache(2048 * KIB);
  cache.append(entries(1, 400));
  cache.release(10);
  assert.deepEqual([cache.first, cache.end], [11, 401]);
});

test("a cached entry is read from memory, even if it exceeds the size limit", () => {
  const cache = new EntryCache(2048 * KIB);
  cache.append(entries(1, 3));
  const view = new LogView({ log: new SlowLog(), cache } as never);
  assert.deepEqual(view.entries(2, 4, 1), entries(2, 2));
});
