import assert from "node:assert/strict";
import { test } from "node:test";
import { RejectionDelay } from "#auth/userpass/rejection-delay.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";

const hashAt = (cost: string) => `$2b$${cost}$${"a".repeat(53)}`;
/** A mount that recorded an imported hash of this cost; 0: none. */
const mountWith = (highestCost: number) =>
  ({ read: () => (highestCost === 0 ? undefined : { highestCost }) }) as unknown as ReadStorageView;

test("a step is longer than the slowest hash of the mount takes, and never endless", () => {
  const steps = new RejectionDelay();
  assert.equal(steps.stepMs(mountWith(0)), 0);
  assert.equal(steps.stepMs(mountWith(4)), 250);
  assert.ok(Math.abs(steps.stepMs(mountWith(14)) - 2458) < 1);
  steps.measured(hashAt("14"), 3000);
  assert.equal(steps.stepMs(mountWith(14)), 4500);
  steps.measured(hashAt("14"), 60_000);
  assert.equal(steps.stepMs(mountWith(14)), 5000);
});

test("a hash that was imported before that was remembered counts from when it is met", () => {
  const steps = new RejectionDelay();
  steps.measured("$argon2id$v=19$", 80);
  assert.equal(steps.stepMs(mountWith(0)), 0);
  steps.measured(hashAt("12"), 400);
  assert.ok(steps.stepMs(mountWith(0)) > 400);
});
