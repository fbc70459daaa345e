// Trouble that violates no check, but that an operator must see beside the verdict.
import type { LeaderChange } from "../cluster-watch.ts";
import type { FaultRecord } from "../faults/fault-driver.ts";
import { type Call, seconds } from "../history/run-history.ts";
import { DAMAGED, summaryOf } from "../requester.ts";
import type { Observations } from "../run-chaos.ts";

/** An outage can start this long after the fault command has returned, as after a graceful pod deletion. */
export const FAULT_DELAY_MS = 10_000;

/** @param isLocal a built-in fault may replace several leaders, and an unexpected response fails the run */
export function warningsOf({ calls, faults, leaders }: Observations, isLocal: boolean): string[] {
  const unexpected = isLocal
    ? []
    : calls.filter(({ outcome, reason }) => outcome === "unexpected" || reason === DAMAGED);
  const errors = calls.filter(
    (call) =>
      isServerError(call) && !faults.some((fault) => overlaps(fault, call.atMs, call.atMs + call.tookMs)),
  );
  const changes = unexplainedChanges(leaders.slice(1), faults, isLocal);
  const warnings: string[] = [];
  if (unexpected.length > 0)
    warnings.push(`${counted(unexpected.length, "response")} unexpected, ${commonestOf(unexpected)}.`);
  if (errors.length > 0)
    warnings.push(
      `${counted(errors.length, "server error")} not explained by a fault of this run, ${commonestOf(errors)}.`,
    );
  if (changes[0])
    warnings.push(
      `${counted(changes.length, "leader change")} not explained by a fault of this run, first at ${seconds(changes[0].atMs)}.`,
    );
  return warnings;
}

export function counted(count: number, noun: string): string {
  return count === 1 ? `1 ${noun} was` : `${count} ${noun}s were`;
}

function isServerError({ outcome, status }: Call): boolean {
  return (outcome === "not executed" || outcome === "unknown") && (status >= 500 || status === 409);
}

function overlaps({ startMs, endMs }: FaultRecord, fromMs: number, toMs = fromMs): boolean {
  return toMs >= startMs && fromMs <= endMs + FAULT_DELAY_MS;
}

/** A step-down or a fault command explains one change. */
function unexplainedChanges(
  changes: readonly LeaderChange[],
  faults: readonly FaultRecord[],
  isLocal: boolean,
): LeaderChange[] {
  const unused = new Set(faults);
  return changes.filter(({ atMs }) => {
    const cause = unused.values().find((fault) => overlaps(fault, atMs));
    if (cause && !isLocal) unused.delete(cause);
    return !cause;
  });
}

function commonestOf(calls: readonly Call[]): string {
  const kinds = [...Map.groupBy(calls, summaryOf)].sort(([, a], [, b]) => b.length - a.length);
  return `most often "${kinds[0]?.[0]}"`;
}
