// Counts each client's requests under each limit, in memory that all threads share. A cell has the end of the
// interval, a part of the client's hash, and the count, in 64 bits that change atomically. Pure: time is
// passed in.
import { utf8 } from "#lib/base/bytes.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
import { sha256Prefix } from "#lib/crypto/sha256.ts";

const CELLS = 65_536;
/** Each client uses one of this many adjacent cells. */
const NEIGHBOURS = 8;
/** The memory starts with a secret, so that an attacker cannot choose a colliding address. */
const SECRET_BYTES = 16;
const TICK_MS = 125;
const COUNT_BITS = 20;
const MARK_BITS = 12;
const ABOVE_COUNT = 2 ** COUNT_BITS;

/** The highest rate that a cell can count. */
export const MAX_REQUESTS = 1_000_000;

export interface RequestRate {
  /** Requests in an interval, at most MAX_REQUESTS. */
  readonly requests: number;
  readonly intervalMs: number;
  /** How long a client is rejected after it has reached the limit; 0: until its interval ends. */
  readonly blockMs: number;
}

export interface CountedRequest {
  readonly isAdmitted: boolean;
  readonly remaining: number;
  /** Time until the count restarts at 0. */
  readonly resetMs: number;
}

interface Cell {
  endTick: number;
  mark: number;
  count: number;
}

export class RequestCounters {
  readonly #cells: BigUint64Array;
  readonly #secret: string;

  /** @param memory created by `memory()` on one thread and passed to the others */
  constructor(memory: SharedArrayBuffer) {
    this.#cells = new BigUint64Array(memory, SECRET_BYTES);
    this.#secret = new Uint8Array(memory, 0, SECRET_BYTES).join();
  }

  static memory(): SharedArrayBuffer {
    const memory = new SharedArrayBuffer(SECRET_BYTES + CELLS * BigUint64Array.BYTES_PER_ELEMENT);
    new Uint8Array(memory).set(randomBytes(SECRET_BYTES));
    return memory;
  }

  /** @param client its address, and the limit that counts it */
  count(client: string, rate: RequestRate, nowMs: number): CountedRequest {
    const place = new DataView(sha256Prefix(utf8(this.#secret + client), 4).buffer).getUint32(0);
    const first = place % CELLS;
    const mark = Math.floor(place / CELLS) % 2 ** MARK_BITS;
    const nowTick = Math.floor(nowMs / TICK_MS);
    for (;;) {
      const at = this.#find(first, mark, nowTick);
      // All cells are taken. Admit the request, or an attacker with many addresses could lock everyone out.
      if (at === undefined)
        return { isAdmitted: true, remaining: rate.requests - 1, resetMs: rate.intervalMs };
      const packed = Atomics.load(this.#cells, at);
      const before = unpacked(packed);
      const isOver = before.endTick <= nowTick;
      if (!isOver && before.mark !== mark) continue;
      const { after, isAdmitted } = counted(isOver ? undefined : before, rate, { mark, nowTick });
      if (Atomics.compareExchange(this.#cells, at, packed, pack(after)) !== packed) continue;
      const remaining = Math.max(0, rate.requests - after.count);
      return { isAdmitted, remaining, resetMs: Math.max(0, after.endTick * TICK_MS - nowMs) };
    }
  }

  /** The client's cell, else a free one. */
  #find(first: number, mark: number, nowTick: number): number | undefined {
    let free: number | undefined;
    for (let next = 0; next < NEIGHBOURS; next++) {
      const at = (first + next) % CELLS;
      const cell = unpacked(Atomics.load(this.#cells, at));
      if (cell.endTick <= nowTick) free ??= at;
      else if (cell.mark === mark) return at;
    }
    return free;
  }
}

/** @param before undefined: the client's first request, or the first one of a new interval */
function counted(
  before: Cell | undefined,
  { requests, intervalMs, blockMs }: RequestRate,
  { mark, nowTick }: { mark: number; nowTick: number },
): { after: Cell; isAdmitted: boolean } {
  const endOf = (ms: number): number => nowTick + Math.ceil(ms / TICK_MS);
  if (!before) return { after: { endTick: endOf(intervalMs), mark, count: 1 }, isAdmitted: true };
  if (before.count < requests) return { after: { ...before, count: before.count + 1 }, isAdmitted: true };
  // A count above the limit means that the client is already blocked.
  const isBlockedNow = blockMs > 0 && before.count === requests;
  const after = isBlockedNow ? { endTick: endOf(blockMs), mark, count: requests + 1 } : before;
  return { after, isAdmitted: false };
}

function pack({ endTick, mark, count }: Cell): bigint {
  return (BigInt(endTick) << 32n) | BigInt(mark * ABOVE_COUNT + count);
}

function unpacked(packed: bigint): Cell {
  const low = Number(packed & 0xffff_ffffn);
  return { endTick: Number(packed >> 32n), mark: Math.floor(low / ABOVE_COUNT), count: low % ABOVE_COUNT };
}
