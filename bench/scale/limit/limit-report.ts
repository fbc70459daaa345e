// Runs the jobs that need the most memory or time on three audited nodes, and checks their targets.
import { atMost, type Gate, type Report } from "../../report/report.ts";
import { connectionCosts, idleConnections, stallReaders } from "./client-jobs.ts";
import { disableKv, listEntities, readOpenApi, revokeTokens } from "./data-jobs.ts";
import type { Figures, JobRun } from "./watch-job.ts";

export const LIMIT_BYTES = 2 ** 30;

export const LIMIT_JOBS = {
  entities: listEntities,
  openapi: readOpenApi,
  readers: stallReaders,
  connections: idleConnections,
  "connection-cost": connectionCosts,
  revoke: revokeTokens,
  disable: disableKv,
};

const TARGETS = { failedOthers: 0, nextReaderFailed: 0, elections: 0, blockedMs: 100, cpuRatio: 13 };

export function recordIn(report: Report): JobRun["record"] {
  return (name, measured, tenth) => {
    const figures = { ...measured, ...(tenth?.cpuS && { cpuRatio: (measured.cpuS ?? 0) / tenth.cpuS }) };
    console.error(
      name,
      JSON.stringify(figures, (_, value) => (typeof value === "number" ? +value.toFixed(1) : value)),
    );
    report.rows.push({ name, figures });
    report.gates.push(...gatesOf(name, figures));
  };
}

function gatesOf(name: string, figures: Figures): Gate[] {
  const { responseMiB } = figures;
  const targets = { ...TARGETS, ...(responseMiB !== undefined && { grownMiB: 3 * responseMiB + 40 }) };
  return Object.entries(targets).flatMap(([figure, limit]) =>
    figures[figure] === undefined ? [] : [atMost(`${name}: ${figure}`, figures[figure], limit)],
  );
}
