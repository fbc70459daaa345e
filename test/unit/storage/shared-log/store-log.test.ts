import assert from "node:assert/strict";
import { test } from "node:test";
import { UnknownFormatError } from "#storage/entry-payload.ts";
import { encodeGroup } from "#storage/shared-log/entry-group.ts";
import { LOST_TERM } from "#storage/shared-log/lost-entries.ts";
import { groupKey, groupsThrough, pieceKey, piecesThrough } from "#storage/shared-log/shared-store.ts";
import { LogParts } from "#test/shared-store/log-parts.ts";
import { bulk } from "#test/small-log.ts";

/** One entry per group, in term 5. */
async function withGroups(count: number, bytes: number): Promise<LogParts> {
  const node = new LogParts();
  for (const entry of bulk(1, 5, count, bytes)) assert.equal(await node.log.write([entry], undefined), true);
  return node;
}

test("a follower reads in pages, and notices entries that the leader has and the store lacks", async () => {
  const { log } = await withGroups(70, 1);
  for (const [after, through, count, mayHaveMore, isShort] of [
    [0, 2, 2, false, false],
    [0, 70, 67, true, false],
    [60, 70, 10, false, false],
    [69, 71, 1, false, true],
    [69, Number.POSITIVE_INFINITY, 1, false, false],
  ] as const) {
    const read = await log.readUpdate(after, { kind: "follower", through });
    assert.deepEqual(read.groups.flat(), bulk(after + 1, 5, count, 1));
    assert.deepEqual([read.mayHaveMore, read.isShort], [mayHaveMore, isShort]);
  }
});

test("a group that lacks a piece is skipped only if no member has it", async () => {
  for (const [mayPassOver, terms] of [
    [false, [5]],
    [true, [5, LOST_TERM, 5]],
  ] as const) {
    const { log, records } = await withGroups(3, 1500);
    records.delete(pieceKey(2, 5, 1));
    const { groups, isShort } = await log.readUpdate(0, { kind: "holder", mayPassOver });
    assert.deepEqual(
      groups.flat().map(({ term }) => term),
      terms,
    );
    assert.deepEqual([isShort, log.isIncomplete], [!mayPassOver, mayPassOver]);
  }
});

test("no group is written after a lost one, even in pieces", async () => {
  for (const bytes of [1, 1500]) {
    const { log, records } = new LogParts();
    assert.equal(await log.write(bulk(2, 5, 1, bytes), bulk(1, 5, 1, 1)), false);
    assert.deepEqual([log.isIncomplete, records.size], [true, 0]);
  }
});

test("compaction removes groups and their pieces exactly through its index", async () => {
  const { log, store, records } = await withGroups(3, 1500);
  for (const range of [groupsThrough(2), piecesThrough(2)]) await store.remove(range);
  assert.deepEqual((await log.read(0)).groups, [bulk(3, 5, 1, 1500)]);
  assert.deepEqual([...records.keys()], [...[0, 1, 2].map((piece) => pieceKey(3, 5, piece)), groupKey(3)]);
});

test("a group with a newer layout or entry kind is rejected", async () => {
  const { log, records } = new LogParts();
  for (const offset of [0, 21]) {
    records.set(groupKey(1), encodeGroup(bulk(1, 5, 1, 1)).with(offset, 9));
    await assert.rejects(log.read(0), UnknownFormatError);
  }
});
