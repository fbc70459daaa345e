// Writes whole log lines to standard error. Once Node has opened its stream there, writes to a full pipe fail
// instead of blocking. So this waits itself, but not for a reader that has stopped.
import { writeSync } from "node:fs";
import { utf8 } from "#lib/base/bytes.ts";
import { formatLine, type LogFormat } from "#lib/base/log-line.ts";

const STANDARD_ERROR = 2;
/** A fraction of an election timeout, since a thread that writes does nothing else meanwhile. */
const MAX_WAIT_MS = 200;
const PAUSE_MS = 2;

export function noteOfLoss(lines: number, format: LogFormat): string {
  const message = "log lines were dropped: standard error was not being read";
  return formatLine({ atMs: Date.now(), level: "warn", name: "", message, fields: { lines } }, format);
}

export class LineOutput {
  readonly #noteOfLoss: (lines: number) => string;
  readonly #clock = new Int32Array(new SharedArrayBuffer(4));
  #lost = 0;

  /** @param noteOfLoss formats the line that reports how many lines were dropped */
  constructor(noteOfLoss: (lines: number) => string) {
    this.#noteOfLoss = noteOfLoss;
  }

  /** Never throws: a closed or full log must not stop the program. */
  write(line: string): void {
    // While nothing reads the pipe, only the first dropped line waits.
    const maxWaitMs = this.#lost === 0 ? MAX_WAIT_MS : 0;
    const text = this.#lost === 0 ? line : this.#noteOfLoss(this.#lost) + line;
    if (this.#writeWhole(utf8(text), maxWaitMs)) this.#lost = 0;
    else this.#lost++;
  }

  /** Completes a started line as far as possible. @returns whether a reader can see it */
  #writeWhole(text: Uint8Array, maxWaitMs: number): boolean {
    let written = 0;
    for (let waitedMs = 0; written < text.length;) {
      try {
        written += writeSync(STANDARD_ERROR, text, written);
      } catch (error) {
        const isFull = (error as NodeJS.ErrnoException).code === "EAGAIN";
        if (!isFull || waitedMs >= (written === 0 ? maxWaitMs : MAX_WAIT_MS)) return false;
        Atomics.wait(this.#clock, 0, 0, PAUSE_MS);
        waitedMs += PAUSE_MS;
      }
    }
    return true;
  }
}
