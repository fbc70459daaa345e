// Decides from the last known lease record who leads. Clocks are not compared: the holder measures the lease
// from the start of its renewal request, all others from the time when they saw the renewal. So the holder
// stops before another node may lead, if the speeds of their monotonic clocks differ by less than 4 percent.
// Pure.
import { sameBytes } from "#lib/base/bytes.ts";
import { decodeLease, encodeLease, type LeaseRecord } from "./lease-record.ts";
import type { LeaderStatus } from "./peer-notes.ts";
import type { LeaseTimes } from "./shared-store.ts";

/** How long another node waits, from the last renewal that it saw. */
export function leaseOverMs(record: Pick<LeaseRecord, "durationMs">, times: LeaseTimes): number {
  return durationOf(record, times) * 1.04;
}

function durationOf({ durationMs }: Pick<LeaseRecord, "durationMs">, times: LeaseTimes): number {
  return durationMs ?? times.durationMs;
}

/** A lease lasts this many renewal intervals, so that one renewal may be late. */
const RENEWALS = 4;
const LONGEST_MS = 15_000;

/** Time in which only the chosen successor may acquire a released lease. */
const SUCCESSOR_MS = 500;

export class Lease {
  readonly #id: number;
  readonly #times: LeaseTimes;
  #bytes: Uint8Array | undefined;
  #record: LeaseRecord | undefined;
  /** Durations of the last two renewals, since one alone may be an outlier. */
  #tookMs: readonly [number, number] = [0, 0];
  #isBehind = false;
  #seenAtMs = 0;
  #validUntilMs = Number.NEGATIVE_INFINITY;

  constructor(id: number, times: LeaseTimes) {
    this.#id = id;
    this.#times = times;
  }

  /** The newest record that this node knows; `undefined`: there is no cluster in the store. */
  get record(): LeaseRecord | undefined {
    return this.#record;
  }

  /** The record in the store, which may be older, if the store has lost the newest one. */
  get bytes(): Uint8Array | undefined {
    return this.#bytes;
  }

  /** The store has an earlier record than this node has seen there before. */
  get isBehind(): boolean {
    return this.#isBehind;
  }

  /** No other node can lead before this time. */
  get endMs(): number {
    return this.#validUntilMs;
  }

  isValid(nowMs: number): boolean {
    return nowMs < this.#validUntilMs;
  }

  isRenewalDue(nowMs: number): boolean {
    return nowMs >= this.#validUntilMs - durationOf(this.#record ?? {}, this.#times) + this.#times.renewalMs;
  }

  /**
   * Takes a record that was read from the store. @param news the holder's last note, which may show an
   * earlier time of the renewal @returns whether another node has renewed the lease since the last call
   */
  read(bytes: Uint8Array | undefined, nowMs: number, news?: LeaderStatus): boolean {
    if (bytes === undefined || (this.#bytes !== undefined && sameBytes(bytes, this.#bytes))) return false;
    const before = this.#record;
    const found = decodeLease(bytes);
    this.#bytes = bytes;
    this.#seenAtMs = nowMs;
    this.#isBehind = before !== undefined && found.clusterId === before.clusterId && found.beat < before.beat;
    if (before !== undefined && this.#isBehind) {
      this.#record = { ...before, removedThrough: found.removedThrough };
      return false;
    }
    this.#record = found;
    if (news?.term === found.term && news.beat === found.beat) this.#seenAtMs = news.beatAtMs;
    return before !== undefined && found.holder !== this.#id;
  }

  /** Takes a record that this node has written. @param sinceMs start of the write */
  written(bytes: Uint8Array, sinceMs: number): void {
    this.#bytes = bytes;
    this.#record = decodeLease(bytes);
    this.#seenAtMs = sinceMs;
    const isHeld = !this.#record.isReleased && this.#record.holder === this.#id;
    this.#validUntilMs = isHeld ? sinceMs + durationOf(this.#record, this.#times) : Number.NEGATIVE_INFINITY;
  }

  /** Records a renewal's duration. Slow renewals lengthen the next leases. */
  tookMs(ms: number): void {
    this.#tookMs = [this.#tookMs[1], ms];
  }

  /** Drops the lease locally, without a write to the store. */
  end(): void {
    this.#validUntilMs = Number.NEGATIVE_INFINITY;
  }

  /** The node that holds the lease as far as known; 0: none. */
  leaderAt(nowMs: number): number {
    const record = this.#record;
    if (record === undefined || record.isReleased || record.holder === this.#id) return 0;
    return nowMs - this.#seenAtMs < leaseOverMs(record, this.#times) ? record.holder : 0;
  }

  isFree(nowMs: number): boolean {
    const record = this.#record;
    if (record === undefined) return false;
    if (record.holder === this.#id && !record.isReleased) return true;
    const sinceMs = nowMs - this.#seenAtMs;
    if (!record.isReleased) return sinceMs >= leaseOverMs(record, this.#times);
    return record.successor === this.#id || sinceMs >= (record.successor === 0 ? 0 : SUCCESSOR_MS);
  }

  /** The record for this node's next write. */
  next(changes: Partial<LeaseRecord>): Uint8Array {
    const record = this.#record;
    if (record === undefined) throw new TypeError("there is no cluster in the store");
    return encodeLease({
      ...record,
      holder: this.#id,
      beat: record.beat + 1,
      isReleased: false,
      successor: 0,
      durationMs: this.#nextDurationMs,
      ...changes,
    });
  }

  get #nextDurationMs(): number {
    const { durationMs } = this.#times;
    return Math.max(durationMs, Math.min(Math.ceil(RENEWALS * Math.min(...this.#tookMs)), LONGEST_MS));
  }
}
