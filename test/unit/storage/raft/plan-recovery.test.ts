// Where a node goes on after a start, and what it refuses to go on with.
import assert from "node:assert/strict";
import { test } from "node:test";
import { EMPTY_MEMBERSHIP } from "#raft/core/confchange/membership.ts";
import { type Found, planRecovery, workToContinueFrom } from "#storage/raft/recovery/plan-recovery.ts";
import { encodeNodeMark } from "#storage/raft/recovery/recovery-marks.ts";
import { LogBehindStateError, StateDamageError } from "#storage/storage-errors.ts";

const membership = { ...EMPTY_MEMBERSHIP, voters: [1, 2, 3] };
const markAt = (index: number, isClean = false) => ({
  index,
  term: 2,
  data: encodeNodeMark({ membership, isClean }),
});

/** A log of entries 6 to 20 of term 2, its checkpoint at 10. */
function found(changes: { applied?: { index: number; term: number }; isClean?: boolean } = {}): Found {
  const { applied = { index: 14, term: 2 }, isClean = false } = changes;
  return {
    log: {
      hardState: { term: 3, vote: 1, commit: 12 },
      lastIndex: 20,
      mark: markAt(10, isClean),
      term: (index) => (index >= 5 && index <= 20 ? 2 : undefined),
    },
    applied,
    stateMark: undefined,
  };
}

test("after a crash the state is replayed from the checkpoint, and looked through", () => {
  assert.deepEqual(planRecovery(found()), { kind: "go-on", replayFrom: 10, membership, isVerified: false });
});

test("after a clean stop nothing is replayed", () => {
  const plan = planRecovery(found({ applied: { index: 10, term: 2 }, isClean: true }));
  assert.deepEqual(plan, { kind: "go-on", replayFrom: 10, membership, isVerified: true });
});

test("a state that is behind its checkpoint, ahead of its log, or of another log is refused", () => {
  const rejected: [{ index: number; term: number }, RegExp][] = [
    [{ index: 9, term: 2 }, /durable up to 10/],
    [{ index: 21, term: 2 }, /the log ends at 20/],
    [{ index: 14, term: 1 }, /entry 14 of term 1 is another one in the log/],
  ];
  for (const [applied, message] of rejected) {
    assert.throws(
      () => planRecovery(found({ applied })),
      (error) => error instanceof StateDamageError && message.test(error.message),
    );
  }
});

test("a snapshot that was installed into the state and not into the log is finished", () => {
  const { log } = found();
  const plan = planRecovery({ log, applied: { index: 40, term: 4 }, stateMark: { ...markAt(40), term: 4 } });
  assert.equal(plan.kind, "finish-install");
  if (plan.kind !== "finish-install") return;
  assert.equal(plan.work.install?.index, 40);
  assert.deepEqual(plan.work.hardState, { term: 4, vote: 0, commit: 40 }, "no vote in the later term");
});

test("a log without a mark stops the node", () => {
  const log = { ...found().log, mark: undefined };
  assert.throws(
    () => planRecovery({ log, applied: { index: 14, term: 2 }, stateMark: undefined }),
    /contains no members/,
  );
});

test("where nothing is, nothing goes on", () => {
  const { log } = found();
  const empty = { ...log, lastIndex: 0, mark: undefined };
  assert.deepEqual(planRecovery({ log: empty, applied: { index: 0, term: 0 }, stateMark: undefined }), {
    kind: "empty",
  });
});

function planAfterRepair(applied: { index: number; term: number }) {
  const { log } = found();
  const { snapshot: mark = log.mark } = workToContinueFrom(log, { ...applied, membership });
  return planRecovery({ log: { ...log, mark }, applied, stateMark: { ...markAt(0), ...applied } });
}

test("a repair keeps the log if the peer's state is within it", () => {
  for (const index of [5, 10, 15, 20]) {
    const plan = { kind: "go-on", replayFrom: Math.min(index, 10), membership, isVerified: false };
    assert.deepEqual(planAfterRepair({ index, term: 2 }), plan);
  }
});

test("a repair that loses power before the switch still replays what the old state had not flushed", () => {
  const before = found();
  const { snapshot: mark = before.log.mark } = workToContinueFrom(before.log, {
    ...before.applied,
    membership,
  });
  assert.partialDeepStrictEqual(planRecovery({ ...before, log: { ...before.log, mark } }), {
    replayFrom: 10,
  });
});

test("a state from an earlier repair keeps the log after another has moved the checkpoint back", () => {
  for (const index of [14, 16]) {
    const plan = planRecovery({ ...found({ applied: { index, term: 2 } }), stateMark: markAt(14) });
    assert.deepEqual(plan, { kind: "go-on", replayFrom: 10, membership, isVerified: false });
  }
});

test("a repair keeps the term and the vote if the peer's state replaces the log", () => {
  for (const index of [15, 25]) {
    const plan = planAfterRepair({ index, term: 3 });
    assert.deepEqual(plan.kind === "finish-install" && plan.work.hardState, {
      term: 3,
      vote: 1,
      commit: index,
    });
  }
});

test("a log that is behind its state is told apart from a damaged state", () => {
  assert.throws(() => planRecovery(found({ applied: { index: 21, term: 2 } })), LogBehindStateError);
});

test("a clean mark does not vouch for a state that has changed since", () => {
  assert.deepEqual(planRecovery(found({ isClean: true })), {
    kind: "go-on",
    replayFrom: 10,
    membership,
    isVerified: false,
  });
});

test("a lost log is not mistaken for an interrupted snapshot installation", () => {
  const log = { ...found().log, lastIndex: 0, mark: undefined };
  assert.throws(() => planRecovery({ ...found(), log, stateMark: markAt(10) }), LogBehindStateError);
});

test("the snapshot from which the state began may have been compacted out of the log", () => {
  assert.equal(planRecovery({ ...found(), stateMark: markAt(3) }).kind, "go-on");
});
