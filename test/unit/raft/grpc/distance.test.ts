// Which peers are far.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Distance } from "#raft/grpc/peer-link.ts";

function after(...roundTripsMs: number[]): boolean {
  const distance = new Distance();
  for (const ms of roundTripsMs) distance.responded(ms);
  return distance.isFar;
}

const TEN_SLOW = [81, 80, 95, 82, 80, 80, 81, 80, 84, 80];

test("a peer is far when none of ten pings was fast", () => {
  assert.equal(after(...TEN_SLOW), true);
  assert.equal(after(...TEN_SLOW.slice(1)), false);
});

test("a near peer stays near, however slow its machine has become", () => {
  assert.equal(after(45, 0.4, ...TEN_SLOW), false);
});
