// Faults of an existing cluster: none, a step-down, or the operator's command.
import { shellWord } from "#lib/base/shell-word.ts";
import { ChaosError } from "../chaos-error.ts";
import { leaderAddress, unhealthyEndpoint } from "../cluster-watch.ts";
import { pause } from "../pause.ts";
import { failure, RECOVERY_MS, TIMEOUT_MS } from "../requester.ts";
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
const HEALTH_CHECK_MS = 500;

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

/** @returns an address that is still unhealthy */
async function waitUntilHealthy(context: DriverContext, deadlineMs: number): Promise<string | undefined> {
  const { requester, history, interrupted } = context;
  for (;;) {
    const unhealthy = await unhealthyEndpoint(requester);
    if (unhealthy === undefined || interrupted.aborted || history.nowMs >= deadlineMs) return unhealthy;
    await pause(HEALTH_CHECK_MS, interrupted);
  }
}

export async function stepDown({ requester, begin }: DriverContext): Promise<void> {
  using _fault = begin("step-down", "step-down of the leader");
  const request = { method: "POST", path: "sys/step-down", namespace: "" };
  // Sent once, and as a POST, which proxies do not resend: a repetition could depose the next leader too.
  const result = await requester.send(0, request);
  if (result.status !== 204 && result.status !== 200) throw failure(request, result);
}

export function commandFault(words: readonly string[]): RemoteFault {
  return async ({ requester, begin, interrupted }) => {
    const leader = needsLeader(words) ? await leaderAddress(requester, 0, TIMEOUT_MS) : undefined;
    if (leader === "") throw new ChaosError("the cluster reports no leader for the fault command");
    const command = withLeader(words, leader ?? "");
    using _fault = begin("command", command.map(shellWord).join(" "));
    await runFaultCommand(command, interrupted);
  };
}
