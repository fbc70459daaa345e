// A write that stops between two records, as it does while it waits for space.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Entry } from "#raft/core/entry.ts";
import { draftWrites } from "#storage/log/draft-writes.ts";
import { LogState } from "#storage/log/log-state.ts";
import type { LogWrite } from "#storage/log/log-write.ts";
import { SegmentedLog } from "#storage/log/segmented-log.ts";
import { DIRECTORY, SMALL_LIMITS } from "#test/crash-matrix/log-workload.ts";
import { SimulatedDisk } from "#test/simulated-disk/simulated-disk.ts";

/** Each entry fills a record, so that a hard state before it has a record of its own. */
const LIMITS = { ...SMALL_LIMITS, entryBytes: SMALL_LIMITS.recordBytes };

function entries(first: number, last: number, term: number): Entry[] {
  const data = new Uint8Array(LIMITS.entryBytes);
  return Array.from({ length: last - first + 1 }, (_, at) => ({
    index: first + at,
    term,
    kind: "data",
    data,
  }));
}

/** Entries 3 and 4 are not committed. */
const BEFORE: LogWrite = { hardState: { term: 1, vote: 0, commit: 2 }, entries: entries(1, 4, 1) };
const HARD_STATE = { term: 2, vote: 0, commit: 20 };

function open(disk: SimulatedDisk): SegmentedLog {
  return SegmentedLog.open({ disk, directory: DIRECTORY, limits: LIMITS });
}

/** The log of the next process, if only `count` records of a new leader's backlog were written. */
function afterRecords(count: number, backlog = entries(3, 20, 2)): SegmentedLog {
  const disk = new SimulatedDisk();
  const log = open(disk);
  log.write([BEFORE]);
  log.append(draftWrites([{ hardState: HARD_STATE, entries: backlog }], LIMITS).slice(0, count));
  return open(disk);
}

/** Likewise, in the order of older logs: the commit index, and then its entries. */
function afterRecordsOfOldVersion(count: number): SimulatedDisk {
  const disk = new SimulatedDisk();
  const log = open(disk);
  log.write([BEFORE]);
  const records = [{ hardState: HARD_STATE }, { entries: entries(3, 20, 2) }].flatMap((write) =>
    draftWrites([write], LIMITS),
  );
  // Hides the commit index from the writer's assertion.
  Object.defineProperty(log.state, "writtenCommit", { value: 0 });
  log.append(records.slice(0, count));
  return disk;
}

test("the commit index never covers entries that an interrupted write was about to replace or add", () => {
  for (let count = 1; count <= 18; count++) assert.equal(afterRecords(count).state.hardState.commit, 2);
  assert.equal(afterRecords(19).state.hardState.commit, 20);
});

test("an interrupted write leaves at most one committed change of the members uncommitted", () => {
  const backlog = entries(3, 20, 2).map(
    (entry): Entry => ([5, 6].includes(entry.index) ? { ...entry, kind: "conf-change" } : entry),
  );
  const { lastIndex, hardState } = afterRecords(5, backlog).state;
  assert.deepEqual([lastIndex, hardState.commit], [6, 6]);
});

test("a log that 0.6.0 left with a commit index beyond its end accepts writes", () => {
  for (const count of [1, 2, 10]) {
    const disk = afterRecordsOfOldVersion(count);
    open(disk).write([{ checkpoint: 2 }]);
    open(disk).write([{ entries: entries(count + 2, 15, 2) }]);
    assert.equal(open(disk).state.hardState.commit, 15);
    open(disk).write([{ hardState: HARD_STATE, entries: entries(16, 20, 2) }]);
    assert.deepEqual(open(disk).state.hardState, HARD_STATE);
  }
});

test("such a commit index does not cover the entries that the write was about to replace", () => {
  const { state } = open(afterRecordsOfOldVersion(1));
  assert.deepEqual([state.lastIndex, state.hardState.commit], [4, 2]);
  assert.equal(LogState.load(state.dump()).hardState.commit, 2);
});
