import type { Meter } from "#lib/metrics/meter.ts";

/** Both series start at zero, so that `increase` sees the first stale read. */
export function meterStaleReads(meter: Meter): (outcome: "served" | "rejected") => void {
  const counters = {
    served: meter.counter("coffer.stale_reads", { outcome: "served" }),
    rejected: meter.counter("coffer.stale_reads", { outcome: "rejected" }),
  };
  return (outcome) => counters[outcome].add();
}
