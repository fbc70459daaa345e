// Samples a process's resources on Linux, and decides whether they grow with the number of requests.
import { globSync, readdirSync, readFileSync, renameSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { until } from "#test/until.ts";
import { rssAnonMiB } from "../../../bench/process/usage.ts";

const MIB = 2 ** 20;

/** Half of the smallest leak that the test must find. */
const BYTES_PER_REQUEST = 10;
/**
 * Growth up to these amounts is no leak, however few the requests. They allow for the allocator's free lists,
 * connections in flight, a leader's series, and one log segment with a LevelDB compaction.
 */
const NOISE = { heapMiB: 2, codeMiB: 2, nativeMiB: 8, descriptors: 24, series: 160, diskMiB: 96 };
const MEMORY: readonly Resource[] = ["heapMiB", "codeMiB", "nativeMiB"];
/**
 * With fewer samples in a half, its lowest memory is less certain: without a leak, three samples differ by up
 * to 2.6 MiB of heap and 13 MiB of native memory. A node's first term as the leader compiles 3 MiB of code.
 */
const ENOUGH_SAMPLES = 25;

type Resource = keyof typeof NOISE;
/** `requests`: those that the node has received from clients. */
export type Sample = Readonly<Record<Resource | "requests", number>>;

/** From heap-probe.ts. Sizes are in bytes. */
export interface ThreadHeap {
  question: string;
  requests: number;
  /** Live objects and buffers. */
  data: number;
  code: number;
  /** The heap's pages, including their free parts. */
  resident: number;
}

export interface Trend {
  readonly resource: Resource;
  readonly before: number;
  readonly after: number;
  readonly allowed: number;
  /** Of memory. */
  readonly bytesPerRequest?: number;
  readonly leaks: boolean;
}

interface Process {
  readonly pid: number;
  readonly dataDirectory: string;
}

export function processUse({ pid, dataDirectory }: Process) {
  const bytes = readdirSync(dataDirectory, { recursive: true, encoding: "utf8" })
    .map((name) => statSync(join(dataDirectory, name), { throwIfNoEntry: false })?.size ?? 0)
    .reduce((sum, size) => sum + size, 0);
  const descriptors = readdirSync(`/proc/${pid}/fd`).length;
  return { memoryMiB: rssAnonMiB(pid), descriptors, diskMiB: bytes / MIB };
}

export class HeapProbes {
  readonly #folder: string;
  #question = 0;

  constructor(folder: string) {
    this.#folder = folder;
    this.ask();
  }

  env(plantsLeak: boolean): Record<string, string> {
    return {
      NODE_OPTIONS: `--expose-gc --import=${join(import.meta.dirname, "heap-probe.ts")}`,
      COFFER_TEST_HEAPS: this.#folder,
      COFFER_TEST_PLANTS_LEAK: String(plantsLeak),
    };
  }

  /** Makes every thread of every node report again. */
  ask(): void {
    const file = join(this.#folder, "question");
    writeFileSync(`${file}.new`, String(++this.#question));
    renameSync(`${file}.new`, file);
  }

  /** Waits for the node's reports since `ask`. */
  async sampleOf(node: Process): Promise<Omit<Sample, "series">> {
    const heaps = await until("the heaps of all threads", () => {
      const all = globSync(join(this.#folder, `${node.pid}-*.json`)).map(
        (file) => JSON.parse(readFileSync(file, "utf8")) as ThreadHeap,
      );
      return all.length > 0 && all.every(({ question }) => question === String(this.#question))
        ? all
        : undefined;
    });
    const sum = (of: Exclude<keyof ThreadHeap, "question">): number =>
      heaps.reduce((total, heap) => total + heap[of], 0);
    const { memoryMiB, ...others } = processUse(node);
    const nativeMiB = memoryMiB - sum("resident") / MIB;
    return {
      requests: sum("requests"),
      heapMiB: sum("data") / MIB,
      codeMiB: sum("code") / MIB,
      nativeMiB,
      ...others,
    };
  }
}

/**
 * Compares the lowest values of the two halves. Buffers, memtables and batches of token uses fill and empty
 * again, but only a leak raises the lowest value.
 */
export function trendsOf(samples: readonly Sample[]): Trend[] {
  const half = samples.length >> 1;
  if (half === 0) throw new RangeError("a trend needs at least two samples");
  const lowestOf = (of: keyof Sample): [number, number] => {
    const values = samples.map((sample) => sample[of]);
    return [Math.min(...values.slice(0, half)), Math.min(...values.slice(half))];
  };
  const [first, middle] = lowestOf("requests");
  const requests = middle - first;
  if (requests === 0) throw new RangeError("the node has counted no request");
  const uncertainty = Math.max(1, Math.sqrt(ENOUGH_SAMPLES / half));
  return (Object.keys(NOISE) as Resource[]).map((resource) => {
    const [before, after] = lowestOf(resource);
    const isMemory = MEMORY.includes(resource);
    const allowed = isMemory
      ? Math.max(NOISE[resource] * uncertainty, (BYTES_PER_REQUEST * requests) / MIB)
      : NOISE[resource];
    const rate = isMemory && { bytesPerRequest: ((after - before) * MIB) / requests };
    return { resource, before, after, allowed, ...rate, leaks: after - before > allowed };
  });
}
