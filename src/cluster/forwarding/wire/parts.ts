// Splits requests and responses into parts that take turns on one stream, so a large body delays no others.

import { concatBytes, EMPTY_BYTES } from "#lib/base/bytes.ts";
import type { VaultError } from "#lib/base/vault-error.ts";

export interface Part {
  readonly call: number;
  readonly bytes: Uint8Array;
  readonly isLast: boolean;
  readonly isCancelled: boolean;
  /** When the client stops waiting, on the receiver's clock. 0 or absent: not known. */
  readonly expiresAtMs?: number;
}

export const PART_BYTES = 64 * 1024;

/** How much memory the peer may use on this node. */
export interface AssemblyLimits {
  /** Per request or response. */
  readonly maxBytes: number;
  /** Across all incomplete requests or responses. */
  readonly maxTotalBytes: number;
  /** Shared by all connections. Absent: each has only the limits above. */
  readonly room?: Room;
}

/** Memory budget for received parts. */
interface Room {
  /** @returns a function that releases the bytes; `undefined`: the budget is exhausted */
  takeNow(bytes: number): (() => void) | undefined;
  refuse(): VaultError;
}

interface Chunk {
  readonly bytes: Uint8Array;
  readonly release: () => void;
}

interface Whole {
  readonly bytes: Uint8Array;
  release(): void;
}

/** `too-large`, `no-room`: the call is abandoned, and its further parts are ignored. */
type Assembled = Whole | "incomplete" | "too-large" | "no-room";

/** Joins parts into whole requests or responses. */
export class PartAssembly {
  readonly #limits: AssemblyLimits;
  readonly #incomplete = new Map<number, Chunk[]>();
  readonly #ignored = new Set<number>();
  #bytes = 0;

  constructor(limits: AssemblyLimits) {
    this.#limits = limits;
  }

  /** @param part must not be canceled */
  add(part: Part): Assembled {
    if (this.#ignored.has(part.call)) {
      if (part.isLast) this.#ignored.delete(part.call);
      return "incomplete";
    }
    const before = this.#incomplete.get(part.call);
    if (before === undefined && part.isLast) return { bytes: part.bytes, release: NOTHING_HELD };
    const chunks = before ?? [];
    if (before === undefined) this.#incomplete.set(part.call, chunks);
    const { room } = this.#limits;
    const release = room ? room.takeNow(part.bytes.length) : NOTHING_HELD;
    if (!release) return this.#giveUp(part, "no-room");
    // A copy, because the part may be a view of a larger buffer of the connection.
    chunks.push({ bytes: part.bytes.slice(), release });
    this.#bytes += part.bytes.length;
    if (this.#isTooMuch(chunks)) return this.#giveUp(part, "too-large");
    if (!part.isLast) return "incomplete";
    this.#forget(part.call);
    return {
      bytes: concatBytes(...chunks.map(({ bytes }) => bytes)),
      release: () => releaseAll(chunks),
    };
  }

  drop(call: number): void {
    releaseAll(this.#forget(call));
    this.#ignored.delete(call);
  }

  /** Called when the peer has disconnected. */
  clear(): void {
    for (const call of [...this.#incomplete.keys()]) this.drop(call);
  }

  #giveUp<Why extends string>({ call, isLast }: Part, why: Why): Why {
    this.drop(call);
    if (!isLast) this.#ignored.add(call);
    return why;
  }

  #forget(call: number): readonly Chunk[] {
    const chunks = this.#incomplete.get(call) ?? [];
    this.#bytes -= lengthOf(chunks);
    this.#incomplete.delete(call);
    return chunks;
  }

  #isTooMuch(chunks: readonly Chunk[]): boolean {
    return this.#bytes > this.#limits.maxTotalBytes || lengthOf(chunks) > this.#limits.maxBytes;
  }
}

const NOTHING_HELD = (): void => {};

function releaseAll(chunks: readonly Chunk[]): void {
  for (const { release } of chunks) release();
}

function lengthOf(chunks: readonly Chunk[]): number {
  return chunks.reduce((sum, { bytes }) => sum + bytes.length, 0);
}

interface Waiting {
  readonly call: number;
  readonly bytes: Uint8Array;
  at: number;
}

/** The peer holds their parts until they are complete, and has room for four of the largest. */
const MAX_INCOMPLETE = 4;

export class PartQueue {
  #waiting: Waiting[] = [];
  #cancelled: number[] = [];

