// Runs shell commands, each with a log, a time limit and a saved result.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { open } from "node:fs/promises";
import { join, resolve } from "node:path";
import { killGroup } from "#test/server/printing-process.ts";
import { until } from "#test/until.ts";
import { type Results, readResults } from "./results.ts";

/** How long a stage has to remove its servers and containers. */
const GRACE_MS = 30_000;

export interface Stage {
  readonly name: string;
  readonly command: string;
  /** What this machine lacks to run it. */
  readonly missing?: string | undefined;
}

export interface StageResult {
  readonly name: string;
  readonly outcome: "passed" | "failed" | "timed out" | "interrupted" | "skipped";
  readonly seconds: number;
  /** The log file, or the reason for a skip. */
  readonly detail: string;
  readonly skippedTests: Results["skipped"];
}

export interface RunOptions {
  readonly folder: string;
  /** Keeps the results of stages that have passed. */
  readonly resume: boolean;
  readonly limitMs: number;
  readonly interrupt?: AbortSignal;
}

export async function* runStages(stages: readonly Stage[], options: RunOptions): AsyncGenerator<StageResult> {
  mkdirSync(options.folder, { recursive: true });
  const file = join(options.folder, "results.json");
  const saved: Record<string, StageResult> = existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : {};
  if (!options.resume) for (const { name } of stages) delete saved[name];
  for (const stage of stages) {
    if (options.interrupt?.aborted) return;
    const earlier = saved[stage.name];
    const result = earlier?.outcome === "passed" ? earlier : await runStage(stage, options);
    saved[stage.name] = result;
    writeFileSync(file, JSON.stringify(saved));
    yield result;
  }
}

async function runStage({ name, command, missing }: Stage, options: RunOptions): Promise<StageResult> {
  if (missing) return { name, outcome: "skipped", seconds: 0, detail: missing, skippedTests: [] };
  const detail = join(options.folder, `${name}.log`);
  await using log = await open(detail, "w");
  const results = resolve(options.folder, `${name}.results`);
  rmSync(results, { force: true });
  // A missing test program fails its tests instead of skipping them.
  const env = { ...process.env, COFFER_CI: "1", COFFER_TEST_RESULTS: results };
  const startedAt = performance.now();
  // Its own process group, so that no server survives into the next stage.
  const child = spawn(command, { env, shell: true, detached: true, stdio: ["ignore", log.fd, log.fd] });
  const exited = once(child, "exit");
  const timeout = AbortSignal.timeout(options.limitMs);
  const stop = AbortSignal.any([timeout, ...(options.interrupt ? [options.interrupt] : [])]);
  await Promise.race([exited, once(stop, "abort")]);
  const skippedTests = readResults(results).skipped;
  const finished = child.exitCode === 0 ? "passed" : "failed";
  const outcome = timeout.aborted ? "timed out" : stop.aborted ? "interrupted" : finished;
  const seconds = Math.round((performance.now() - startedAt) / 1000);
  if (child.pid !== undefined) await stopGroup(child.pid);
  return { name, outcome, seconds, detail, skippedTests };
}

async function stopGroup(pid: number): Promise<void> {
  killGroup(pid, "SIGTERM");
  await until("the stage exits", () => !killGroup(pid, 0), GRACE_MS).catch(() => killGroup(pid, "SIGKILL"));
}
