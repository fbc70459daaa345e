// A program in a mutant's copy. It may run forever, so its CPU time is limited, or wait forever, so it must use
// some; time on the clock says little on a machine that is busy with other mutants.
import { type ChildProcess, spawn } from "node:child_process";
import { join } from "node:path";
import { processMicros } from "../../../bench/process/usage.ts";

export interface ProgramEnd {
  /** Not 0 as well when it was ended, at its limit or at its first failure. */
  readonly status: number;
  readonly output: string;
}

const MAX_OUTPUT = 1_000_000;
/** Even a program that is starved by others does something in this time. */
const IDLE_MS = 30_000;
const IDLE_MICROS = 10_000;
/** The output by which tests, simulator and crash matrix report a first failure: the rest need not run. */
const FAILURE = /^\s*✗|^\s*✖ /m;

export function runProgram(
  root: string,
  args: readonly string[],
  mostSeconds: number,
  variables: NodeJS.ProcessEnv = {},
): Promise<ProgramEnd> {
  return new Promise((resolve) => {
    const limited = [
      "-c",
      `ulimit -t ${mostSeconds}; exec "$0" "$@"`,
      process.execPath,
      "--no-warnings",
      "--import=./test/support/resolve-modules.ts",
      ...args,
    ];
    // Most programs are short: what they have in common is compiled once.
    const env = { ...process.env, ...variables, NODE_COMPILE_CACHE: join(root, ".cache/compile") };
    const child = spawn("/bin/sh", limited, { cwd: root, env, stdio: ["ignore", "pipe", "pipe"] });
    let output = "";
    const take = (bytes: Buffer): void => {
      if (output.length < MAX_OUTPUT) output += bytes.toString();
      if (FAILURE.test(output.slice(-bytes.length - 10))) child.kill("SIGKILL");
    };
    child.stdout.on("data", take);
    child.stderr.on("data", take);
    const watch = setInterval(endWhenIdle(child), IDLE_MS);
    child.on("close", (status) => {
      clearInterval(watch);
      resolve({ status: status ?? 1, output });
    });
  });
}

function endWhenIdle(child: ChildProcess): () => void {
  let before = Number.NEGATIVE_INFINITY;
  return () => {
    if (child.exitCode !== null || child.signalCode !== null) return;
    const micros = processMicros(child.pid ?? 0);
    // Threads that have ended take their time with them: then there is less of it.
    if (Math.abs(micros - before) < IDLE_MICROS) child.kill("SIGKILL");
    before = micros;
  };
}
