// A log file that several threads write, and that may be rotated meanwhile (log-rotation.ts).
import { closeSync, openSync, writeSync } from "node:fs";

export const LOG_FILE_BYTES = Int32Array.BYTES_PER_ELEMENT;
const OWNER_ONLY = 0o600;

/** The log file as one thread writes it. It reopens the file when the number in shared memory changes. */
export class LogFile {
  readonly #path: string;
  readonly #generation: Int32Array;
  #opened: { descriptor: number; generation: number } | undefined;

  /** @param memory shared by all threads. Opens nothing yet */
  constructor(path: string, memory: SharedArrayBuffer) {
    this.#path = path;
    this.#generation = new Int32Array(memory);
  }

  /** Never throws: a full log must not stop the program, and there is nowhere to report it. */
  write(line: string): void {
    try {
      writeSync(this.#descriptor(), line);
    } catch {
      // The line still goes to standard error.
    }
  }

  /** The next write reopens the file. */
  close(): void {
    if (this.#opened) closeSync(this.#opened.descriptor);
    this.#opened = undefined;
  }

  #descriptor(): number {
    const generation = Atomics.load(this.#generation, 0);
    if (this.#opened?.generation === generation) return this.#opened.descriptor;
    const descriptor = openSync(this.#path, "a", OWNER_ONLY);
    if (this.#opened) closeSync(this.#opened.descriptor);
    this.#opened = { descriptor, generation };
    return descriptor;
  }
}
