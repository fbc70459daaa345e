// The targets of the bulk operations, relative to the fastest server that is not Coffer.
import { basename } from "node:path";
import { atMost, type Gate, type Row } from "../report/report.ts";

export const OWN = "this checkout";

const OF_FASTEST_PEER = { save: 1, restore: 0.5, replace: 0.5, leases: 0.5, tokens: 0.5 };
const OF_CALM_READS = 3;

export function rowName(operation: string, server: string): string {
  return `${operation}: ${server}`;
}

/** Omits targets whose rows were not measured. */
export function bulkGates(rows: readonly Row[], others: readonly string[]): Gate[] {
  const figuresOf = (operation: string, server: string) =>
    rows.find(({ name }) => name === rowName(operation, server))?.figures;
  const peers = others.filter((program) => basename(program) !== "coffer");
  return Object.entries(OF_FASTEST_PEER).flatMap(([operation, limit]) => {
    const { seconds, readP99Ms = 0, calmReadP99Ms } = figuresOf(operation, OWN) ?? {};
    const theirs = peers.flatMap((peer) => figuresOf(operation, peer)?.seconds ?? []);
    const gates: Gate[] = [];
    if (seconds !== undefined && theirs.length > 0)
      gates.push(atMost(`${operation}: time, of the fastest peer's`, seconds / Math.min(...theirs), limit));
    if (calmReadP99Ms !== undefined)
      gates.push(atMost(`${operation}: p99 of reads, of calm`, readP99Ms / calmReadP99Ms, OF_CALM_READS));
    return gates;
  });
}
