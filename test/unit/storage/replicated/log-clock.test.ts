import assert from "node:assert/strict";
import { test } from "node:test";
import { EMPTY_MEMBERSHIP } from "#raft/core/confchange/membership.ts";
import { NO_OFFSET } from "#storage/replicated/clock-offset.ts";
import { type ClockMemory, LogClock } from "#storage/replicated/log-clock.ts";
import { NODE_STATUS_BYTES, NodeStatus } from "#storage/shared/node-status.ts";

const HOUR = 3_600_000;
const ALONE = { ...EMPTY_MEMBERSHIP, voters: [1] };
const TWO = { ...EMPTY_MEMBERSHIP, voters: [1, 2] };
const THREE = { ...EMPTY_MEMBERSHIP, voters: [1, 2, 3] };

/** Its state has log time 1000, and its wall clock shows 5000. */
function aClock(memory: Partial<ClockMemory> = {}) {
  const time = { monotonicMs: 70, wallMs: 5000 };
  const status = new NodeStatus(new SharedArrayBuffer(NODE_STATUS_BYTES));
  const clock = new LogClock({
    id: 1,
    status,
    clock: { wallMs: () => time.wallMs, monotonicMs: () => time.monotonicMs },
    memory: { saved: undefined, save: () => {}, ...memory },
  });
  clock.applied(1000);
  return { clock, time, status };
}

const cold = (wallMs: number) => ({ logTimeMs: 0, isLogTimeWarm: false, wallMs });
const warm = (logTimeMs: number, wallMs: number) => ({ logTimeMs, isLogTimeWarm: true, wallMs });

test("after a full stop, log time resumes at the voters' median wall clock, and never earlier than it was", () => {
  for (const [walls, expected] of [
    [[], 5000],
    [[6000], 5000],
    [[90_000, 7000], 7000],
    [[2000, 3000, 10], 3000],
    [[10, 20], 1000],
  ] as const) {
    const { clock } = aClock();
    for (const [at, wallMs] of walls.entries()) clock.heard(at + 2, cold(wallMs), false);
    clock.lead();
    assert.deepEqual([clock.open(THREE), clock.nowMs(), clock.isWarm], [true, expected, true], `${walls}`);
  }
});

test("between two clocks, a new leader waits for a third, then takes the earlier one and says so", () => {
  const { clock, time, status } = aClock();
  time.wallMs = 2 * HOUR;
  clock.lead();
  clock.heard(2, cold(HOUR), false);
  assert.equal(clock.open(THREE), false);
  time.monotonicMs += 5000;
  clock.heard(2, cold(HOUR), false);
  assert.deepEqual([clock.open(THREE), clock.nowMs(), status.get("clocksUndecided")], [true, HOUR, 1]);
});

for (const membership of [TWO, THREE])
  test(`a clock that is behind the saved time does not hide an outage of ${membership.voters.length} voters`, () => {
    const { clock, time } = aClock({ saved: { logTimeMs: HOUR, offset: NO_OFFSET } });
    clock.lead();
    time.monotonicMs += 5000;
    clock.heard(2, cold(3 * HOUR), false);
    clock.open(membership);
    assert.equal(clock.nowMs(), 3 * HOUR);
  });

test("delayed notes do not look like clocks that stepped back", () => {
  const { clock, time, status } = aClock();
  clock.lead();
  clock.open(THREE);
  time.monotonicMs += 60_000;
  time.wallMs += 60_000;
  for (const peer of [2, 3]) clock.heard(peer, warm(5000, 5000), false);
  clock.tick(THREE);
  assert.deepEqual([status.get("clockOffsetMs"), status.get("clocksUndecided")], [0, 0]);
});

test("the first upgraded leader keeps an earlier version's error as the offset, whatever it had saved", () => {
  for (const saved of [undefined, { logTimeMs: 1000, offset: NO_OFFSET }]) {
    const { clock, time, status } = aClock({ saved });
    time.wallMs = 3 * HOUR;
    clock.heard(2, warm(HOUR, 3 * HOUR), false);
    clock.lead();
    clock.open(THREE);
    assert.deepEqual([clock.nowMs(), status.get("clockOffsetMs")], [HOUR, -2 * HOUR]);
  }
});

test("an upgrade with a full stop counts the outage, but not the inherited error", () => {
  const { clock, time, status } = aClock({ inheritedErrorMs: -2 * HOUR });
  time.wallMs = 3 * HOUR;
  clock.lead();
  clock.open(ALONE);
  assert.deepEqual([clock.nowMs(), status.get("clockOffsetMs")], [HOUR, -2 * HOUR]);
});

test("log time makes up an inherited error by 1% of the time that passes, and no further", () => {
  const { clock, time, status } = aClock({ inheritedErrorMs: -HOUR });
  time.wallMs = 3 * HOUR;
  clock.lead();
  clock.open(ALONE);
  const offsets = [50 * HOUR, 500 * HOUR].map((ms) => {
    time.wallMs += ms;
    time.monotonicMs += ms;
    clock.tick(ALONE);
    return status.get("clockOffsetMs");
  });
  assert.deepEqual([...offsets, clock.nowMs()], [-HOUR / 2, 0, time.wallMs]);
});

test("a sole voter's clock decides only after the non-voters have been silent for ten minutes", () => {
  const { clock, time } = aClock();
  const promoted = { ...ALONE, learners: [2, 3] };
  clock.heard(2, { ...warm(5000, 5000), offset: NO_OFFSET }, true);
  time.wallMs = HOUR;
  clock.lead();
  clock.open(promoted);
  assert.equal(clock.nowMs(), 5000);
  time.monotonicMs += 600_000;
  clock.tick(promoted);
  assert.equal(clock.nowMs(), HOUR);
});

