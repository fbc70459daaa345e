import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { Ticker } from "#apps/server/consensus/ticker.ts";
import { NODE_STATUS_BYTES, NodeStatus } from "#storage/shared/node-status.ts";

/** A started ticker on simulated time. `ticks` has the time and the sleep of each tick. */
function aTicker(t: TestContext, onTick = () => {}) {
  t.mock.timers.enable({ apis: ["setTimeout", "setImmediate"] });
  let nowMs = 0;
  t.mock.method(performance, "now", () => nowMs);
  const status = new NodeStatus(new SharedArrayBuffer(NODE_STATUS_BYTES));
  const node = { nextTickMs: 100, ticks: [] as number[][], status };
  const ticker = new Ticker({
    status,
    nextTickMs: () => node.nextTickMs,
    tick(sleptMs) {
      node.ticks.push([nowMs, sleptMs]);
      onTick();
    },
  });
  t.after(() => ticker.close());
  ticker.start();
  /** The thread runs nothing meanwhile. */
  const stall = (ms: number) => {
    nowMs += ms;
    t.mock.timers.tick(ms);
    t.mock.timers.tick(0);
  };
  const pass = (ms: number) => {
    for (let left = ms; left > 0; left--) stall(1);
  };
  return { ticker, node, pass, stall };
}

test("ticks just after each deadline, never before it", (t) => {
  const { node, pass } = aTicker(t);
  pass(250);
  assert.deepEqual(node.ticks, [
    [101, 100],
    [202, 100],
  ]);
});

for (const [name, nextTickMs, tick] of [
  ["an earlier deadline", 60, [61, 60]],
  ["a later deadline", 150, [151, 150]],
  ["a deadline that has passed", 10, [50, 10]],
] as const) {
  test(`${name} counts from the last tick`, (t) => {
    const { ticker, node, pass, stall } = aTicker(t);
    pass(50);
    node.nextTickMs = nextTickMs;
    ticker.schedule();
    stall(0);
    pass(110);
    assert.deepEqual(node.ticks[0], tick);
  });
}

test("a stall causes one tick, and does not count as sleep", (t) => {
  const { node, stall } = aTicker(t);
  stall(5000);
  assert.deepEqual(node.ticks, [[5000, 100]]);
});

test("keeps ticking after a tick has thrown", (t) => {
  const { node, pass } = aTicker(t, () => assert.fail("damage"));
  // The mock would repeat a callback that throws.
  const schedule = setImmediate;
  t.mock.method(globalThis, "setImmediate", (run: () => void) =>
    schedule(() => assert.throws(run, /damage/)),
  );
  pass(250);
  assert.equal(node.ticks.length, 2);
});

test("a closed ticker neither ticks nor schedules", (t) => {
  const { ticker, node, pass } = aTicker(t);
  ticker.close();
  node.nextTickMs = 10;
  ticker.schedule();
  pass(200);
  assert.deepEqual(node.ticks, []);
});

test("an unseal ticks before the deadline", async (t) => {
  const status = new NodeStatus(new SharedArrayBuffer(NODE_STATUS_BYTES));
  const ticked = Promise.withResolvers<number>();
  const ticker = new Ticker({ status, nextTickMs: () => 3_600_000, tick: ticked.resolve });
  t.after(() => ticker.close());
  ticker.start();
  status.set("unsealed", 1);
  assert.ok((await ticked.promise) < 3_600_000);
});
