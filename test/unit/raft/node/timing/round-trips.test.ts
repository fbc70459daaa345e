// Answers to heartbeats show how slow the network is.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ElectionTiming } from "#raft/node/timing/election-timing.ts";
import { RoundTrips } from "#raft/node/timing/round-trips.ts";

const PEER = 2;
const HEARTBEAT_MS = 50;

test("each answer is measured while they come before the next heartbeat", () => {
  const trips = new RoundTrips();
  trips.leaves(1, 0);
  trips.leaves(2, 50);
  assert.deepEqual([trips.responded(PEER, 1, 3), trips.responded(PEER, 2, 54)], [3, 4]);
  assert.equal(trips.responded(3, 2, 60), 10, "each peer has its own");
});

test("a round that begins again, or began too long ago, is measured from its first heartbeat or not at all", () => {
  const trips = new RoundTrips();
  trips.leaves(1, 0);
  trips.leaves(1, 50);
  assert.equal(trips.responded(PEER, 1, 60), 60);
  for (let round = 2; round < 100; round++) trips.leaves(round, 100);
  assert.equal(trips.responded(PEER, 2, 110), undefined);
});

test("an outage does not make the next one last longer: all answers that waited for its end are one", () => {
  const trips = new RoundTrips();
  const timing = new ElectionTiming({ floorMs: 500, ceilingMs: 10_000 });
  const responded = (round: number, nowMs: number): void => {
    const tookMs = trips.responded(PEER, round, nowMs);
    if (tookMs !== undefined) timing.measuredRoundTrip(tookMs, nowMs);
  };
  let nowMs = 0;
  let round = 0;
  const beat = (): number => {
    nowMs += HEARTBEAT_MS;
    trips.leaves(++round, nowMs);
    return round;
  };
  while (nowMs < 10_000) responded(beat(), nowMs + 1);
  const waiting = Array.from({ length: 60 }, beat);
  for (const late of waiting) responded(late, nowMs + 1);
  while (nowMs < 20_000) responded(beat(), nowMs + 1);
  assert.equal(timing.requiredMs(nowMs), 500);
});

test("a network that is slow all the time is noticed", () => {
  const trips = new RoundTrips();
  const measured: number[] = [];
  for (let round = 1; round <= 40; round++) {
    trips.leaves(round, round * HEARTBEAT_MS);
    const tookMs = trips.responded(PEER, round - 8, round * HEARTBEAT_MS);
    if (tookMs !== undefined) measured.push(tookMs);
  }
  assert.deepEqual(measured, [400, 400, 400, 400]);
});
