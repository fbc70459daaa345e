// Queues of proposals that wait for a pending write of a key. When the write completes, all readers of the
// key and its first writer are woken to retry. Readers do not conflict with each other; the key stays
// reserved for the writer, whose retry waits here until the readers finish. A woken writer that does not
// return (a failed check-and-set, a request that is now denied) wastes the reservation. Then twice as many
// are woken together, so that a queue of losers drains in a few turns instead of one by one.

/** The shortest reservation. A queue lengthens it to a multiple of the time that its retries take. */
export const RESERVATION_MS = 100;
const MAX_RESERVATION_MS = 4000;
const RESERVATION_FACTOR = 3;
const RESERVATION_DECAY = 0.95;
/** If a queue does not advance for this long, its proposals are sent to retry. */
export const MAX_PARKED_MS = 5000;
/** Longest queue: later proposals conflict immediately. */
const MAX_LINE = 1024;
const MAX_PARKED = 16_384;
const MAX_WOKEN_AT_ONCE = 64;
const MAX_COUNTED_KEYS = 16_384;

interface Waiter<C> {
  candidate: C;
  /** A number in the order of arrival. It is kept: a retry that has to wait again takes its old place. */
  arrival: number;
  parkedMs: number;
}

/** A woken proposal that has not come back. */
interface Retry {
  arrival: number;
  /** The key is reserved for it until then. It may still come later. */
  untilMs: number;
  /** Absent once it has come back. */
  wokenAtMs?: number | undefined;
}

interface Line<C> {
  /** Proposals that write the key, earliest first. */
  writers: Waiter<C>[];
  /** Proposals that only read it. */
  readers: Waiter<C>[];
  /** Keyed by proposal name. */
  wokenWriters: Map<string, Retry>;
  wokenReaders: Map<string, Retry>;
  /** How many writers are woken next. */
  batch: number;
  /** A number in the order of creation. */
  readonly rank: number;
  reservationMs: number;
  /** When a writer was last woken. */
  advancedAtMs: number;
}

interface Queued {
  name: string;
  keys: readonly string[];
}

export interface WokenFor<C> {
  candidate: C;
  key: string;
}

export class HotKeys<C extends Queued> {
  readonly #lines = new Map<string, Line<C>>();
  /** Keys whose reservation may have lapsed without a write to complete. */
  readonly #freed = new Set<string>();
  /** Completed writes by key, while any queue exists. */
  readonly #writes = new Map<string, number>();
  #size = 0;
  #arrivals = 0;

  get size(): number {
    return this.#size;
  }