  get isEmpty(): boolean {
    return this.#waiting.length === 0 && this.#cancelled.length === 0;
  }

  push(call: number, bytes: Uint8Array): void {
    this.#waiting.push({ call, bytes, at: 0 });
  }

  /** The parts that are not yet sent are dropped. */
  cancel(call: number): void {
    this.#waiting = this.#waiting.filter((one) => one.call !== call);
    this.#cancelled.push(call);
  }

  /** The parts of the next message: one of each call in turn, until `maxBytes` are reached. */
  take(maxBytes: number): Part[] {
    const parts: Part[] = this.#cancelled.map((call) => ({
      call,
      bytes: EMPTY_BYTES,
      isLast: true,
      isCancelled: true,
    }));
    this.#cancelled = [];
    let bytes = 0;
    let incomplete = this.#waiting.filter(({ at }) => at > 0).length;
    const passed: Waiting[] = [];
    const unfinished: Waiting[] = [];
    for (const one of this.#waiting) {
      const beginsLong = one.at === 0 && one.bytes.length > PART_BYTES;
      if (bytes >= maxBytes || (beginsLong && incomplete++ >= MAX_INCOMPLETE)) {
        passed.push(one);
        continue;
      }
      const part = nextPart(one);
      bytes += part.bytes.length;
      parts.push(part);
      if (!part.isLast) unfinished.push(one);
    }
    // Calls that had a turn go behind those that had none.
    this.#waiting = passed.concat(unfinished);
    return parts;
  }
}

function nextPart(one: Waiting): Part {
  const bytes = one.bytes.subarray(one.at, one.at + PART_BYTES);
  one.at += bytes.length;
  return { call: one.call, bytes, isLast: one.at >= one.bytes.length, isCancelled: false };
}

export interface PartOutlet {
  /** Bytes that are handed over but not yet sent. */
  readonly bufferedBytes: number;
  send(message: Uint8Array): void;
}

export interface PartSenderOptions {
  readonly outlet: PartOutlet;
  readonly encode: (parts: readonly Part[]) => Uint8Array;
  readonly onSent?: (part: Part) => void;
}

const MESSAGE_BYTES = 4 * PART_BYTES;
/** With more bytes in the outlet, further parts stay in the queue, where they take turns. */
const ENOUGH_BYTES = 1024 * 1024;

/** Sends the parts of one turn as one message, no faster than the peer reads. */
export class PartSender {
  readonly #queue = new PartQueue();
  readonly #options: PartSenderOptions;
  #flush: NodeJS.Immediate | undefined;

  constructor(options: PartSenderOptions) {
    this.#options = options;
  }

  push(call: number, bytes: Uint8Array): void {
    this.#queue.push(call, bytes);
    this.#schedule();
  }

  cancel(call: number): void {
    this.#queue.cancel(call);
    this.#schedule();
  }

  /** Sends a message without parts, for the times that `encode` adds. */
  tell(): void {
    this.#options.outlet.send(this.#options.encode([]));
  }

  /** Called when the stream accepts more. */
  drained(): void {
    if (!this.#queue.isEmpty) this.#schedule();
  }

  close(): void {
    clearImmediate(this.#flush);
  }

  #schedule(): void {
    this.#flush ??= setImmediate(() => {
      this.#flush = undefined;
      this.#send();
    });
  }

  #send(): void {
    const { outlet, encode, onSent } = this.#options;
    while (!this.#queue.isEmpty && outlet.bufferedBytes < ENOUGH_BYTES) {
      const parts = this.#queue.take(MESSAGE_BYTES);
      outlet.send(encode(parts));
      if (onSent) for (const part of parts) onSent(part);
    }
  }
}
