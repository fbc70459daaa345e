// Writes to an open file descriptor, such as standard output, and recovers from errors. Node's streams do not
// recover, and treat a pipe that is briefly full as failed. A full pipe may accept half a chunk, so other
// threads wait until the rest is written. Otherwise lines would mix.
import { fstatSync, write } from "node:fs";
import { SharedSlots } from "#lib/base/shared-slots.ts";
import type { Scheduler } from "../audit-device.ts";
import type { ByteSink } from "./stream-device.ts";

/** Delay before a full pipe is retried. */
const AGAIN_MS = 5;
/** A blocking pipe reports progress only when a write returns. This is what a pipe holds on Linux. */
const PIPE_SLICE_BYTES = 65_536;
const NEWLINE = Buffer.from("\n");

/** Shared by all threads that write to one descriptor. */
export interface DescriptorLock {
  /** A single slot: held while a chunk is being written. */
  slot: SharedArrayBuffer;
  /** Not 0: an error has left an incomplete line. */
  torn: SharedArrayBuffer;
  /** Counts the bytes written, and may overflow. */
  written: SharedArrayBuffer;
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
  readonly #written: Int32Array;
  readonly #sliceBytes: number;
  #waiting: Waiting[] = [];

  constructor(descriptor: number, scheduler: Scheduler, { slot, torn, written }: DescriptorLock) {
    this.#descriptor = descriptor;
    this.#scheduler = scheduler;
    this.#slot = new SharedSlots(slot);
    this.#torn = new Int32Array(torn);
    this.#written = new Int32Array(written);
    this.#sliceBytes = fstatSync(descriptor).isFile() ? Number.POSITIVE_INFINITY : PIPE_SLICE_BYTES;
  }

  static makeTurns(): DescriptorLock {
    const word = (): SharedArrayBuffer => new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT);
    return { slot: SharedSlots.forSlots(1), torn: word(), written: word() };
  }

  get progress(): number {
    return Atomics.load(this.#written, 0);
  }

  write(bytes: Uint8Array, done: (error?: Error | null) => void): void {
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
    const slice = bytes.subarray(from, from + this.#sliceBytes);
    // The server's log may share the pipe, so a slice ends with a line if it can.
    const length = slice.lastIndexOf(0x0a) + 1 || slice.length;
    write(this.#descriptor, slice, 0, length, null, (error, written) => {
      if (!error) Atomics.add(this.#written, 0, written);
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
    void this.#begin();
    ended?.done(error);
  }
}
