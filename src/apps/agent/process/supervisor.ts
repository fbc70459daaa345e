// Runs the `exec` child process with secrets in its environment, and restarts it when they change. The agent
// exits when the child does.
import { closeSync, openSync } from "node:fs";
import { convertProcessSignalToExitCode } from "node:util";
import type { Logger } from "#lib/base/logger.ts";
import type { ExecSettings } from "../settings/exec.ts";
import { type StartedProgram, startProgram } from "./start-program.ts";

export interface SupervisorOptions {
  readonly settings: ExecSettings;
  readonly logger: Logger;
  /** Called when a child has started, with the variables of the last `use`. */
  readonly onStart?: () => void;
  /** Called when the child has exited or could not be started. */
  readonly onEnd: (code: number) => void;
}

/** Several changed secrets may arrive one after another. */
const QUIET_MS = 500;
const KILL_AFTER_MS = 30_000;
const NOT_STARTED = 127;

export class Supervisor {
  readonly #options: SupervisorOptions;
  #environment: Readonly<Record<string, string>> | undefined;
  #running: StartedProgram | undefined;
  /** True from the signal that stops the program until the next one is started. */
  #ending: Promise<number> | undefined;
  #timer: NodeJS.Timeout | undefined;
  /** True after the final stop. */
  #isOver = false;

  constructor(options: SupervisorOptions) {
    this.#options = options;
  }

  /** Starts the program, or restarts it if its variables have changed. */
  use(environment: Readonly<Record<string, string>>): void {
    if (this.#isOver || isDeepSame(environment, this.#environment)) return;
    const isFirst = this.#environment === undefined;
    this.#environment = environment;
    if (isFirst) {
      this.#start();
    } else if (this.#options.settings.restartsOnChange) {
      clearTimeout(this.#timer);
      this.#timer = setTimeout(() => void this.#restart(), QUIET_MS);
    }
  }

  signal(signal: NodeJS.Signals): void {
    this.#running?.signal(signal);
  }

  /** @param signal default: the one of the settings. @returns the program's exit code; 0 if never started */
  async stop(signal = this.#options.settings.stopSignal): Promise<number> {
    this.#startNoMore();
    // During a restart, the program has only received the signal of the settings.
    if (this.#ending !== undefined && signal !== this.#options.settings.stopSignal) this.signal(signal);
    return await this.#end(signal);
  }

  async #restart(): Promise<void> {
    // The next program gets the latest variables anyway.
    if (this.#ending !== undefined) return;
    const { logger, settings } = this.#options;
    logger.info("secrets have changed: restarting the child process", { program: settings.command[0] });
    await this.#end(settings.stopSignal);
    if (!this.#isOver) this.#start();
  }

  #start(): void {
    const { settings, logger } = this.#options;
    const [program] = settings.command;
    const env = { ...process.env, ...this.#environment };
    const notStarted = (error: Error): void => {
      logger.error(`${program} cannot be started: ${error.message}`);
      this.#endedByItself(NOT_STARTED);
    };
    let running: StartedProgram;
    try {
      running = startWithOutput(settings, env);
    } catch (error) {
      notStarted(error as Error);
      return;
    }
    const { child } = running;
    this.#running = running;
    this.#ending = undefined;
    child.once("error", notStarted);
    child.once("exit", (code, signal) => {
      if (this.#ending !== undefined) return;
      logger.info("the child process has exited", {
        program,
        code: code ?? undefined,
        signal: signal ?? undefined,
      });
      this.#endedByItself(exitCode(code, signal));
    });
    this.#options.onStart?.();
  }

  #endedByItself(code: number): void {
    this.#running = undefined;
    this.#startNoMore();
    this.#options.onEnd(code);
  }

  #startNoMore(): void {
    this.#isOver = true;
    clearTimeout(this.#timer);
  }

  #end(signal: NodeJS.Signals): Promise<number> {
    this.#ending ??= this.#running === undefined ? Promise.resolve(0) : end(this.#running, signal);
    return this.#ending;
  }
}

/** @throws the system's error for an output file that cannot be opened */
function startWithOutput(
  { command, outputFile, errorFile }: ExecSettings,
  env: NodeJS.ProcessEnv,
): StartedProgram {
  using files = new DisposableStack();
  const target = (path: string | undefined): number | "inherit" =>
    path === undefined ? "inherit" : files.adopt(openSync(path, "a", 0o644), closeSync);
  return startProgram(command, { env, stdio: ["inherit", target(outputFile), target(errorFile)] });
}

/** @returns the exit code */
async function end(running: StartedProgram, signal: NodeJS.Signals): Promise<number> {
  const ended = new Promise<number>((resolve) => {
    running.child.once("exit", (code, by) => resolve(exitCode(code, by)));
  });
  running.signal(signal);
  const killing = setTimeout(() => running.signal("SIGKILL"), KILL_AFTER_MS);
  const code = await ended;
  clearTimeout(killing);
  return code;
}

/** The same exit codes as in shells. */
function exitCode(code: number | null, signal: NodeJS.Signals | null): number {
  return code ?? convertProcessSignalToExitCode(signal ?? "SIGKILL");
}

function isDeepSame(
  a: Readonly<Record<string, string>>,
  b: Readonly<Record<string, string>> | undefined,
): boolean {
  return b !== undefined && JSON.stringify(a) === JSON.stringify(b);
}
