// Samples a node's resources on Linux, and decides whether they keep growing under a constant load.
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { median } from "#test/median.ts";
import { rssAnonMiB } from "../../../bench/process/usage.ts";

/** Allows for garbage collection, connections in flight, and one log segment with a LevelDB compaction. */
const ALLOWED_GROWTH = { memoryMiB: 48, descriptors: 24, diskMiB: 96 };

type Resource = keyof typeof ALLOWED_GROWTH;
export type Sample = Readonly<Record<Resource, number>>;

export interface Trend<Name = Resource> {
  readonly resource: Name;
  readonly before: number;
  readonly after: number;
  readonly leaks: boolean;
}

export function sampleOf({ pid, dataDirectory }: { pid: number; dataDirectory: string }): Sample {
  const bytes = readdirSync(dataDirectory, { recursive: true, encoding: "utf8" })
    .map((name) => statSync(join(dataDirectory, name), { throwIfNoEntry: false })?.size ?? 0)
    .reduce((sum, size) => sum + size, 0);
  return {
    memoryMiB: rssAnonMiB(pid),
    descriptors: readdirSync(`/proc/${pid}/fd`).length,
    diskMiB: bytes / 2 ** 20,
  };
}

export function trendsOf(samples: readonly Sample[]): Trend[] {
  return growthOf(samples, ALLOWED_GROWTH);
}

/** Compares the medians of the last two thirds. In the first third, caches and the retained log fill up. */
export function growthOf<Name extends string>(
  samples: readonly Record<Name, number>[],
  allowed: Record<Name, number>,
): Trend<Name>[] {
  const third = Math.floor(samples.length / 3);
  if (third === 0) throw new RangeError("a trend needs at least three samples");
  return (Object.keys(allowed) as Name[]).map((resource) => {
    const values = samples.map((sample) => sample[resource]);
    const before = Math.round(median(values.slice(third, -third)));
    const after = Math.round(median(values.slice(-third)));
    return { resource, before, after, leaks: after - before > allowed[resource] };
  });
}
