// The targets of the fleet benchmark.
import { atLeast, atMost, type Gate, type Row } from "../report/report.ts";

/** The timeouts are those of the Helm chart. */
const ALWAYS = { peakMiB: 512, probeMs: 3000, scrapeMs: 10_000, failedProbes: 0 };
const FLOOD = { ...ALWAYS, median429Ms: 1000, medianFailureMs: 10_000, elections: 0 };
const LIMITS: Readonly<Record<string, Row["figures"]>> = {
  // During the handover, each node can answer one probe with 474.
  "step-down": { ...ALWAYS, failedProbes: 3, failed: 0, elections: 1 },
  flood: FLOOD,
  ingress: FLOOD,
};
const SPEEDUPS: Row["figures"] = { cold: 1.2, warm: 2 };

export function limitGates(rows: readonly Row[]): Gate[] {
  return rows.flatMap(({ name, figures }) =>
    Object.entries(LIMITS[name] ?? { ...ALWAYS, failed: 0, elections: 0 }).map(([figure, limit]) =>
      atMost(`${name}: ${figure}`, figures[figure] ?? 0, limit),
    ),
  );
}

/** @param theirs the same waves, as `program` served them */
export function speedGates(ours: readonly Row[], theirs: readonly Row[], program: string): Gate[] {
  return ours.flatMap(({ name, figures }, at) => {
    const target = SPEEDUPS[name];
    const ratio = (figures.podsPerSecond ?? 0) / (theirs[at]?.figures.podsPerSecond ?? 0);
    return target === undefined
      ? []
      : [atLeast(`${name}: pods per second, beside ${program}`, ratio, target)];
  });
}
