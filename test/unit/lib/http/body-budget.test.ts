import assert from "node:assert/strict";
import { test } from "node:test";
import { BodyBudget } from "#lib/http/body-budget.ts";

const MIB = 1024 * 1024;
const isThere = () => false;

/** As two threads have it. */
function shared(waitMs = 60_000): readonly [BodyBudget, BodyBudget] {
  const options = { memory: BodyBudget.memory(), bytes: 10 * MIB, waitMs };
  return [new BodyBudget(options), new BodyBudget(options)];
}

/** Whether the promise is settled after what is due now. */
async function isSettled(promise: unknown): Promise<boolean> {
  const waits = Symbol();
  const turn = new Promise((resolve) => setImmediate(resolve, waits));
  return (await Promise.race([promise, turn])) !== waits;
}

test("who finds the budget used up waits for his turn, whichever thread gives something back", async () => {
  const [here, there] = shared();
  const first = await here.take(8 * MIB, isThere);
  const second = there.take(8 * MIB, isThere);
  const third = there.take(2 * MIB, isThere);
  assert.equal(await isSettled(second), false);
  assert.equal(await isSettled(third), false, "it is smaller, and came later");
  first();
  first();
  (await second)();
  (await third)();
  assert.ok(here.takeNow(10 * MIB), "all was given back, and nothing twice");
});

test("a body that is larger than the budget has it alone", async () => {
  const [here] = shared();
  const release = await here.take(100 * MIB, isThere);
  assert.equal(here.takeNow(1), undefined);
  release();
  assert.ok(here.takeNow(1));
});

test("who waits too long is told the limit", async () => {
  const [here] = shared(20);
  await here.take(10 * MIB, isThere);
  await assert.rejects(async () => here.take(1, isThere), {
    code: "too_many_requests",
    message: /the limit of 10 MiB for concurrent large requests is reached/,
  });
});

test("a client that has left passes its turn on", async () => {
  const [here] = shared();
  let isGone = false;
  const release = await here.take(10 * MIB, isThere);
  const left = Promise.resolve(here.take(10 * MIB, () => isGone)).catch((error) => error.code);
  const next = here.take(10 * MIB, isThere);
  isGone = true;
  release();
  assert.equal(await left, "too_many_requests");
  (await next)();
});
