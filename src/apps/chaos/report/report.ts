// The result of a run. `-format=json` prints it as it is, and the text and HTML reports derive from it.
import type { LeaderChange } from "../cluster-watch.ts";
import type { FaultRecord } from "../faults/fault-driver.ts";
import type { CheckResult } from "../history/findings.ts";
import { gapsOf, type Outage, outagesAmong, probesPerOutage } from "../history/outages.ts";
import { type Call, seconds } from "../history/run-history.ts";
import { isUnsent, tunnelAmong } from "../history/tunnel.ts";
import { probeIntervalMs } from "../load/workload.ts";
import { type Outcome, summaryOf } from "../requester.ts";
import type { Observations } from "../run-chaos.ts";
import { counted, FAULT_DELAY_MS, warningsOf } from "./warnings.ts";

export interface SkippedFault {
  readonly name: string;
  readonly reason: string;
}

export interface RunFacts {
  readonly product: string;
  readonly addresses: readonly string[];
  readonly startedAt: string;
  readonly rate: number;
  readonly seed: number;
  readonly maxOutageMs: number | undefined;
  /** In a local cluster, nothing but a defect explains an unexpected response. */
  readonly isLocal: boolean;
  readonly skippedFaults: readonly SkippedFault[];
}

interface FailedRequests {
  readonly outcome: Outcome;
  readonly response: string;
  readonly count: number;
}

export interface Report extends RunFacts {
  readonly verdict: "passed" | "failed" | "inconclusive";
  /** The verdict in sentences. */
  readonly summary: readonly string[];
  /** Server errors and leader changes that no fault explains. They are also in the summary. */
  readonly warnings: readonly string[];
  readonly durationMs: number;
  readonly checks: readonly CheckResult[];
  readonly outages: readonly (Outage & { readonly fault: string })[];
  /** The longest time without an acknowledged write, also if it is no outage; 0 below the resolution. */
  readonly longestGapMs: number;
  /** Shorter gaps go unnoticed. */
  readonly outageResolutionMs: number;
  /** Those that served none of the final reads. */
  readonly unavailableAddresses: readonly string[];
  readonly faults: readonly FaultRecord[];
  readonly leaders: readonly LeaderChange[];
  readonly requests: Readonly<Record<Outcome, number>>;
  /** The most frequent ones. */
  readonly failedRequests: readonly FailedRequests[];
}

export const OUTCOME_MEANINGS: Readonly<Record<Outcome, string>> = {
  completed: "got a definite result",
  "not executed": "rejected and safe to retry; normal during a fault",
  unknown: "may or may not have been executed; normal during a fault",
  unexpected: "a response that a correct cluster does not give",
};

const MAX_FAILURE_KINDS = 12;
const MAX_PROBLEMS = 10;

export function outageResolutionMs(rate: number, addresses: number): number {
  return Math.ceil(probesPerOutage(addresses) * probeIntervalMs(rate));
}

export function buildReport(facts: RunFacts, observed: Observations): Report {
  const { calls, faults, leaders, endMs, findings } = observed;
  const isCutOff = wasCutOff(facts, observed);
  const gaps = gapsOf(observed.probes, facts.addresses.length, endMs).filter(
    ({ hasEnded }) => hasEnded || !isCutOff,
  );
  const changesMs = leaders.slice(1).map(({ atMs }) => atMs);
  const outages = outagesAmong(gaps, changesMs, facts.maxOutageMs).map((outage) => ({
    ...outage,
    fault: causeOf(outage, faults),
  }));
  const count = (outcome: Outcome): number => calls.filter((call) => call.outcome === outcome).length;
  const details = {
    ...facts,
    warnings: warningsOf(observed, facts.isLocal),
    durationMs: endMs,
    checks: findings.results,
    outages,
    longestGapMs: gaps.reduce((max, { lengthMs }) => Math.max(max, lengthMs), 0),
    outageResolutionMs: outageResolutionMs(facts.rate, facts.addresses.length),
    unavailableAddresses: unavailableAmong(calls.filter(({ atMs }) => atMs >= endMs)),
    faults,
    leaders,
    requests: {
      completed: count("completed"),
      "not executed": count("not executed"),
      unknown: count("unknown"),
      unexpected: count("unexpected"),
    },
    failedRequests: failedRequestsOf(calls),
  };
  return { ...judge(details, observed), ...details };
}

/** The verdict for a heading. Warnings do not change the exit code. */
export function headlineOf({ verdict, warnings }: Report): string {
  return verdict === "passed" && warnings.length > 0 ? "passed with warnings" : verdict;
}

function wasCutOff({ addresses }: RunFacts, { leaders, probes }: Observations): boolean {
  return tunnelAmong(addresses, leaders) !== undefined && isUnsent(probes.at(-1));
}

