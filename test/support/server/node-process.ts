// A node of ours as a process that ends and starts again over the same data.
import { join } from "node:path";
import { PrintingProcess, START_MS } from "./printing-process.ts";

const LAUNCHER = join(import.meta.dirname, "../../../bin/coffer");
const POLL_MS = 20;

export interface NodeProcessOptions {
  /** Of `coffer server`. */
  readonly flags: readonly string[];
  /** The command that starts a program where it is to run; by default here. */
  readonly enter?: readonly string[];
  readonly cwd?: string;
  readonly launcher?: string | undefined;
  readonly env?: Readonly<Record<string, string>> | undefined;
  readonly maxOutputLength?: number | undefined;
  /** What it prints as soon as it takes connections. */
  readonly greeting?: RegExp;
}

export class NodeProcess {
  /** `coffer` of this checkout, unless the next start is to be one of another version. */
  launcher: string;
  readonly #options: NodeProcessOptions;
  #process: PrintingProcess | undefined;
  /** The output of the processes before this one. */
  #earlier = "";

  constructor(options: NodeProcessOptions) {
    this.launcher = options.launcher ?? LAUNCHER;
    this.#options = options;
  }

  get pid(): number {
    return this.#process?.pid ?? 0;
  }

  get isRunning(): boolean {
    return this.#process?.hasEnded === false;
  }

  /** Everything that this process, and those before it, have printed. */
  get output(): string {
    return this.#earlier + (this.#process?.output ?? "");
  }

  /** @throws Error with what it said when it does not start */
  async start(): Promise<void> {
    const { flags, enter = [], cwd, env, maxOutputLength, greeting = /server started!/ } = this.#options;
    this.#earlier = this.output;
    const [program = "", ...args] = [...enter, this.launcher, "server", ...flags];
    this.#process = new PrintingProcess(program, args, { cwd, env, maxOutputLength });
    await this.printed(greeting);
  }

  /** SIGSTOP, SIGCONT and the like. */
  signal(signal: NodeJS.Signals): void {
    this.#process?.signal(signal);
  }

  /** Sends a signal and waits for the end. @returns the exit code; `null` when the signal ended it */
  async end(signal: NodeJS.Signals): Promise<number | null> {
    return (await this.#process?.end(signal)) ?? null;
  }

  /** The same data, a new process. */
  async restart(signal: NodeJS.Signals = "SIGTERM"): Promise<void> {
    await this.end(signal);
    await this.start();
  }

  /** Resolves when the output matches. @param from a length of the output. Default: where the last start began */
  async printed(pattern: RegExp, from = this.#earlier.length): Promise<void> {
    const deadline = Date.now() + START_MS;
    for (;;) {
      // Asked first: what a process has printed is complete when it has ended.
      const { isRunning } = this;
      if (pattern.test(this.output.slice(from))) return;
      if (!isRunning) throw new Error(`the server ended:\n${this.output.slice(from)}`);
      if (Date.now() > deadline)
        throw new Error(`the server never printed ${pattern}:\n${this.output.slice(from)}`);
      await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    }
  }

  /** Runs `look` on a copy of one of its folders, as the disk is now, while it lives on. */
  protected async copied<T>(folder: string, look: (copy: string) => Promise<T>): Promise<T> {
    if (this.#process === undefined) throw new Error("the server has not started");
    return this.#process.whileCopied(folder, look);
  }
}
