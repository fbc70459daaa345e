import assert from "node:assert/strict";
import { test } from "node:test";
import { EMPTY_MEMBERSHIP } from "#raft/core/confchange/membership.ts";
import { NO_NEEDS } from "#raft/node/leading/log-needs.ts";
import type { LogCheckpoints } from "#storage/ordered-log.ts";
import { LogCompaction } from "#storage/raft/log-compaction.ts";
import { Checkpoints, DEFAULT_CHECKPOINT_LIMITS } from "#storage/replicated/state/checkpoints.ts";
import { SlowLog } from "#test/raft-node/slow-log.ts";

/** A node at entry 2 of two; `position` may be moved. */
function aNode() {
  const log = new SlowLog();
  const data = new Uint8Array(4);
  log.hold(
    [1, 2].map((index) => ({ index, term: 1, kind: "data", data })),
    { term: 1, vote: 1, commit: 2 },
  );
  const position = { index: 2, membership: EMPTY_MEMBERSHIP };
  const flushes: (() => void)[] = [];
  const limits = DEFAULT_CHECKPOINT_LIMITS;
  const compaction = new LogCompaction({
    log,
    limits,
    applied: () => position,
    needs: () => NO_NEEDS,
    acknowledged: () => [],
    level: () => "ample",
  });
  const port = { flush: (done: () => void) => flushes.push(done) };
  const checkpoints = new Checkpoints({ log: compaction, port, limits, applied: () => position.index }, 0);
  return { log, position, checkpoints, flush: () => flushes.shift()?.() };
}

test("the log says that the state is durable only after it is", () => {
  const { log, checkpoints, flush } = aNode();
  let isDone = false;
  checkpoints.begin(1, () => {
    isDone = true;
  });
  assert.equal(log.waiting, 0);
  flush();
  assert.equal(log.waiting, 1);
  assert.equal(isDone, false);
  log.settle();
  assert.equal(isDone, true);
});

test("all who wait come to their turn, also behind one that finds nothing to note", () => {
  const { log, position, checkpoints, flush } = aNode();
  const done: string[] = [];
  checkpoints.begin(1, () => done.push("first"));
  checkpoints.begin(2, () => done.push("behind a snapshot"));
  checkpoints.begin(3, () => done.push("the stop"), true);
  flush();
  // A snapshot has replaced the state, and has not reached the log: nobody knows the term of its entry there.
  position.index = 40;
  log.settle();
  assert.deepEqual(done, ["first", "behind a snapshot", "the stop"]);
});

test("a checkpoint is due after a time or a size of log, and when it would free space on a short disk", () => {
  for (const [nowMs, bytes, applied, canFreeSpace, expected] of [
    [109, 49, 2, false, 0],
    [110, 0, 2, false, 1],
    [10, 50, 2, false, 1],
    [110, 50, 1, false, 0],
    [1009, 0, 1, true, 0],
    [1010, 0, 1, true, 1],
  ] as const) {
    const { checkpoints, recorded } = overLog({ bytesAfter: () => bytes, canFreeSpace }, applied);
    for (let tick = 0; tick < 2; tick++) checkpoints.tick(nowMs);
    assert.deepEqual(recorded, Array(expected).fill({ index: applied, isClean: false }));
  }
});

test("a checkpoint from before the state was replaced completes without being recorded", (t) => {
  for (const [replacedAt, expected] of [
    [5, 1],
    [6, 0],
  ] as const) {
    const { checkpoints, recorded } = overLog({}, 5);
    checkpoints.replaced(replacedAt);
    const done = t.mock.fn();
    checkpoints.begin(20, done);
    assert.deepEqual([recorded.length, done.mock.callCount()], [expected, 1]);
  }
});

/** The last checkpoint was of entry 1, at 10 ms. */
function overLog(changes: Partial<LogCheckpoints>, applied: number) {
  const recorded: { index: number; isClean: boolean }[] = [];
  const log: LogCheckpoints = {
    last: 1,
    canFreeSpace: false,
    position: () => ({ index: applied, term: 1, membership: EMPTY_MEMBERSHIP }),
    bytesAfter: () => 0,
    record: ({ index }, isClean, done) => {
      recorded.push({ index, isClean });
      done();
    },
    settle: (done) => done(),
    ...changes,
  };
  const limits = { checkpointMs: 100, checkpointBytes: 50 };
  const checkpoints = new Checkpoints(
    { log, port: { flush: (done) => done() }, limits, applied: () => applied },
    10,
  );
  return { checkpoints, recorded };
}
