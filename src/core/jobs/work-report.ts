// What a leader was running when it crashed. Any thread receives the report, and the first request
// thread reads it if this node leads next.
import { MAX_MARKS, type WorkMark } from "./running-work.ts";

export interface WorkReport {
  /** Raft ID of its sender. */
  readonly member: number;
  /** Log time of its arrival. */
  readonly atMs: number;
  readonly marks: readonly WorkMark[];
}

const MARK_BYTES = 8;
const MAX_REPORT_BYTES = MAX_MARKS * MARK_BYTES;
const HEADER_BYTES = 24;

export function encodeMarks(marks: readonly WorkMark[]): Uint8Array {
  const view = new DataView(new ArrayBuffer(marks.length * MARK_BYTES));
  for (const [at, hash] of marks.flat().entries()) view.setUint32(4 * at, hash);
  return new Uint8Array(view.buffer);
}

export class WorkReports {
  static memory(): SharedArrayBuffer {
    return new SharedArrayBuffer(HEADER_BYTES + MAX_REPORT_BYTES);
  }

  /** The number of marks, the time and the sender. */
  readonly #header: BigInt64Array;
  readonly #bytes: Uint8Array;

  constructor(memory: SharedArrayBuffer) {
    this.#header = new BigInt64Array(memory, 0, 3);
    this.#bytes = new Uint8Array(memory, HEADER_BYTES);
  }

  /** An empty report, as from a standby, changes nothing. */
  add(member: number, encoded: Uint8Array, atMs: number): void {
    const count = Math.min(Math.floor(encoded.length / MARK_BYTES), MAX_MARKS);
    if (count === 0) return;
    this.#bytes.set(encoded.subarray(0, count * MARK_BYTES));
    Atomics.store(this.#header, 1, BigInt(Math.floor(atMs)));
    Atomics.store(this.#header, 2, BigInt(member));
    Atomics.store(this.#header, 0, BigInt(count));
  }

  take(): WorkReport | undefined {
    const length = Number(Atomics.exchange(this.#header, 0, 0n));
    if (length === 0) return undefined;
    const view = new DataView(this.#bytes.buffer, HEADER_BYTES);
    const markAt = (at: number): WorkMark => [view.getUint32(at), view.getUint32(at + 4)];
    return {
      member: Number(Atomics.load(this.#header, 2)),
      atMs: Number(Atomics.load(this.#header, 1)),
      marks: Array.from({ length }, (_, index) => markAt(index * MARK_BYTES)),
    };
  }
}
