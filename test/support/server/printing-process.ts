// A program that was started by a test, with what it prints. It counts as ended only when all of that is here as well:
// Node tells of the end of a process before it has read the last lines.
import { type ChildProcess, spawn } from "node:child_process";
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import type { Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { until } from "#test/until.ts";

/** A start takes a second of CPU time, which a machine with many times more to do gives in a minute. */
export const START_MS = 150_000;

export interface ProcessOptions {
  readonly cwd?: string | undefined;
  readonly env?: Readonly<Record<string, string>> | undefined;
  /** Signals also reach the programs that it starts, as those of a shell. */
  readonly isGroup?: boolean;
  /** Later output is read and dropped. */
  readonly maxOutputLength?: number | undefined;
}

/**
 * A test that fails before it has ended its programs, or that takes too long, leaves none behind: they would load the machine of all
 * others. Nor do they keep the tests from ending.
 */
const running = new Set<PrintingProcess>();
process.once("exit", () => {
  for (const left of running) left.signal("SIGKILL");
});

export class PrintingProcess {
  readonly #child: ChildProcess;
  readonly #isGroup: boolean;
  readonly #ended: Promise<void>;
  #output = "";
  #hasEnded = false;

  constructor(program: string, args: readonly string[], options: ProcessOptions = {}) {
    const { cwd, env, isGroup = false, maxOutputLength = Number.POSITIVE_INFINITY } = options;
    this.#isGroup = isGroup;
    this.#child = spawn(program, args, {
      stdio: ["ignore", "pipe", "pipe"],
      cwd,
      detached: isGroup,
      env: { ...process.env, ...env },
    });
    // Decoded as one text: a letter may lie in two chunks.
    for (const stream of [this.#child.stdout, this.#child.stderr])
      stream?.setEncoding("utf8").on("data", (text: string) => {
        if (this.#output.length < maxOutputLength) this.#output += text;
      });
    running.add(this);
    this.#ended = new Promise((resolve) => {
      this.#child.once("close", () => {
        running.delete(this);
        this.#hasEnded = true;
        resolve();
      });
    });
    for (const handle of this.#handles) handle?.unref();
  }

  get #handles(): readonly (ChildProcess | Socket | null)[] {
    const { stdout, stderr } = this.#child;
    return [this.#child, stdout as Socket | null, stderr as Socket | null];
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  get output(): string {
    return this.#output;
  }

  get hasEnded(): boolean {
    return this.#hasEnded;
  }

  /** Waits for a text, as of a program that is ready. @throws Error with all that it printed when it ends before */
  async printed(text: string): Promise<void> {
    await until(text, () => this.#output.includes(text) || this.#hasEnded || undefined, START_MS).catch(
      () => undefined,
    );
    if (!this.#output.includes(text))
      throw new Error(`the program never printed "${text}":\n${this.#output}`);
  }

  signal(signal: NodeJS.Signals): void {
    if (!this.#isGroup) this.#child.kill(signal);
    else if (!this.#hasEnded && this.#child.pid !== undefined) killGroup(this.#child.pid, signal);
  }

  /** Sends a signal and waits for the end. @returns the exit code; `null` when the signal ended it */
  async end(signal: NodeJS.Signals): Promise<number | null> {
    for (const handle of this.#handles) handle?.ref();
    this.signal(signal);
    await this.#ended;
    return this.#child.exitCode;
  }

  /** Runs `look` on a copy of a folder that the process writes to, as the disk is now, while the process lives on. */
  async whileCopied<T>(folder: string, look: (copy: string) => Promise<T>): Promise<T> {
    const copy = mkdtempSync(join(tmpdir(), "coffer-copy-"));
    try {
      this.signal("SIGSTOP");
      try {
        awaitStop(this.pid);
        cpSync(folder, copy, { recursive: true });
      } finally {
        this.signal("SIGCONT");
      }
      return await look(copy);
    } finally {
      rmSync(copy, { recursive: true, force: true });
    }
  }
}

/** @returns whether the group still had a process */
export function killGroup(pid: number, signal: NodeJS.Signals | 0): boolean {
  try {
    return process.kill(-pid, signal);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error;
    return false;
  }
}

/** A thread in the middle of a system call stops behind it: until then files still come and go (Linux: proc_pid_stat(5)). */
function awaitStop(pid: number): void {
  if (process.platform !== "linux") return;
  const isStopped = (thread: string): boolean => {
    try {
      return /\) [TtZX] /.test(readFileSync(`/proc/${pid}/task/${thread}/stat`, "utf8"));
    } catch {
      return false; // The thread has just ended: the next look no longer lists it.
    }
  };
  while (!readdirSync(`/proc/${pid}/task`).every(isStopped));
}
