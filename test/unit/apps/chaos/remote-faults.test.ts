import assert from "node:assert/strict";
import { test } from "node:test";
import type { DriverContext } from "#apps/chaos/faults/fault-driver.ts";
import { remoteDriver } from "#apps/chaos/faults/remote-faults.ts";

const DURATION_MS = 4;

/** Repeats a fault after which the next health check takes `checkMs` and returns `status`. @returns the faults */
async function repeatFault(status: number, checkMs: number, intervalMs = 0): Promise<number> {
  const history = { nowMs: 0 };
  let faults = 0;
  const send = async (): Promise<{ status: number }> => {
    history.nowMs += faults * checkMs;
    return { status: faults === 0 ? 200 : status };
  };
  const requester = { endpoints: [{ name: "node1" }], send };
  const context = { history, requester, interrupted: new AbortController().signal };
  const fault = async (): Promise<void> => void faults++;
  await remoteDriver({ durationMs: DURATION_MS, intervalMs, fault })(context as unknown as DriverContext);
  return faults;
}

test("a node that does not recover from a repeated fault is an error", async () => {
  await assert.rejects(repeatFault(503, 60_000), /node1 did not recover/);
});

test("a node that does not recover from the last fault is an error", async () => {
  await assert.rejects(repeatFault(503, 60_000, DURATION_MS), /node1 did not recover/);
});

test("a node that recovers after the run's end gets no further fault", async () => {
  assert.equal(await repeatFault(200, DURATION_MS), 1);
});