  /**
   * The order in which keys are waited for. It is fixed among existing queues, which prevents cycles. A new
   * queue forms at the most written key, because a retry may need different other keys: each update of a
   * group also rewrites the members of the update before.
   */
  precedes(key: string, other: string): boolean {
    const rank = this.#lines.get(key)?.rank ?? Number.POSITIVE_INFINITY;
    const otherRank = this.#lines.get(other)?.rank ?? Number.POSITIVE_INFINITY;
    if (rank !== otherRank) return rank < otherRank;
    const lead = (this.#writes.get(key) ?? 0) - (this.#writes.get(other) ?? 0);
    return lead === 0 ? key < other : lead > 0;
  }

  /** Measures the retry of `name`, if it was woken for the key. */
  returned(key: string, name: string, nowMs: number): void {
    const line = this.#lines.get(key);
    const retry = line?.wokenWriters.get(name) ?? line?.wokenReaders.get(name);
    if (!line || retry?.wokenAtMs === undefined) return;
    const neededMs = Math.min(RESERVATION_FACTOR * (nowMs - retry.wokenAtMs), MAX_RESERVATION_MS);
    line.reservationMs = Math.max(RESERVATION_MS, neededMs, line.reservationMs * RESERVATION_DECAY);
    retry.wokenAtMs = undefined;
  }

  /** Whether `name`, which writes the key, has to wait behind others. */
  isTaken(key: string, name: string, nowMs: number): boolean {
    const line = this.#lines.get(key);
    if (!line) return false;
    if (isReserved(line.wokenReaders, nowMs)) return true;
    const isItsTurn = nowMs < (line.wokenWriters.get(name)?.untilMs ?? 0);
    return !isItsTurn && (line.writers.length > 0 || isReserved(line.wokenWriters, nowMs));
  }

  /** @returns false when this queue or the total is at its limit */
  park(key: string, candidate: C, nowMs: number): boolean {
    const line = this.#lines.get(key) ?? newLine<C>(this.#arrivals++);
    if (line.writers.length + line.readers.length >= MAX_LINE || this.#size >= MAX_PARKED) return false;
    const { name, keys } = candidate;
    const retry = line.wokenWriters.get(name);
    if (retry) line.batch = 1;
    this.giveUp(key, name);
    const waiters = keys.includes(key) ? line.writers : line.readers;
    const arrival = retry?.arrival ?? this.#arrivals++;
    const place = waiters.findLastIndex((waiter) => waiter.arrival < arrival) + 1;
    waiters.splice(place, 0, { candidate, arrival, parkedMs: nowMs });
    this.#lines.set(key, line);
    this.#size++;
    return true;
  }

  /** Wakes the proposals that waited for a completed write of `key`. */
  settled(key: string, nowMs: number): WokenFor<C>[] {
    if (this.#lines.size === 0) return [];
    this.#writes.set(key, (this.#writes.get(key) ?? 0) + 1);
    const line = this.#lines.get(key);
    if (!line) return [];
    const readers = this.#wake(line, line.readers.splice(0), line.wokenReaders, nowMs);
    return [...readers, ...this.#wakeWriters(key, line, nowMs)].map((candidate) => ({ candidate, key }));
  }

  /** Wakes the next writers of keys that are no longer reserved, unless a write of the key is pending. */
  takeReady(nowMs: number, isPending: (key: string) => boolean): C[] {
    if (this.#freed.size === 0) return [];
    const keys = [...this.#freed];
    this.#freed.clear();
    return keys.flatMap((key) => {
      const line = this.#lines.get(key);
      if (!line || isPending(key) || isReserved(line.wokenReaders, nowMs)) return [];
      return this.#wakeWriters(key, line, nowMs);
    });
  }

  /** Called when `name` has retried. */
  release(key: string, { name, keys }: Queued): void {
    const line = this.#lines.get(key);
    if (!line) return;
    // While woken writers find nothing left to write, as with many first logins of one user, more are woken
    // each time.
    if (keys.includes(key)) line.batch = 1;
    // A write invalidates the retries of the writers that were woken with it.
    if (line.wokenWriters.delete(name)) for (const retry of line.wokenWriters.values()) retry.untilMs = 0;
    else if (!line.wokenReaders.delete(name)) return;
    this.#freed.add(key);
  }

  /** `name` only reads `key`, and its read was outdated. The second time, waiting writers let it pass. */
  overtaken(key: string, name: string, nowMs: number): void {
    const line = this.#lines.get(key);
    if (!line) return;
    const untilMs = line.wokenReaders.has(name) ? nowMs + line.reservationMs : 0;
    note(line.wokenReaders, name, { arrival: 0, untilMs });
  }

  /** If it is the turn of `name`, the key stays reserved for it for `ms` from now, or for one retry. */
  hold(key: string, name: string, nowMs: number, ms?: number): void {
    const line = this.#lines.get(key);
    const retry = line?.wokenWriters.get(name) ?? line?.wokenReaders.get(name);
    if (line && retry && nowMs < retry.untilMs) retry.untilMs = nowMs + (ms ?? line.reservationMs);
  }

  /** `name` was woken for `key` and now waits for an earlier one: it must not block others meanwhile. */
  giveUp(key: string, name: string): void {
    const line = this.#lines.get(key);
    if (line?.wokenWriters.delete(name) || line?.wokenReaders.delete(name)) this.#freed.add(key);
  }

  /** Frees keys whose reservation has expired. @returns the proposals that have waited too long */
  expire(nowMs: number): WokenFor<C>[] {
    const overdue: WokenFor<C>[] = [];
    const isWaiting = (key: string) => (waiter: Waiter<C>) => {
      if (nowMs - waiter.parkedMs < MAX_PARKED_MS) return true;
      overdue.push({ candidate: waiter.candidate, key });
      return false;
    };
    for (const [key, line] of this.#lines) {
      if (nowMs - line.advancedAtMs >= MAX_PARKED_MS) line.writers = line.writers.filter(isWaiting(key));
      line.readers = line.readers.filter(isWaiting(key));
      this.#freed.add(key);
    }
    if (this.#writes.size > (this.#lines.size > 0 ? MAX_COUNTED_KEYS : 0)) this.#writes.clear();
    this.#size -= overdue.length;
    return overdue;
  }

  clear(): WokenFor<C>[] {
    const all = [...this.#lines].flatMap(([key, line]) =>
      [...line.writers, ...line.readers].map(({ candidate }) => ({ candidate, key })),
    );
    this.#lines.clear();
    this.#freed.clear();
    this.#size = 0;
    return all;
  }

  #wakeWriters(key: string, line: Line<C>, nowMs: number): C[] {
    if (isReserved(line.wokenWriters, nowMs)) return [];
    const heads = line.writers.splice(0, line.batch);
    if (heads.length > 0) {
      line.batch = Math.min(line.batch * 2, MAX_WOKEN_AT_ONCE);
      line.advancedAtMs = nowMs;
    } else if (!isReserved(line.wokenReaders, nowMs)) this.#lines.delete(key);
    return this.#wake(line, heads, line.wokenWriters, nowMs);
  }

  #wake(line: Line<C>, waiters: readonly Waiter<C>[], woken: Map<string, Retry>, nowMs: number): C[] {
    this.#size -= waiters.length;
    for (const { candidate, arrival } of waiters) {
      note(woken, candidate.name, { arrival, untilMs: nowMs + line.reservationMs, wokenAtMs: nowMs });
    }
    return waiters.map(({ candidate }) => candidate);
  }
}

function newLine<C>(rank: number): Line<C> {
  return {
    writers: [],
    readers: [],
    wokenWriters: new Map(),
    wokenReaders: new Map(),
    batch: 1,
    rank,
    reservationMs: RESERVATION_MS,
    advancedAtMs: 0,
  };
}

function note(woken: Map<string, Retry>, name: string, retry: Retry): void {
  if (woken.size >= MAX_LINE) for (const oldest of woken.keys().take(1)) woken.delete(oldest);
  woken.set(name, retry);
}

function isReserved(woken: ReadonlyMap<string, Retry>, nowMs: number): boolean {
  return woken.values().some(({ untilMs }) => nowMs < untilMs);
}
