// Faults of an existing cluster: none, a step-down, or the operator's command.
import { shellWord } from "#lib/base/shell-word.ts";
import { ChaosError } from "../chaos-error.ts";
import { leaderAddress, unhealthyEndpoint } from "../cluster-watch.ts";
import { pause } from "../pause.ts";
import { failure, RECOVERY_MS, type Result, TIMEOUT_MS } from "../requester.ts";
import { needsLeader, runFaultCommand, withLeader } from "./fault-command.ts";
import type { DriverContext, FaultDriver } from "./fault-driver.ts";

export type RemoteFault = (context: DriverContext) => Promise<void>;

export interface RemotePlan {
  readonly durationMs: number;
  readonly fault: RemoteFault | undefined;
  /** From the end of one fault to the next. Without it, the fault occurs once. */
  readonly intervalMs: number | undefined;
}

/** The load before the first fault, as a baseline, and after the last one, to see the recovery. */
const MAX_QUIET_MS = 5000;
const POLL_MS = 500;
/** Allows for several requests that time out. */
const MAX_POLL_MS = 3 * TIMEOUT_MS;

export function remoteDriver({ durationMs, fault, intervalMs }: RemotePlan): FaultDriver {
  return async (context) => {
    const { history, interrupted } = context;
    const quietMs = Math.min(MAX_QUIET_MS, durationMs / 4);
    const endMs = history.nowMs + durationMs;
    if (fault === undefined) return await pause(durationMs, interrupted);
    await pause(quietMs, interrupted);
    if (interrupted.aborted) return;
    const unhealthy = await waitUntilHealthy(context, endMs);
    if (interrupted.aborted) return;
    if (unhealthy !== undefined)
      throw new ChaosError(`no fault was injected, because ${unhealthy} is unhealthy`);
    do {
      await fault(context);
      if (intervalMs === undefined) break;
      const isLast = history.nowMs + intervalMs + quietMs > endMs;
      await pause(isLast ? Math.max(quietMs, endMs - history.nowMs) : intervalMs, interrupted);
      // A second fault before the first has healed could cost the quorum.
      await requireRecovery(context, endMs);
      if (isLast) return;
    } while (history.nowMs < endMs && !interrupted.aborted);
    await pause(Math.max(quietMs, endMs - history.nowMs), interrupted);
  };
}

/** A node gets time to recover even if the fault came just before the end. @throws ChaosError */
async function requireRecovery(context: DriverContext, endMs: number): Promise<void> {
  const { history, interrupted } = context;
  if (interrupted.aborted) return;
  const unhealthy = await waitUntilHealthy(context, Math.max(endMs, history.nowMs + RECOVERY_MS));
  if (unhealthy !== undefined && !interrupted.aborted)
    throw new ChaosError(`${unhealthy} did not recover from the fault`);
}

/** @returns what is still unhealthy */
async function waitUntilHealthy(context: DriverContext, deadlineMs: number): Promise<string | undefined> {
  const { requester, history, interrupted } = context;
  for (;;) {
    const unhealthy =
      (await unhealthyEndpoint(requester)) ?? (servingEndpoint(context) < 0 ? "the cluster" : undefined);
    if (unhealthy === undefined || interrupted.aborted || history.nowMs >= deadlineMs) return unhealthy;
    await pause(POLL_MS, interrupted);
  }
}

/**
 * A standby of Vault or OpenBao passes its health check even if it cannot forward requests to a leader.
 * @returns the index of an address whose latest request did not have an unknown outcome, or -1
 */
function servingEndpoint({ requester, history }: DriverContext): number {
  if (requester.isCoffer) return 0;
  return requester.endpoints.findIndex(
    ({ name }) => history.calls.findLast(({ endpoint }) => endpoint === name)?.outcome !== "unknown",
  );
}

/**
 * @param attempt gets each address in turn
 * @returns false if it did not succeed in time, or the run was interrupted
 */
async function poll(
  context: DriverContext,
  attempt: (index: number) => boolean | Promise<boolean>,
): Promise<boolean> {
  const { history, interrupted } = context;
  const deadlineMs = history.nowMs + MAX_POLL_MS;
  for (let index = Math.max(0, servingEndpoint(context)); !interrupted.aborted; index++) {
    if (await attempt(index)) return true;
    if (history.nowMs >= deadlineMs) break;
    await pause(POLL_MS, interrupted);
  }
  return false;
}

export async function stepDown(context: DriverContext): Promise<void> {
  const { requester, leaders, begin, interrupted } = context;
  using _fault = begin("step-down", "step-down of the leader");
  const request = { method: "POST", path: "sys/step-down", namespace: "" };
  // The first entry is the initial leader, not a change.
  const known = Math.max(1, leaders.length);
  let result: Result | undefined;
  // A second execution could depose the next leader too. Proxies do not resend a POST.
  await poll(context, async (index) => {
    result = await requester.send(index, request);
    return result.outcome !== "not executed";
  });
  if (result === undefined || result.status === 204 || result.status === 200) return;
  // A standby can lose the response, because the step-down itself replaces its leader.
  const hasSteppedDown = result.outcome === "unknown" && (await poll(context, () => leaders.length > known));
  if (!hasSteppedDown && !interrupted.aborted) throw failure(request, result);
}

export function commandFault(words: readonly string[]): RemoteFault {
  return async (context) => {
    const { requester, begin, interrupted } = context;
    let leader = "";
    const isReady = await poll(context, async (index) => {
      if (!needsLeader(words)) return true;
      leader = await leaderAddress(requester, index, TIMEOUT_MS);
      return leader !== "";
    });
    if (interrupted.aborted) return;
    if (!isReady) throw new ChaosError("no address reported a leader for the fault command");
    const command = withLeader(words, leader);
    using _fault = begin("command", command.map(shellWord).join(" "));
    await runFaultCommand(command, interrupted);
  };
}
