import assert from "node:assert/strict";
import { test } from "node:test";
import { LogClock } from "#storage/replicated/log-clock.ts";

/** Its state has log time 1000, and its wall clock shows 5000. */
function aClock() {
  const time = { monotonicMs: 70, publishedMs: 0 };
  const clock = new LogClock({ wallMs: () => 5000, monotonicMs: () => time.monotonicMs }, 1000, (ms) => {
    time.publishedMs = ms;
  });
  return { clock, time };
}

test("after a full stop, log time resumes at the voters' median wall clock, and never earlier than it was", () => {
  for (const [walls, isLogTimeWarm, expected] of [
    [[], false, 5000],
    [[9000], false, 5000],
    [[90_000, 7000], false, 7000],
    [[2000, 3000, 10], false, 3000],
    [[10, 20], false, 1000],
    [[9000, 9000], true, 1000],
  ] as const) {
    const { clock, time } = aClock();
    for (const [at, wallMs] of walls.entries())
      clock.heard(at + 2, { logTimeMs: 0, isLogTimeWarm, wallMs }, false);
    clock.lead([1, 2, 3]);
    assert.deepEqual([clock.nowMs(), time.publishedMs, clock.isWarm], [expected, expected, true], `${walls}`);
  }
});

test("any node advances a follower's log time, and only news from the leader slows it", () => {
  for (const [logTimeMs, isFromLeader, expected] of [
    [1200, false, 1200],
    [1050, false, 1100],
    [1050, true, 1050],
    [1000, true, 1100],
  ] as const) {
    const { clock, time } = aClock();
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
  clock.lead([1]);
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
