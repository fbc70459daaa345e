import assert from "node:assert/strict";
import { test } from "node:test";
import { RequestCounters } from "#core/quotas/request-counters.ts";

const rate = { requests: 3, intervalMs: 1000, blockMs: 0 };
const blocking = { ...rate, blockMs: 10_000 };

function admitted(counters: RequestCounters, client: string, nowMs: number, { times = 1, of = rate }) {
  return Array.from({ length: times }, () => counters.count(client, of, nowMs).isAdmitted);
}

test("a client may ask as often as its rate says, on all threads together, and again in the next interval", () => {
  const memory = RequestCounters.memory();
  const [one, other] = [new RequestCounters(memory), new RequestCounters(memory)];
  assert.deepEqual(one.count("ann", rate, 500), { isAdmitted: true, remaining: 2, resetMs: 1000 });
  assert.deepEqual(admitted(other, "ann", 1000, { times: 3 }), [true, true, false]);
  assert.deepEqual(admitted(one, "bob", 1000, {}), [true]);
  assert.deepEqual(admitted(one, "ann", 1500, { times: 4 }), [true, true, true, false]);
});

test("after it has reached the limit a client stays blocked, and its tries make that no longer", () => {
  const counters = new RequestCounters(RequestCounters.memory());
  assert.deepEqual(admitted(counters, "ann", 0, { times: 4, of: blocking }), [true, true, true, false]);
  assert.deepEqual(admitted(counters, "ann", 5000, { times: 2, of: blocking }), [false, false]);
  assert.equal(counters.count("ann", blocking, 9000).resetMs, 1000);
  assert.deepEqual(admitted(counters, "ann", 10_000, { of: blocking }), [true]);
});

test("more addresses than there is room for are still served", () => {
  const counters = new RequestCounters(RequestCounters.memory());
  const rejected = Array.from({ length: 100_000 }, (_, at) => counters.count(`client ${at}`, rate, 0)).filter(
    ({ isAdmitted }) => !isAdmitted,
  );
  // Some share a cell, as few as the marks allow.
  assert.ok(rejected.length < 100, `${rejected.length} of 100000 were refused`);
});
