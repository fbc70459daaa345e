// What `verify` says about the members' clocks.
import type { Check } from "#lib/base/check.ts";
import { SKEW_MS } from "#storage/shared/log-time.ts";
import type { NodeReport } from "./verification-record.ts";

const LARGE_OFFSET_MS = 60_000;

export function ofClocks(
  reports: readonly (readonly [node: string, report: NodeReport])[],
): readonly Check[] {
  const sorted = reports.map(([, { clockMs }]) => clockMs).sort((a, b) => a - b);
  const lower = sorted[Math.floor((sorted.length - 1) / 2)] ?? 0;
  const upper = sorted[Math.floor(sorted.length / 2)] ?? 0;
  // Between two middle clocks, cluster time decides.
  const middle = Math.min(Math.max(-offsetOf(reports.map(([, report]) => report)), lower), upper);
  return reports.flatMap(([name, { clockMs }]): Check[] => {
    const aheadMs = clockMs - middle;
    if (Math.abs(aheadMs) < SKEW_MS) return [];
    const message = `its clock is ${differenceText(aheadMs)} the others`;
    return [{ name, status: "warn", message, advice: "Run an NTP client on it, such as chrony." }];
  });
}

export function ofClockOffset(reports: readonly NodeReport[]): readonly Check[] {
  const offsetMs = offsetOf(reports);
  if (Math.abs(offsetMs) < LARGE_OFFSET_MS) return [];
  const message = `log time is ${differenceText(offsetMs)} the clocks, because they were once wrong`;
  const advice =
    offsetMs > 0
      ? "TTLs allow for it. Check that the clocks are right now."
      : "It is catching up. Until then, a restore in a new cluster shortens TTLs by that much.";
  return [{ name: "clocks", status: "warn", message, advice }];
}

function offsetOf(reports: readonly NodeReport[]): number {
  return reports.find(({ clockOffsetMs }) => clockOffsetMs)?.clockOffsetMs ?? 0;
}

function differenceText(aheadMs: number): string {
  return `${(Math.abs(aheadMs) / 1000).toFixed(1)} s ${aheadMs > 0 ? "ahead of" : "behind"}`;
}
