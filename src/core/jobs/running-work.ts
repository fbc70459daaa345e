// The background work that runs at this moment, in memory that outlives its thread. If that thread fails, the
// main thread reads it for the other members.
import { AsyncLocalStorage } from "node:async_hooks";

/** Hashes of an item and of its task, never 0. A collision only delays an innocent item. */
export type WorkMark = readonly [id: number, task: number];

/** More than all tasks run at once, unless over 15 external systems are slow. The rest is not listed. */
export const MAX_MARKS = 1024;

/** The slots of the work that the running code belongs to. They are emptied when that work returns. */
const current = new AsyncLocalStorage<readonly number[]>();

/** For an uncaught error. Only the work in which it arose stays listed. */
export function blameCurrentWork(memory: SharedArrayBuffer): void {
  const cells = new Uint32Array(memory);
  const slots = current.getStore() ?? [];
  for (let at = 0; at < cells.length; at += 2) if (!slots.includes(at)) cells[at] = 0;
}

export class RunningWork {
  static memory(): SharedArrayBuffer {
    return new SharedArrayBuffer(2 * MAX_MARKS * Uint32Array.BYTES_PER_ELEMENT);
  }

  static read(memory: SharedArrayBuffer): WorkMark[] {
    const cells = new Uint32Array(memory);
    const marks = Array.from(
      { length: MAX_MARKS },
      (_, at): WorkMark => [cells[2 * at] ?? 0, cells[2 * at + 1] ?? 0],
    );
    return marks.filter(([id]) => id !== 0);
  }

  readonly #cells: Uint32Array;
  readonly #free = Array.from({ length: MAX_MARKS }, (_, at) => 2 * at);

  /** Only one thread may write to the memory. */
  constructor(memory: SharedArrayBuffer) {
    this.#cells = new Uint32Array(memory);
  }

  async during<T>(marks: readonly WorkMark[], body: () => Promise<T>): Promise<T> {
    const slots = this.#free.splice(Math.max(0, this.#free.length - marks.length));
    for (const [index, at] of slots.entries()) this.#cells.set(marks[index] as WorkMark, at);
    try {
      return await current.run(slots, body);
    } finally {
      for (const at of slots) this.#cells[at] = 0;
      this.#free.push(...slots.splice(0));
    }
  }
}

const FNV_OFFSET = 0x811c9dc5;
const FNV_PRIME = 0x01000193;

/** FNV-1a. The result is stored, so it must not change between versions. */
export function hashOfWork(task: string, text: string): number {
  let hash = FNV_OFFSET;
  for (let at = 0; at < task.length; at++) hash = Math.imul(hash ^ task.charCodeAt(at), FNV_PRIME);
  for (let at = 0; at < text.length; at++) hash = Math.imul(hash ^ text.charCodeAt(at), FNV_PRIME);
  return hash >>> 0 || 1;
}
