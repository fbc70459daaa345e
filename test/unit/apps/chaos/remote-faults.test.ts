import assert from "node:assert/strict";
import { test } from "node:test";
import type { DriverContext } from "#apps/chaos/faults/fault-driver.ts";
import { commandFault, remoteDriver, stepDown } from "#apps/chaos/faults/remote-faults.ts";
import { type Result, resultOf } from "#apps/chaos/requester.ts";

const DURATION_MS = 4;

/** Repeats a fault after which the next health check takes `checkMs` and returns `status`. @returns the faults */
async function repeatFault(
  status: number,
  checkMs: number,
  intervalMs = 0,
  outcome = "completed",
): Promise<number> {
  const history = { nowMs: 0, calls: [] as object[] };
  let faults = 0;
  const send = async (): Promise<{ status: number }> => {
    history.nowMs += faults * checkMs;
    return { status: faults === 0 ? 200 : status };
  };
  const requester = { endpoints: [{ name: "node1" }], send };
  const context = { history, requester, interrupted: new AbortController().signal };
  const fault = async (): Promise<void> => {
    faults++;
    history.calls.push({ endpoint: "node1", outcome });
  };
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

test("a cluster whose standbys pass their health checks but fail requests has not recovered", async () => {
  await assert.rejects(repeatFault(200, 60_000, 0, "unknown"), /the cluster did not recover/);
});

const error = (status: number): Result => resultOf(status, '{"errors":["reason"]}', true);

/** A cluster that gives `responses` in order. Each look at its clock takes `tickMs`. */
function clusterWith(responses: Result[], { changesLeader = false, tickMs = 0 } = {}) {
  const leaders = [{ atMs: 0, leader: "node1" }];
  const faults: string[] = [];
  let nowMs = 0;
  const send = async (): Promise<Result | undefined> => {
    if (changesLeader) leaders.push({ atMs: nowMs, leader: "node2" });
    return responses.shift() ?? assert.fail("one request too many");
  };
  const history = {
    get nowMs(): number {
      nowMs += tickMs;
      return nowMs;
    },
  };
  const begin = (_name: string, description: string): void => void faults.push(description);
  const context = {
    requester: { send, isCoffer: true },
    history,
    leaders,
    begin,
    interrupted: new AbortController().signal,
  };
  return { context: context as unknown as DriverContext, faults };
}

test("a step-down with an unknown outcome is not repeated, and succeeds if the leader changes", async () => {
  await assert.doesNotReject(stepDown(clusterWith([error(409)], { changesLeader: true }).context));
});

test("a step-down with an unknown outcome fails if the leader does not change", async () => {
  await assert.rejects(stepDown(clusterWith([error(409)], { tickMs: 60_000 }).context), /step-down: 409/);
});

test("a denied step-down fails even if the leader changes", async () => {
  await assert.rejects(
    stepDown(clusterWith([error(403)], { changesLeader: true }).context),
    /step-down: 403/,
  );
});

test("a step-down that was not executed is retried", async () => {
  const responses = [error(503), resultOf(204, "", true)];
  await stepDown(clusterWith(responses).context);
  assert.deepEqual(responses, []);
});

test("a failed request for the leader's name is retried", async () => {
  const leader = resultOf(200, '{"leader_address":"https://node2:8200"}', true);
  const { context, faults } = clusterWith([resultOf(502, "", true), leader]);
  await commandFault(["true", "{leader}"])(context);
  assert.deepEqual(faults, ["true node2"]);
});
