import assert from "node:assert/strict";
import { test } from "node:test";
import { EMPTY_MEMBERSHIP } from "#raft/core/confchange/membership.ts";
import type { AppendWork } from "#raft/core/storage-work.ts";
import type { LogWork } from "#raft/node/ports.ts";
import { AppendQueue } from "#raft/node/storage/append-queue.ts";
import { EntryCache } from "#raft/node/storage/entry-cache.ts";
import { entriesOf } from "#test/raft-core/paper-node.ts";

const NOTHING = {
  hardState: undefined,
  snapshot: undefined,
  entries: [],
  mustSync: true,
  responses: [],
  acknowledgement: undefined,
};
const install = (index: number): AppendWork => ({
  ...NOTHING,
  snapshot: { index, term: 1, membership: EMPTY_MEMBERSHIP },
});
const append = (index: number): AppendWork => ({ ...NOTHING, entries: entriesOf([1], index) });

test("entries are written only after every snapshot before them is installed", () => {
  const written: string[] = [];
  const installs: (() => void)[] = [];
  const write = (work: LogWork) =>
    written.push(work.install ? `snapshot ${work.install.index}` : `entry ${work.entries?.[0]?.index}`);
  const queue = new AppendQueue({
    log: { write } as never,
    cache: new EntryCache(1000),
    install: ({ index, term }, done) => installs.push(() => done({ index, term, data: new Uint8Array(0) })),
    release() {},
  });
  for (const work of [install(10), append(11), install(20), append(21)]) queue.take(work, 0);
  assert.equal(written.length, 0);
  installs.shift()?.();
  assert.deepEqual(written.splice(0), ["snapshot 10", "entry 11"]);
  installs.shift()?.();
  assert.deepEqual(written, ["snapshot 20", "entry 21"]);
});
