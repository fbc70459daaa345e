import assert from "node:assert/strict";
import { setMaxListeners } from "node:events";
import { type TestContext, test } from "node:test";
import { ConnectionSlots } from "#core/effects/connection-slots.ts";

/** Two threads of a node. */
function twoThreads(t: TestContext) {
  const memory = ConnectionSlots.memory();
  const { signal } = new AbortController();
  setMaxListeners(0, signal);
  // A wait on shared memory does not keep the process alive.
  const alive = setInterval(() => {}, 60_000);
  t.after(() => clearInterval(alive));
  return { one: new ConnectionSlots(memory), other: new ConnectionSlots(memory), signal };
}

test("a release wakes one waiter of a thread, however many there are", async (t) => {
  const { one, signal } = twoThreads(t);
  const waits = t.mock.method(Atomics, "waitAsync");
  const count = 500;
  let [running, most] = [0, 0];
  const call = async (): Promise<void> => {
    const release = await one.take("db", 4, signal);
    most = Math.max(most, ++running);
    await new Promise(setImmediate);
    running--;
    release?.();
  };
  await Promise.all(Array.from({ length: count }, call));
  assert.equal(most, 4);
  assert.ok(waits.mock.callCount() <= count, `${waits.mock.callCount()} waits`);
});

test("a thread with a backlog does not take back a slot that another thread waits for", async (t) => {
  const { one, other, signal } = twoThreads(t);
  const release = await one.take("db", 1, signal);
  const order: string[] = [];
  const call = async (slots: ConnectionSlots, name: string): Promise<void> => {
    const give = await slots.take("db", 1, signal);
    order.push(name);
    give?.();
  };
  const waiting = call(other, "other");
  release?.();
  await Promise.all([call(one, "one"), waiting]);
  assert.deepEqual(order, ["other", "one"]);
});

test("a waiter that gives up takes no slot, and holds up no other thread or wider limit", async (t) => {
  const { one, other, signal } = twoThreads(t);
  const release = await one.take("db", 1, signal);
  const leaving = new AbortController();
  const [left, next] = [one.take("db", 1, leaving.signal), other.take("db", 1, signal)];
  (await one.take("db", 2, signal))?.();
  leaving.abort();
  assert.equal(await left, undefined);
  release?.();
  assert.ok(await next);
});
