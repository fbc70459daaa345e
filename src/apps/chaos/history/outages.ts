// Finds the gaps in which no address acknowledged a write, and tells outages from ordinary latency.
import type { Call } from "./run-history.ts";

export interface Outage {
  /** When the last write before it was acknowledged. */
  readonly startMs: number;
  readonly lengthMs: number;
  /** False if writes had not resumed when the load stopped. */
  readonly hasEnded: boolean;
}

type Probe = Pick<Call, "atMs" | "tookMs" | "outcome" | "status">;

/** Fewer failures in a row are one unreachable node or ordinary latency. */
export function probesPerOutage(addresses: number): number {
  return Math.max(5, addresses + 1);
}

/**
 * A gap counts by the probes sent during it, not by its length, so a stall of this process is no outage.
 * @param probes writes sent at a fixed interval to each address in turn
 */
export function gapsOf(probes: readonly Probe[], addresses: number, endMs: number): Outage[] {
  const starts = probes.map(({ atMs }) => atMs).sort((a, b) => a - b);
  const acknowledged = probes
    .filter(({ outcome, status }) => outcome === "completed" && status === 200)
    .map(({ atMs, tookMs }) => atMs + tookMs)
    .sort((a, b) => a - b);
  const outages: Outage[] = [];
  let startMs = starts[0] ?? 0;
  let next = 0;
  for (const [index, untilMs] of [...acknowledged, endMs].entries()) {
    const first = next;
    while ((starts[next] ?? untilMs) < untilMs) next++;
    if (next - first >= probesPerOutage(addresses))
      outages.push({ startMs, lengthMs: untilMs - startMs, hasEnded: index < acknowledged.length });
    startMs = untilMs;
  }
  return outages;
}

/** A shorter gap is latency, unless the leader changed. */
const MIN_OUTAGE_MS = 500;
/** Leaders are polled, so a change is seen shortly after writes resume. */
const LEADER_DELAY_MS = 500;

export function outagesAmong(
  gaps: readonly Outage[],
  leaderChangesMs: readonly number[],
  maxOutageMs = MIN_OUTAGE_MS,
): Outage[] {
  const failovers = leaderChangesMs.map((atMs) => {
    const near = gaps.filter(
      ({ startMs, lengthMs }) => startMs <= atMs && atMs <= startMs + lengthMs + LEADER_DELAY_MS,
    );
    return near.sort((a, b) => b.lengthMs - a.lengthMs)[0];
  });
  const minMs = Math.min(MIN_OUTAGE_MS, maxOutageMs);
  return gaps.filter((gap) => gap.lengthMs >= minMs || !gap.hasEnded || failovers.includes(gap));
}
