// The -timeout of commands that poll the cluster until its work completes.
import { parseDurationMs } from "#lib/base/duration.ts";
import { durationFlag } from "#lib/base/flags/flag.ts";

const DEFAULT = "10m";

export const timeoutFlag = durationFlag(
  `How long to wait. The cluster continues afterward. The default is ${DEFAULT}.`,
);

/** @returns whether the time, counted from this call, has run out */
export function waitLimit(timeout: string | undefined): () => boolean {
  const untilMs = performance.now() + Number(parseDurationMs(timeout ?? DEFAULT));
  return () => !(performance.now() < untilMs);
}
