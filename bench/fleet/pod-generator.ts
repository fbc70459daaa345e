// Builds pods.go, and runs its waves in other processes.
import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";

const run = promisify(execFile);
/** Keeps each process below the usual limit on open files. */
const CONNECTIONS_PER_PROCESS = 10_000;

export interface Wave {
  readonly addresses: readonly string[];
  readonly pods: number;
  readonly atOnce: number;
  /** For each process of the generator. 0: every pod opens its own. */
  readonly connections: number;
  readonly http2: boolean;
  readonly loginPath: string;
  readonly loginBodies: readonly string[];
  readonly secretPaths: readonly string[];
}

export interface WaveResult {
  /** Pods by `served`, or by their failed step and its status, such as `login 429`. Status 0: no response. */
  readonly outcomes: Readonly<Record<string, number>>;
  readonly retries: number;
  readonly rejectionMs: readonly number[];
  /** How long each failed pod tried, including its retries. */
  readonly failureMs: readonly number[];
  readonly seconds: number;
  readonly cpuMs: number;
}

export type PodGenerator = (wave: Wave) => Promise<WaveResult>;

/** @throws Error if Go is not installed */
export async function buildGenerator(folder: string): Promise<PodGenerator> {
  const program = join(folder, "pods");
  await run("go", ["build", "-o", program, join(import.meta.dirname, "pods.go")]).catch((cause: unknown) => {
    throw new Error("cannot build the pod generator, which needs Go 1.27 or later", { cause });
  });
  return async (wave) => {
    const length = Math.ceil(wave.atOnce / CONNECTIONS_PER_PROCESS);
    const firstOf = (part: number): number => Math.floor((wave.pods * part) / length);
    const parts = Array.from({ length }, async (_, part): Promise<WaveResult> => {
      const share = { pods: firstOf(part + 1) - firstOf(part), atOnce: Math.ceil(wave.atOnce / length) };
      const running = run(program);
      running.child.stdin?.end(JSON.stringify({ ...wave, ...share, first: firstOf(part) }));
      return JSON.parse((await running).stdout);
    });
    return (await Promise.all(parts)).reduce(joined);
  };
}

function joined(a: WaveResult, b: WaveResult): WaveResult {
  const outcomes = { ...a.outcomes };
  for (const [name, pods] of Object.entries(b.outcomes)) outcomes[name] = (outcomes[name] ?? 0) + pods;
  return {
    outcomes,
    retries: a.retries + b.retries,
    rejectionMs: [...a.rejectionMs, ...b.rejectionMs],
    failureMs: [...a.failureMs, ...b.failureMs],
    seconds: Math.max(a.seconds, b.seconds),
    cpuMs: a.cpuMs + b.cpuMs,
  };
}
