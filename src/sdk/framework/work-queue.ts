// Runs slow work, at most as many at a time in the process as there are slots.
// When too many wait, further work is refused.
import { VaultError } from "#lib/base/vault-error.ts";

// A number of slots shared by all threads of a process. They are given in order: each `take` draws a number
// and waits until enough slots were given back.
const DRAWN = 0;
const GIVEN_BACK = 1;
const SLOTS = 2;
const WORDS = 3;

export class SharedSlots {
  readonly #words: Int32Array;

  /** @param memory made by `forSlots` on one thread and passed to the others */
  constructor(memory: SharedArrayBuffer) {
    this.#words = new Int32Array(memory);
  }

  static forSlots(count: number): SharedArrayBuffer {
    const memory = new SharedArrayBuffer(WORDS * Int32Array.BYTES_PER_ELEMENT);
    new Int32Array(memory)[SLOTS] = count;
    return memory;
  }

  /** Resolves when a slot is taken. Give it back with `give`. */
  async take(): Promise<void> {
    const number = Atomics.add(this.#words, DRAWN, 1);
    for (;;) {
      const givenBack = Atomics.load(this.#words, GIVEN_BACK);
      // The counters overflow after 2^31, but their difference stays right.
      if (((number - givenBack) | 0) < Atomics.load(this.#words, SLOTS)) return;
      await Atomics.waitAsync(this.#words, GIVEN_BACK, givenBack).value;
    }
  }

  give(): void {
    Atomics.add(this.#words, GIVEN_BACK, 1);
    Atomics.notify(this.#words, GIVEN_BACK);
  }
}

export interface WorkQueueOptions {
  /** Memory shared by all threads of the process (`SharedSlots.forSlots`). */
  slots: SharedArrayBuffer;
  maxWaiting: number;
  /** One thread may take several slots. Otherwise it runs its work one after the other. */
  takesSeveral?: boolean;
  /** Name of the waiting work, for the error message. */
  what: string;
  /** How long the oldest has waited when there is more work than can be done; default: a second. */
  overloadMs?: number;
}

interface Waiting {
  readonly sinceMs: number;
  begin(): Promise<void>;
  reject(error: VaultError): void;
}

const OVERLOAD_MS = 1000;

/**
 * The oldest first. With more work than can be done, everybody would wait until his client gives up. So then
 * every other turn is for the newest, whose client still has patience, and those between are for the oldest:
 * a few clients that come back again and again must not keep the others waiting for ever.
 */
export class WorkQueue {
  readonly #slots: SharedSlots;
  readonly #maxWaiting: number;
  readonly #takesSeveral: boolean;
  readonly #what: string;
  readonly #overloadMs: number;
  readonly #waiting: Waiting[] = [];
  #last: Promise<unknown> = Promise.resolve();
  #running = 0;
  #wasNewest = false;

  constructor({ slots, maxWaiting, takesSeveral = false, what, overloadMs = OVERLOAD_MS }: WorkQueueOptions) {
    this.#slots = new SharedSlots(slots);
    this.#maxWaiting = maxWaiting;
    this.#takesSeveral = takesSeveral;
    this.#what = what;
    this.#overloadMs = overloadMs;
  }

  /** @throws VaultError too_many_requests when too many are waiting */
  run<T>(work: () => Promise<T>): Promise<T> {
    if (this.#waiting.length + this.#running >= this.#maxWaiting) {
      const displaced = this.#isOverloaded ? this.#waiting.shift() : undefined;
      if (!displaced) return Promise.reject(this.#full());
      displaced.reject(this.#full());
    }
    return new Promise((resolve, reject) => {
      const begin = async (): Promise<void> => {
        try {
          resolve(await work());
        } catch (error) {
          reject(error);
        }
      };
      this.#waiting.push({ sinceMs: performance.now(), begin, reject });
      if (this.#takesSeveral) void this.#serveOne();
      else this.#last = this.#last.then(() => this.#serveOne());
    });
  }

  async #serveOne(): Promise<void> {
    // Those who were displaced leave a turn that nobody needs.
    if (this.#waiting.length === 0) return;
    await this.#slots.take();
    this.#wasNewest = this.#isOverloaded && !this.#wasNewest;
    const next = this.#wasNewest ? this.#waiting.pop() : this.#waiting.shift();
    this.#running++;
    await next?.begin();
    this.#running--;
    this.#slots.give();
  }

  get #isOverloaded(): boolean {
    const [oldest] = this.#waiting;
    return oldest !== undefined && performance.now() - oldest.sinceMs > this.#overloadMs;
  }

  #full(): VaultError {
    const reason = `more than ${this.#maxWaiting} ${this.#what} are queued, try again later`;
    return new VaultError("too_many_requests", reason);
  }
}

/** libuv's pool has four threads, and other work needs them too. */
const MAX_SLOTS = 2;

/** How many operations of one kind a process with this number of cores runs at a time. */
export function slotsForCores(cores: number): number {
  return Math.min(MAX_SLOTS, Math.max(1, Math.floor(cores / 2)));
}
