// Reads the nodes' figures from `sys/metrics`, and calculates the rates of the last minutes.
import { type JsonObject, numberOf, objectOf } from "../../api/json.ts";

export interface Figures {
  readonly atMs: number;
  /** Requests that this node served itself since its start. */
  readonly requests: number;
  readonly requestMs: number;
  /** Requests that this node forwarded to the leader since its start. */
  readonly forwarded: number;
  readonly freeBytes: number;
  readonly storedBytes: number;
}

/** @param nodes by node ID; one that is sealed or did not respond has no figures */
export function readFigures(nodes: JsonObject, atMs: number): ReadonlyMap<string, Figures> {
  const figures = new Map<string, Figures>();
  for (const [id, value] of Object.entries(nodes)) {
    const node = objectOf(value);
    if (node.requests === undefined) continue;
    figures.set(id, {
      atMs,
      requests: numberOf(node.requests),
      requestMs: numberOf(node.request_ms),
      forwarded: numberOf(node.forwarded),
      freeBytes: numberOf(node.free_bytes),
      storedBytes: numberOf(node.stored_bytes),
    });
  }
  return figures;
}

export interface Pace {
  readonly requestsPerSecond: number;
  readonly forwardsPerSecond: number;
  /** Mean; `undefined` without requests. */
  readonly latencyMs: number | undefined;
}

/** @returns `undefined` after a restart of the node, which resets the counters */
export function ratesBetween(before: Figures, after: Figures): Pace | undefined {
  const requests = after.requests - before.requests;
  const forwarded = after.forwarded - before.forwarded;
  const seconds = (after.atMs - before.atMs) / 1000;
  if (requests < 0 || forwarded < 0 || seconds <= 0) return undefined;
  return {
    requestsPerSecond: requests / seconds,
    forwardsPerSecond: forwarded / seconds,
    latencyMs: requests > 0 ? (after.requestMs - before.requestMs) / requests : undefined,
  };
}

export interface NodeFigures {
  /** `undefined`: the node did not respond. */
  readonly latest: Figures | undefined;
  /** The last successful reading, from which the next rates are computed. */
  readonly known: Figures | undefined;
  /** One value for each time; `undefined` if the node did not respond or had just started. */
  readonly paces: readonly (Pace | undefined)[];
}

export interface History {
  /** Times of the readings, in seconds since 1970. */
  readonly times: readonly number[];
  readonly nodes: ReadonlyMap<string, NodeFigures>;
  /** IDs of sealed nodes, which return no metrics. */
  readonly sealed: readonly string[];
  /** Whether the session is denied access to metrics. */
  readonly isRejected: boolean;
}

/** Five minutes. */
const MAX_SAMPLES = 150;
/** Longer than the time between two readings. After a longer one the chart has a gap. */
const MAX_PAUSE_MS = 15_000;

/** Adds one reading of all nodes. */
export function withReading(
  { times, nodes }: Pick<History, "times" | "nodes">,
  figures: ReadonlyMap<string, Figures>,
  nowMs: number,
): Pick<History, "times" | "nodes"> {
  const next = new Map<string, NodeFigures>();
  for (const id of new Set([...nodes.keys(), ...figures.keys()])) {
    const { known, paces } = nodes.get(id) ?? { known: undefined, paces: times.map(() => undefined) };
    const latest = figures.get(id);
    const isNext = latest && known && latest.atMs - known.atMs <= MAX_PAUSE_MS;
    const pace = isNext ? ratesBetween(known, latest) : undefined;
    next.set(id, { latest, known: latest ?? known, paces: [...paces, pace].slice(-MAX_SAMPLES) });
  }
  return { times: [...times, nowMs / 1000].slice(-MAX_SAMPLES), nodes: next };
}
