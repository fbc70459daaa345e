import assert from "node:assert/strict";
import { once } from "node:events";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { locks, Worker } from "node:worker_threads";
import { holdLock, inTurn, isLockHeld } from "#storage/disk/in-turn.ts";

const WAITING = `
const { parentPort, workerData } = require("node:worker_threads");
import(workerData).then(({ inTurn }) => {
  process.once("beforeExit", () => parentPort.postMessage("exiting"));
  inTurn("idle thread", async () => {});
  // This timer fires only if something else keeps the thread alive.
  setTimeout(() => parentPort.postMessage("waiting"), 100).unref();
});`;

test("a thread with no other work stays alive while it waits for its turn", async () => {
  await inTurn("idle thread", async () => {
    const workerData = import.meta.resolve("#storage/disk/in-turn.ts");
    const worker = new Worker(WAITING, { eval: true, workerData });
    const [state] = await once(worker, "message");
    await worker.terminate();
    assert.equal(state, "waiting");
  });
});

test("work that throws synchronously releases its turn", async () => {
  await assert.rejects(inTurn("throwing", () => assert.fail("rejected")));
  assert.ok(await locks.request("throwing", { ifAvailable: true }, async (lock) => lock !== null));
});

test("turns do not overlap, even if Node grants their lock twice", async (t) => {
  t.mock.method(locks, "request", (_name: string, granted: () => Promise<void>) => granted());
  const steps: string[] = [];
  const work = async (): Promise<void> => {
    steps.push("begin");
    await setImmediate();
    steps.push("end");
  };
  await Promise.all([inTurn("twice", work), inTurn("twice", work)]);
  assert.deepEqual(steps, ["begin", "end", "begin", "end"]);
});

test("a lock is held until it is disposed", async () => {
  {
    using _lock = await holdLock("held");
    assert.equal(await isLockHeld("held"), true);
  }
  await setImmediate();
  assert.equal(await isLockHeld("held"), false);
});
