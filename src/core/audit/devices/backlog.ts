// Backpressure for a device that writes asynchronously. Beyond a limit, lines wait here for as long as their
// requests wait for them, so the memory budget for requests bounds them too.
import { BacklogError, type Scheduler } from "../audit-device.ts";

const MAX_WRITING_BYTES = 8 * 1024 * 1024;

interface Held {
  readonly lines: Uint8Array;
  resolve(written: Promise<void>): void;
  reject(error: unknown): void;
}

export class Backlog {
  readonly #write: (lines: Uint8Array) => Promise<void>;
  /** Oldest first. */
  readonly #held = new Set<Held>();
  #writingBytes = 0;

  /** @param write keeps the order of its calls */
  constructor(write: (lines: Uint8Array) => Promise<void>) {
    this.#write = write;
  }

  /** See `AuditDevice.append`. */
  append(lines: Uint8Array, decided?: Promise<unknown>): Promise<void> {
    if (this.#writingBytes < MAX_WRITING_BYTES) return this.#start(lines);
    return new Promise((resolve, reject) => {
      const held = { lines, resolve, reject };
      this.#held.add(held);
      void decided?.then(() => {
        if (this.#held.delete(held))
          reject(new BacklogError(`more than ${MAX_WRITING_BYTES} bytes are waiting to be written`));
      });
    });
  }

  async #start(lines: Uint8Array): Promise<void> {
    // One entry of any size leaves room for others.
    const bytes = Math.min(lines.length, MAX_WRITING_BYTES / 2);
    this.#writingBytes += bytes;
    try {
      await this.#write(lines);
    } catch (error) {
      // Otherwise they would wait for one timeout after another.
      for (const { reject } of this.#held) reject(error);
      this.#held.clear();
      throw error;
    } finally {
      this.#writingBytes -= bytes;
      for (const held of this.#held) {
        if (this.#writingBytes >= MAX_WRITING_BYTES) break;
        this.#held.delete(held);
        held.resolve(this.#start(held.lines));
      }
    }
  }
}

export interface StallWatch {
  readonly scheduler: Scheduler;
  readonly timeoutMs: number;
  /** Changes whenever the destination accepts bytes. */
  progress(): number;
  stalled(): Error;
}

/** Rejects after a whole timeout without progress. The work itself is not canceled. */
export function unlessStalled<T>(
  work: Promise<T>,
  { scheduler, timeoutMs, progress, stalled }: StallWatch,
): Promise<T> {
  return new Promise((resolve, reject) => {
    const watch = (seen: number): (() => void) =>
      scheduler.after(timeoutMs, () => {
        if (progress() === seen) reject(stalled());
        else cancel = watch(progress());
      });
    let cancel = watch(progress());
    work.finally(() => cancel()).then(resolve, reject);
  });
}
