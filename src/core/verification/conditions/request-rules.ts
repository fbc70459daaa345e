// Judges a node by the responses that its clients get, whatever their cause. Pure.
import { type Finding, finding, type NamedObject } from "./condition.ts";

/** Requests that are judged together. */
export interface RequestGroup {
  /** Its path from the root namespace. */
  readonly mount: string;
  /** The declared path. Where it names an external system's role, the actual one. */
  readonly subject: string;
  readonly object?: NamedObject | undefined;
}

/** The responses of one thread during a moment. */
export interface Tally extends RequestGroup {
  readonly requests: number;
  readonly failures: number;
  /** Of the last failure; 0: none. */
  readonly status: number;
  /** Monotonic time of the last response. */
  readonly atMs: number;
}

export interface FailingRequests {
  readonly groups: readonly Tally[];
  /** Set if most of all requests fail. */
  readonly ofNode: Tally | undefined;
}

/** Long enough for a login per minute to reach `MIN_FAILURES`. */
export const HISTORY_MS = 300_000;
/** A busy path is judged by this long, or by as much more as holds `SAMPLE` requests. */
const BUSY_MS = 10_000;
const SAMPLE = 20;
/** More than one command with its retries. */
const MIN_FAILURES = 5;
/** The condition ends this long after the last failure. */
const QUIET_MS = 60_000;
const MAX_GROUPS = 1000;
const MAX_NAMED_MOUNTS = 3;
const TOO_MANY_REQUESTS = 429;

export function isFailureStatus(status: number): boolean {
  return status >= 500 || status === TOO_MANY_REQUESTS;
}

/** For all threads of a node. It keeps a group only while that has a recent failure. */
export class ResponseHistory {
  /** The least recently used first. */
  readonly #groups = new Map<string, readonly Tally[]>();
  #all: readonly Tally[] = [];

  add(tallies: readonly Tally[]): void {
    for (const tally of tallies) {
      const key = `${tally.mount} ${tally.subject}`;
      const kept = recent([...(this.#groups.get(key) ?? []), tally]);
      this.#groups.delete(key);
      if (kept.some(({ failures }) => failures > 0)) this.#groups.set(key, kept);
    }
    for (const key of this.#groups.keys().take(Math.max(0, this.#groups.size - MAX_GROUPS)))
      this.#groups.delete(key);
    if (tallies.length > 0) this.#all = recent([...this.#all, tallies.reduce(sum)]);
  }

  /** @param sinceMs earlier responses do not count */
  failing(nowMs: number, sinceMs: number): FailingRequests {
    const judge = (tallies: readonly Tally[]): Tally[] => {
      const counted = tallies.filter(({ atMs }) => atMs > sinceMs && nowMs - atMs < HISTORY_MS);
      if (!counted.some(({ failures, atMs }) => failures > 0 && nowMs - atMs < QUIET_MS)) return [];
      const total = counted.reduce(sum);
      return total.failures >= MIN_FAILURES && 2 * total.failures > total.requests ? [total] : [];
    };
    return { groups: [...this.#groups.values()].flatMap(judge), ofNode: judge(this.#all)[0] };
  }
}

function sum(a: Tally, b: Tally): Tally {
  const counts = { requests: a.requests + b.requests, failures: a.failures + b.failures };
  return { ...b, ...counts, status: b.status || a.status, atMs: Math.max(a.atMs, b.atMs) };
}

function recent(tallies: readonly Tally[]): readonly Tally[] {
  const nowMs = tallies.at(-1)?.atMs ?? 0;
  let newer = 0;
  const first = tallies.findLastIndex(({ atMs, requests }) => {
    const isOld = nowMs - atMs > (newer >= SAMPLE ? BUSY_MS : HISTORY_MS);
    newer += requests;
    return isOld;
  });
  return tallies.slice(first + 1);
}

/**
 * One finding for each mount, or one for the node if no few mounts explain its failures.
 * @param overloadAgeMs since the last rejection because of overload, which is a condition of its own
 */
export function ofFailingRequests({ groups, ofNode }: FailingRequests, overloadAgeMs = Infinity): Finding[] {
  const isUnexplained = ({ status }: Tally): boolean =>
    status !== TOO_MANY_REQUESTS || overloadAgeMs > QUIET_MS;
  const byMount = Map.groupBy(groups.filter(isUnexplained), ({ mount }) => mount);
  const describe = ({ status }: Tally, what: string) =>
    ({
      severity: status === TOO_MANY_REQUESTS ? "warn" : "fail",
      cause: `most recent requests ${what} have ended with status ${status}`,
    }) as const;
  const worstOf = (all: readonly Tally[]): Tally => all.reduce((a, b) => (b.status > a.status ? b : a));
  if (ofNode && isUnexplained(ofNode) && (byMount.size === 0 || byMount.size > MAX_NAMED_MOUNTS))
    return [finding("requests-failing", describe(worstOf([ofNode, ...groups]), "through the node"))];
  return Array.from(byMount, ([mount, all]) => {
    const worst = worstOf(all);
    // A quota rejects a request before its token is checked, so its actual path is any client's text.
    if (worst.status === TOO_MANY_REQUESTS && worst.object)
      return finding("requests-failing", { ...describe(worst, "to a path of this mount"), mount });
    const what = all.length > 1 ? `to this path and ${all.length - 1} more` : "to this path";
    return finding("requests-failing", {
      ...describe(worst, what),
      mount,
      subject: worst.subject,
      object: worst.object,
    });
  });
}