test("a replaced primary does not bring its time into the new epoch", () => {
  const { clock } = aClock({ saved: { logTimeMs: HOUR, offset: NO_OFFSET } });
  clock.forget();
  assert.deepEqual(clock.note(), { ...cold(5000), offset: undefined });
});

test("any node advances a follower's log time, and only news from the leader slows it", () => {
  for (const [logTimeMs, isFromLeader, expected] of [
    [1200, false, 1200],
    [1050, false, 1100],
    [1050, true, 1050],
    [1000, true, 1100],
  ] as const) {
    const { clock, time } = aClock({ saved: { logTimeMs: 1000, offset: NO_OFFSET } });
    time.monotonicMs += 100;
    clock.heard(2, { logTimeMs, isLogTimeWarm: true, wallMs: 0 }, isFromLeader);
    assert.deepEqual([clock.nowMs(), clock.note().logTimeMs], [expected, logTimeMs]);
  }
});

test("an applied entry never sets log time back", () => {
  const { clock } = aClock();
  for (const logTimeMs of [2000, 1500]) clock.applied(logTimeMs);
  assert.deepEqual([clock.nowMs(), clock.note().logTimeMs], [2000, 2000]);
});

test("a former leader reports the time at which it stopped leading", () => {
  const { clock, time } = aClock();
  clock.lead();
  clock.open(ALONE);
  time.monotonicMs += 100;
  clock.follow();
  time.monotonicMs += 100;
  assert.equal(clock.note().logTimeMs, 5100);
});

test("a leader that was down does not take back the time that a follower has counted", () => {
  const { clock, time } = aClock();
  clock.heard(2, { logTimeMs: 2000, isLogTimeWarm: true, wallMs: 0 }, true);
  time.monotonicMs += 1000;
  clock.follow();
  clock.heard(3, { logTimeMs: 2100, isLogTimeWarm: true, wallMs: 0 }, true);
  assert.deepEqual([clock.nowMs(), clock.note().logTimeMs], [3000, 3000]);
});

test("a follower adopts its leader's pace even if it already knew the leader's time", () => {
  const { clock, time } = aClock();
  clock.applied(2000);
  time.monotonicMs += 100;
  clock.heard(2, { logTimeMs: 2000, isLogTimeWarm: true, wallMs: 0 }, true);
  assert.equal(clock.nowMs(), 2000);
});

test("a note that waited while the follower was paused does not take back the pause", () => {
  const { clock, time } = aClock();
  clock.heard(2, { logTimeMs: 2000, isLogTimeWarm: true, wallMs: 0 }, true);
  time.monotonicMs += 60_000;
  clock.heard(2, { logTimeMs: 2100, isLogTimeWarm: true, wallMs: 0 }, true);
  assert.equal(clock.nowMs(), 62_000);
});

test("a node reports the time of an outage before its role changes", () => {
  const { clock, time } = aClock();
  clock.heard(2, { logTimeMs: 2000, isLogTimeWarm: true, wallMs: 0 }, true);
  time.monotonicMs += 60_000;
  assert.equal(clock.note().logTimeMs, 62_000);
});

const REWIND = { logTimeMs: HOUR, offset: { ...NO_OFFSET, rewoundMs: HOUR } };
const BEFORE_REWIND = { ...NO_OFFSET, ms: HOUR, rewoundMs: 0 };

test("a node that saved its time before a restore starts with the time of the restored state", () => {
  const { clock, status } = aClock({ saved: { logTimeMs: 2 * HOUR + 9, offset: BEFORE_REWIND } });
  clock.opened(REWIND);
  assert.deepEqual([clock.nowMs(), status.get("clockOffsetMs")], [HOUR + 9, 0]);
});

test("a node that has not applied a restore yet does not advance the time of those that have", () => {
  const { clock } = aClock();
  clock.opened(REWIND);
  clock.heard(2, { ...warm(2 * HOUR, HOUR), offset: BEFORE_REWIND }, true);
  clock.heard(3, { ...cold(HOUR), logTimeMs: 2 * HOUR }, false);
  assert.equal(clock.nowMs(), HOUR);
});

test("after a restore that set log time back, a node follows a leader of version 0.5", () => {
  const { clock } = aClock();
  clock.opened(REWIND);
  clock.heard(2, { ...warm(HOUR + 9, HOUR), offset: NO_OFFSET }, true);
  assert.deepEqual([clock.nowMs(), clock.isWarm], [HOUR + 9, true]);
});

test("the time after a restore is saved immediately", () => {
  const saved: (number | undefined)[] = [];
  const { clock } = aClock({ save: (time) => saved.push(time?.logTimeMs) });
  clock.opened(undefined);
  clock.heard(2, { ...warm(2 * HOUR, HOUR), offset: BEFORE_REWIND }, true);
  clock.opened(REWIND);
  assert.deepEqual(saved, [HOUR]);
});

test("a follower keeps the offset that was confirmed last", () => {
  const { clock } = aClock();
  for (const confirmedAtMs of [10, 30, 20])
    clock.heard(2, { ...warm(5000, 5000), offset: { ...NO_OFFSET, ms: confirmedAtMs, confirmedAtMs } }, true);
  assert.equal(clock.note().offset?.ms, 30);
});

test("wall clocks that were heard before the host was suspended do not look like a step back", () => {
  const { clock, time, status } = aClock();
  for (const peer of [2, 3, 4]) clock.heard(peer, { ...warm(5000, 5000), offset: NO_OFFSET }, false);
  time.wallMs = HOUR;
  clock.heard(5, { ...warm(HOUR, HOUR), offset: NO_OFFSET }, false);
  clock.lead();
  clock.open({ ...EMPTY_MEMBERSHIP, voters: [1, 2, 3, 4, 5] });
  assert.equal(status.get("clockOffsetMs"), 0);
});
