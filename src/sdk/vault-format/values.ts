// Values in the JSON of Vault's records, as Go writes them.
import { parseDurationSeconds } from "#lib/base/duration.ts";
import { parseRfc3339 } from "#lib/base/rfc3339.ts";

/** Durations are numbers of nanoseconds, or strings in older or user-written records. */
export function secondsOf(duration: unknown): number {
  if (typeof duration === "number") return Math.round(duration / 1e9);
  const seconds = typeof duration === "string" && duration !== "" ? parseDurationSeconds(duration) : 0;
  return typeof seconds === "number" ? seconds : 0;
}

/** Milliseconds since the Unix epoch; 0: there is none, which Go writes as the year 1. */
export function timeMsOf(time: unknown): number {
  return typeof time === "string" ? Math.max(0, parseRfc3339(time) ?? 0) : 0;
}

/** Go writes an empty list as null. */
export function listOf(list: readonly string[] | null | undefined): readonly string[] {
  return list ?? [];
}