function tunnelCaveats({ addresses }: RunFacts, { leaders, probes }: Observations): string[] {
  const tunnel = tunnelAmong(addresses, leaders);
  if (tunnel === undefined || !probes.some(isUnsent)) return [];
  return [
    `${tunnel} refused connections. If it is a tunnel, such as kubectl port-forward, the cluster may have stayed available: use a Service or load balancer address instead.`,
  ];
}

type Details = Omit<Report, "verdict" | "summary">;

function judge(details: Details, observed: Observations): Pick<Report, "verdict" | "summary"> {
  const { checks, outages, maxOutageMs, requests } = details;
  const longestMs = outages.reduce((max, { lengthMs }) => Math.max(max, lengthMs), 0);
  const failures = [
    ...checks.flatMap(({ status, description }) =>
      status === "failed" ? [`Violated: ${description}.`] : [],
    ),
    ...observed.problems.slice(0, MAX_PROBLEMS).map(sentence),
  ];
  if (maxOutageMs !== undefined && longestMs > maxOutageMs)
    failures.push(`An outage exceeded the limit of ${seconds(maxOutageMs)}.`);
  const doubts = observed.findings.errors.slice(0, MAX_PROBLEMS).map(sentence);
  if (observed.wasInterrupted) doubts.push("The run was interrupted.");
  if (!observed.probes.some(({ outcome }) => outcome === "completed"))
    doubts.push("No write was acknowledged.");
  else if (outages.some(({ hasEnded }) => !hasEnded))
    doubts.push("Writes had not resumed when the load stopped.");
  const notes = tunnelCaveats(details, observed);
  if (wasCutOff(details, observed)) doubts.push("The only address was lost, so availability is unknown.");
  else notes.unshift(outageSentence(details, longestMs), ...caveatsOf(details));
  notes.unshift(...details.warnings);
  if (details.isLocal && requests.unexpected > 0)
    failures.push(`${counted(requests.unexpected, "response")} unexpected.`);
  if (failures.length > 0) return { verdict: "failed", summary: [...failures, ...doubts, ...notes] };
  if (doubts.length > 0) return { verdict: "inconclusive", summary: [...doubts, ...notes] };
  return {
    verdict: "passed",
    summary: ["No acknowledged write was lost, and no check found a violation.", ...notes],
  };
}

function unavailableAmong(calls: readonly Call[]): string[] {
  return [...Map.groupBy(calls, ({ endpoint }) => endpoint)].flatMap(([name, sent]) =>
    sent.some(({ outcome }) => outcome === "completed") ? [] : [name],
  );
}

/** What the run did not test. The operator may have intended it, so the verdict stands. */
function caveatsOf({ unavailableAddresses, faults, leaders }: Details): string[] {
  return [
    ...unavailableAddresses.map((name) => `${name} was unavailable at the end, so it was not verified.`),
    ...(faults.length > 0 && leaders.length === 1 ? ["No leader change was observed."] : []),
  ];
}

function outageSentence(details: Details, longestMs: number): string {
  const { outages, longestGapMs } = details;
  const boundMs = Math.max(longestGapMs, details.outageResolutionMs);
  if (outages.length === 0) return `There was no outage: writes paused for at most ${seconds(boundMs)}.`;
  if (outages.length === 1) return `Writes stopped once, for ${seconds(longestMs)}.`;
  return `Writes stopped ${outages.length} times, for at most ${seconds(longestMs)}.`;
}

function sentence(text: string): string {
  return `${text.replace(/^(the|could|no) /, (word) => word.charAt(0).toUpperCase() + word.slice(1))}.`;
}

function causeOf({ startMs, lengthMs }: Outage, faults: readonly FaultRecord[]): string {
  const started = faults.filter((fault) => fault.startMs < startMs + lengthMs);
  const active = started.filter(({ endMs }) => endMs >= startMs);
  const recent = started.slice(-1).filter(({ endMs }) => endMs + FAULT_DELAY_MS >= startMs);
  const names = (active.length > 0 ? active : recent).map(({ name }) => name);
  return [...new Set(names)].join(", ");
}

function failedRequestsOf(calls: readonly Call[]): FailedRequests[] {
  const failed = calls.filter(({ outcome }) => outcome !== "completed");
  const groups = Map.groupBy(failed, (call) => `${call.outcome} ${summaryOf(call)}`);
  const kinds = [...groups.values()].map((group) => {
    const first = group[0] as Call;
    const name = first.outcome === "unexpected" ? `${first.name}: ` : "";
    return { outcome: first.outcome, response: name + summaryOf(first), count: group.length };
  });
  const rank = ({ outcome }: FailedRequests): number => Number(outcome === "unexpected");
  return kinds.sort((a, b) => rank(b) - rank(a) || b.count - a.count).slice(0, MAX_FAILURE_KINDS);
}
