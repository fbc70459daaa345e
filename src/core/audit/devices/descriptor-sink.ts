// Writes to an open file descriptor, such as standard output, and recovers from errors. Node's streams do not
// recover, and treat a pipe that is briefly full as failed. A full pipe may accept half a chunk, so other
// threads wait until the rest is written. Otherwise lines would mix.
import { write } from "node:fs";
import { SharedSlots } from "#lib/base/shared-slots.ts";
import type { Scheduler } from "../audit-device.ts";
import type { ByteSink } from "./stream-device.ts";

/** Delay before a full pipe is retried. */
const AGAIN_MS = 5;
const NEWLINE = Buffer.from("\n");

/** Shared by all threads that write to one descriptor. */
export interface DescriptorLock {
  /** A single slot: held while a chunk is being written. */
  slot: SharedArrayBuffer;
  /** Not 0: an error has left an incomplete line. */
  torn: SharedArrayBuffer;
}

interface Waiting {
  bytes: Uint8Array;
  done(error?: Error | null): void;
}

export class DescriptorSink implements ByteSink {
  readonly #descriptor: number;
  readonly #scheduler: Scheduler;
  readonly #slot: SharedSlots;
  readonly #torn: Int32Array;
  #waiting: Waiting[] = [];
  #waitingBytes = 0;

  constructor(descriptor: number, scheduler: Scheduler, { slot, torn }: DescriptorLock) {
    this.#descriptor = descriptor;
    this.#scheduler = scheduler;
    this.#slot = new SharedSlots(slot);
    this.#torn = new Int32Array(torn);
  }

  static makeTurns(): DescriptorLock {
    return { slot: SharedSlots.forSlots(1), torn: new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT) };
  }

  get writableLength(): number {
    return this.#waitingBytes;
  }

  write(bytes: Uint8Array, done: (error?: Error | null) => void): void {
    this.#waitingBytes += bytes.length;
    if (this.#waiting.push({ bytes, done }) === 1) void this.#begin();
  }

  async #begin(): Promise<void> {
    const [first] = this.#waiting;
    if (!first) return;
    await this.#slot.take();
    const isTorn = Atomics.load(this.#torn, 0) !== 0;
    this.#put(isTorn ? Buffer.concat([NEWLINE, first.bytes]) : first.bytes, 0);
  }

  #put(bytes: Uint8Array, from: number): void {
    write(this.#descriptor, bytes, from, bytes.length - from, null, (error, written) => {
      if (error?.code === "EAGAIN") this.#scheduler.after(AGAIN_MS, () => this.#put(bytes, from));
      else if (!error && from + written < bytes.length) this.#put(bytes, from + written);
      else this.#end(error, from > 0);
    });
  }

  #end(error: Error | null, hasBegun: boolean): void {
    if (!error) Atomics.store(this.#torn, 0, 0);
    else if (hasBegun) Atomics.store(this.#torn, 0, 1);
    this.#slot.give();
    const ended = this.#waiting.shift();
    this.#waitingBytes -= ended?.bytes.length ?? 0;
    void this.#begin();
    ended?.done(error);
  }
}
