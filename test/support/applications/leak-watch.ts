// Samples agents during a long run, and reports what keeps growing. The soak test checks nodes.
import { appendFileSync, globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { median } from "#test/median.ts";
import { processUse } from "#test/soak/resource-use.ts";
import type { Judge } from "./judge.ts";

/** Between the last two thirds of a run. In the first third, caches fill up. */
const ALLOWED_GROWTH = { liveHeapKiB: 3072, memoryMiB: 48, descriptors: 12, diskMiB: 20, series: 160 };

type Sample = Record<keyof typeof ALLOWED_GROWTH, number>;

export interface Watched {
  readonly name: string;
  readonly pid: number;
  readonly dataDirectory: string;
  readonly metricsUrl: string;
}

export class LeakWatch {
  readonly #folder: string;
  readonly #samples = new Map<string, Sample[]>();

  /** @param folder gets `samples.jsonl` */
  constructor(folder: string) {
    this.#folder = folder;
  }

  /** For each watched process. */
  get env(): Record<string, string> {
    const probe = join(import.meta.dirname, "live-heap.ts");
    return { COFFER_TEST_HEAPS: this.#folder, NODE_OPTIONS: `--expose-gc --import=${probe}` };
  }

  async sample(processes: readonly Watched[], token: string): Promise<void> {
    for (const watched of processes) {
      const { name, pid, metricsUrl } = watched;
      const response = await fetch(`${metricsUrl}?format=prometheus`, {
        headers: { "X-Vault-Token": token },
      });
      if (!response.ok) throw new Error(`the metrics of ${name} returned ${response.status}`);
      const series = (await response.text()).match(/^\w/gm)?.length ?? 0;
      const heaps = globSync(join(this.#folder, `${pid}-*.heap`)).map((file) =>
        Number(readFileSync(file, "utf8")),
      );
      if (heaps.length === 0) throw new Error(`${name} has not reported its heap`);
      const sample = { ...processUse(watched), series, liveHeapKiB: heaps.reduce((a, b) => a + b) / 1024 };
      this.#samples.set(name, [...(this.#samples.get(name) ?? []), sample]);
      appendFileSync(join(this.#folder, "samples.jsonl"), `${JSON.stringify({ name, ...sample })}\n`);
    }
  }

  /** @returns a summary of each process */
  conclude(judge: Judge): string[] {
    return [...this.#samples].map(([name, samples]) => {
      const trends = growthOf(samples);
      for (const { resource, leaks } of trends)
        if (leaks) judge.report(`${name} ${resource}`, "it keeps growing");
      return `${name}: ${trends.map(({ resource, before, after }) => `${resource} ${before} to ${after}`).join(", ")}`;
    });
  }
}

/** Compares the medians of the last two thirds. */
function growthOf(samples: readonly Sample[]) {
  const third = Math.floor(samples.length / 3);
  if (third === 0) throw new RangeError("a trend needs at least three samples");
  return (Object.keys(ALLOWED_GROWTH) as (keyof Sample)[]).map((resource) => {
    const values = samples.map((sample) => sample[resource]);
    const before = Math.round(median(values.slice(third, -third)));
    const after = Math.round(median(values.slice(-third)));
    return { resource, before, after, leaks: after - before > ALLOWED_GROWTH[resource] };
  });
}
