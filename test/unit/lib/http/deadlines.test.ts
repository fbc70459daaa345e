import assert from "node:assert/strict";
import { test } from "node:test";
import { Deadlines } from "#lib/http/deadlines.ts";

test("only work that is still in progress times out", async (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const deadlines = new Deadlines(0);
  const late = t.mock.fn(() => new Error("late"));
  await deadlines.within(Promise.resolve(), late);
  await assert.rejects(deadlines.within(Promise.reject(new Error("failed")), late), /failed/);
  const hanging = deadlines.within(new Promise(() => {}), late);
  t.mock.timers.tick(1);
  await assert.rejects(hanging, /late/);
  assert.equal(late.mock.callCount(), 1);
});
