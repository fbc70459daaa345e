import assert from "node:assert/strict";
import { test } from "node:test";
import { ShortMemory } from "#apps/broker/cluster/short-memory.ts";

test("an answer counts for its time, and equal questions at once are one", async () => {
  let nowMs = 0;
  let questions = 0;
  const memory = new ShortMemory<number>(() => nowMs);
  const ask = () => memory.get("a", async () => ({ value: ++questions, ttlMs: 10 }));
  assert.deepEqual(await Promise.all([ask(), ask()]), [
    { value: 1, isRemembered: false },
    { value: 1, isRemembered: true },
  ]);
  nowMs = 9;
  assert.equal((await ask()).value, 1);
  nowMs = 10;
  assert.equal((await ask()).value, 2);
});

test("a failure is not remembered, and all who waited hear of it", async () => {
  const memory = new ShortMemory<string>();
  const failing = () => memory.get("a", () => Promise.reject(new Error("no")));
  const outcomes = await Promise.allSettled([failing(), failing()]);
  assert.deepEqual(
    outcomes.map(({ status }) => status),
    ["rejected", "rejected"],
  );
  assert.equal((await memory.get("a", async () => ({ value: "yes", ttlMs: 10 }))).value, "yes");
});
