// Runs another program in place of this one: its input, output, signals and exit code are the program's.
import { spawn } from "node:child_process";
import { closeSync, openSync } from "node:fs";
import { convertProcessSignalToExitCode } from "node:util";
import { processStat } from "#lib/process/platform.ts";
import { CliError } from "./cli-error.ts";
import type { Terminal } from "./terminal.ts";

const FORWARDED = ["SIGTERM", "SIGHUP", "SIGUSR1", "SIGUSR2"] as const;
/** A terminal sends these to both processes. */
const OF_TERMINAL = ["SIGINT", "SIGQUIT"] as const;
const NOT_EXECUTABLE = 126;
const NOT_FOUND = 127;

/** Whether Ctrl-C in a terminal reaches this process group, also if standard input is redirected. */
function isForegroundJob(): boolean {
  const [, , group, , , foregroundGroup] = processStat("self") ?? [];
  if (group !== undefined) return group === foregroundGroup;
  try {
    closeSync(openSync("/dev/tty", "r"));
    return true;
  } catch {
    return false;
  }
}

/** How long a signal waits for a request in progress, whose result may need cleanup. */
const GRACE_MS = 3000;

/** Keeps signals from terminating this process, so that it can clean up before and after `runProgram`. */
export class DeferredSignals implements Disposable {
  #first: NodeJS.Signals | undefined;
  readonly #graceOver = Promise.withResolvers<undefined>();
  readonly #handle = (signal: NodeJS.Signals): void => {
    this.#first ??= signal;
    setTimeout(() => this.#graceOver.resolve(undefined), GRACE_MS).unref();
  };

  constructor() {
    for (const signal of [...FORWARDED, ...OF_TERMINAL]) process.on(signal, this.#handle);
  }

  /** As shells report the first signal. */
  get exitCode(): number {
    return convertProcessSignalToExitCode(this.#first ?? "SIGINT");
  }

  /** @returns `undefined` if a signal has arrived */
  async during<T>(work: Promise<T>): Promise<T | undefined> {
    const result = await Promise.race([work, this.#graceOver.promise]);
    return this.#first ? undefined : result;
  }

  [Symbol.dispose](): void {
    for (const signal of [...FORWARDED, ...OF_TERMINAL]) process.off(signal, this.#handle);
  }
}

/** @returns its exit code, as shells give it. @throws CliError when it cannot be started */
export async function runProgram(
  [program = "", ...args]: readonly string[],
  { environment }: Pick<Terminal, "environment">,
  isInForeground: () => boolean = isForegroundJob,
): Promise<number> {
  const child = spawn(program, args, { stdio: "inherit", env: environment });
  const forward = (signal: NodeJS.Signals): void => void child.kill(signal);
  const forwardUnlessTyped = (signal: NodeJS.Signals): void => {
    if (!isInForeground()) forward(signal);
  };
  const handlers = [
    ...FORWARDED.map((signal) => [signal, forward] as const),
    ...OF_TERMINAL.map((signal) => [signal, forwardUnlessTyped] as const),
  ];
  for (const [signal, handle] of handlers) process.on(signal, handle);
  try {
    return await new Promise((resolve, reject) => {
      child.once("error", ({ message, code }: NodeJS.ErrnoException) =>
        reject(
          new CliError(
            `${program} cannot be started: ${message}`,
            code === "ENOENT" ? NOT_FOUND : NOT_EXECUTABLE,
          ),
        ),
      );
      child.once("exit", (code, signal) =>
        resolve(code ?? convertProcessSignalToExitCode(signal ?? "SIGKILL")),
      );
    });
  } finally {
    for (const [signal, handle] of handlers) process.off(signal, handle);
  }
}
