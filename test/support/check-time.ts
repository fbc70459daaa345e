// Judges how long something took. Limits hold for a machine that has nothing else to do: on a busy one, bare Node
// processes tell how much longer everything takes there, and the limits are stretched by that (and by nothing else).
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { median } from "./median.ts";

/** As many as a server has threads, started at once: what they take on two idle cores. */
const BARE_NODES = 5;
const BARE_NODES_MS = 110;

export interface MeasuredTime {
  what: string;
  tookMs: number;
  limitMs: number;
}

/** Says both, and fails beyond the limit. */
export async function checkTime(
  t: { diagnostic(text: string): void },
  { what, tookMs, limitMs }: MeasuredTime,
): Promise<void> {
  const bareMs = await medianOfBareNodes();
  const stretched = limitMs * Math.max(1, bareMs / BARE_NODES_MS);
  const said = `${what}: ${tookMs.toFixed(0)} ms; ${BARE_NODES} bare Nodes at once: ${bareMs.toFixed(0)} ms`;
  t.diagnostic(said);
  assert.ok(tookMs <= stretched, `${said}; the limit is ${stretched.toFixed(0)} ms`);
}

/** The CPU time that `work` takes in this thread: time in which other programs run does not count. */
export function processorMs(work: () => void): number {
  const before = process.threadCpuUsage();
  work();
  const { user, system } = process.threadCpuUsage(before);
  return (user + system) / 1000;
}

/** The most CPU time that this thread spends between two turns of its event loop during `work`. */
export async function longestBlockMs(work: () => Promise<unknown>): Promise<number> {
  let before = process.threadCpuUsage();
  let longestMs = 0;
  const note = (): void => {
    const { user, system } = process.threadCpuUsage(before);
    longestMs = Math.max(longestMs, (user + system) / 1000);
    before = process.threadCpuUsage();
  };
  const timer = setInterval(note, 1);
  await work().finally(() => clearInterval(timer));
  note();
  return longestMs;
}

async function medianOfBareNodes(): Promise<number> {
  const times: number[] = [];
  for (let turn = 0; turn < 5; turn++) times.push(await timeOfBareNodes());
  return median(times);
}

async function timeOfBareNodes(): Promise<number> {
  const startedMs = performance.now();
  const ended = Array.from({ length: BARE_NODES }, () => {
    const child = spawn(process.execPath, ["-e", "0"], { stdio: "ignore" });
    return new Promise((resolve) => child.once("exit", resolve));
  });
  await Promise.all(ended);
  return performance.now() - startedMs;
}
