// `Atomics.waitAsync` and `Atomics.notify` in virtual time. Shared buffers cross threads by reference
// (message-ports.ts), so a buffer's identity names its memory.
import type { Thread } from "./thread.ts";

export type Cells = Int32Array | BigInt64Array;

export interface Wait {
  readonly cells: Cells;
  readonly at: number;
  readonly expected: number | bigint;
  readonly timeoutMs: number | undefined;
}

interface Waiter {
  readonly offset: number;
  wake(): void;
}

/** From the notification until the other thread runs. */
const WAKE_MS = 0.05;

export class Waiters {
  readonly #waiting = new Map<ArrayBufferLike, Set<Waiter>>();

  wait(thread: Thread, { cells, at, expected, timeoutMs = Number.POSITIVE_INFINITY }: Wait) {
    if (cells[at] !== expected) return { async: false, value: "not-equal" };
    const { promise, resolve } = Promise.withResolvers<string>();
    const waiting = this.#waiting.get(cells.buffer) ?? new Set();
    this.#waiting.set(cells.buffer, waiting);
    const wake = (): void => void thread.after(thread.process.jitter(WAKE_MS), () => resolve("ok"));
    const waiter = { offset: offsetOf(cells, at), wake };
    waiting.add(waiter);
    if (Number.isFinite(timeoutMs))
      thread.after(timeoutMs, () => waiting.delete(waiter) && resolve("timed-out"));
    return { async: true, value: promise };
  }

  notify(cells: Cells, at: number, limit = Number.POSITIVE_INFINITY): number {
    const waiting = this.#waiting.get(cells.buffer);
    let count = 0;
    for (const waiter of waiting ?? []) {
      if (count >= limit || waiter.offset !== offsetOf(cells, at)) continue;
      waiting?.delete(waiter);
      waiter.wake();
      count++;
    }
    return count;
  }
}

function offsetOf(cells: Cells, at: number): number {
  return cells.byteOffset + at * cells.BYTES_PER_ELEMENT;
}
