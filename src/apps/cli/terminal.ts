// Input and output of commands. Tests use strings instead of the streams of this process.
import { homedir } from "node:os";
import { isatty } from "node:tty";
import { setting } from "#lib/client/environment.ts";
import { CliError } from "./cli-error.ts";

export interface Question {
  readonly text: string;
  /** Do not echo the input. */
  readonly hidden: boolean;
}

/** `heading`: names of columns; `problem`: errors, and states that need attention; `warning`: warnings. */
export type TextStyle = "heading" | "problem" | "warning";

export interface Terminal {
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly homeDirectory: string;
  readonly stdinIsTty: boolean;
  readonly stdoutIsTty: boolean;
  readonly stderrIsTty: boolean;
  /** Width of the terminal, when stdout is one. */
  readonly columns: number | undefined;
  /** Colors text for stdout or stderr if it is a terminal and colors are enabled. */
  styled(text: string, style: TextStyle, stream: "out" | "err"): string;
  /** Writes to stdout unchanged. */
  out(text: string): void;
  /** Writes to stderr unchanged. */
  err(text: string): void;
  /** For commands that run indefinitely: exits when the reader closes stdout. */
  endWithReader(): void;
  /** All of standard input. @throws CliError when it is closed or larger than `limit` bytes */
  readInput(limit: number): Promise<Uint8Array>;
  /** Aborts on Ctrl-C and SIGTERM. Reading this property stops them from terminating the process. */
  readonly interrupted: AbortSignal;
  /** @throws CliError when it is interrupted */
  ask(question: Question): Promise<string>;
}

const STYLES = { heading: "bold", problem: "red", warning: "yellow" } as const;

/** NO_COLOR is a convention (https://no-color.org), VAULT_CLI_NO_COLOR is specific to Vault's client. */
function wantsColours(environment: Terminal["environment"]): boolean {
  return (
    !environment.NO_COLOR && setting(environment, "CLI_NO_COLOR") === undefined && environment.TERM !== "dumb"
  );
}

export class ProcessTerminal implements Terminal {
  readonly environment = process.env;
  readonly stdinIsTty = isatty(0);
  readonly stdoutIsTty = isatty(1);
  readonly stderrIsTty = isatty(2);
  #endsWithReader = false;

  constructor() {
    process.stdout.on("error", (error: NodeJS.ErrnoException) => {
      // `vault read … | head -1` closes the pipe early, which is not an error.
      if (error.code === "EPIPE" && this.#endsWithReader) process.exit(0);
      if (error.code === "EPIPE") return;
      // Output was lost, so the command must not continue.
      process.stderr.write(`Error writing the output: ${error.message}\n`);
      process.exit(1);
    });
    // Without messages the exit code must still tell the result.
    process.stderr.on("error", () => {});
  }

  get interrupted(): AbortSignal {
    const interruption = new AbortController();
    // A second signal exits immediately.
    for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => interruption.abort());
    return interruption.signal;
  }

  get columns(): number | undefined {
    return this.stdoutIsTty ? process.stdout.columns || undefined : undefined;
  }

  styled(text: string, style: TextStyle, stream: "out" | "err"): string {
    const isTty = stream === "out" ? this.stdoutIsTty : this.stderrIsTty;
    if (!isTty || !wantsColours(this.environment)) return text;
    // An import would load all of node:util at every start.
    const { styleText } = process.getBuiltinModule("node:util");
    return styleText(STYLES[style], text, { validateStream: false });
  }

  get homeDirectory(): string {
    return homedir();
  }

  out(text: string): void {
    process.stdout.write(text);
  }

  err(text: string): void {
    process.stderr.write(text);
  }

  endWithReader(): void {
    this.#endsWithReader = true;
  }

  async readInput(limit: number): Promise<Uint8Array> {
    const parts: Buffer[] = [];
    let length = 0;
    try {
      for await (const part of process.stdin as AsyncIterable<Buffer>) {
        length += part.length;
        if (length > limit) throw new CliError(`standard input is larger than the limit of ${limit} bytes`);
        parts.push(part);
      }
    } catch (error) {
      if (error instanceof CliError) throw error;
      throw new CliError("standard input cannot be read: is it closed?", 1, error);
    }
    return Buffer.concat(parts);
  }

  async ask(question: Question): Promise<string> {
    return await askOnTerminal(question);
  }
}

/**
 * Prompts on stderr, since stdout may be piped.
 * @throws CliError after Ctrl-C or Ctrl-D, with echo restored
 */
async function askOnTerminal({ text, hidden }: Question): Promise<string> {
  const { read } = await import("read");
  // An earlier prompt unreferenced stdin, and nothing else may keep the process alive.
  process.stdin.ref?.();
  const ended = inputEnds();
  try {
    const response = await Promise.race([
      read({ prompt: text, silent: hidden, input: process.stdin, output: process.stderr }),
      ended.promise,
    ]);
    // The user's line end was not echoed.
    if (hidden) process.stderr.write("\n");
    return response;
  } catch (error) {
    process.stderr.write("\n");
    throw new CliError("Interrupted: nothing was entered", 1, error);
  } finally {
    ended.forget();
    process.stdin.unref?.();
  }
}

/** `read` leaves its promise open when the input ends (Ctrl-D): its readline then pauses the input. */
function inputEnds(): { promise: Promise<never>; forget: () => void } {
  let onPause: () => void = () => undefined;
  const promise = new Promise<never>((_resolve, reject) => {
    onPause = () => void setImmediate(() => reject(new Error("end of input")));
    process.stdin.once("pause", onPause);
  });
  // After successful input, nothing handles the rejection.
  promise.catch(() => undefined);
  return { promise, forget: () => void process.stdin.off("pause", onPause) };
}
