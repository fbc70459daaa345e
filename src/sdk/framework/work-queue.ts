// Limits concurrent slow work in the process to a number of slots, and rejects work when the queue is full.
import { SharedSlots } from "#lib/base/shared-slots.ts";
import { VaultError } from "#lib/base/vault-error.ts";

export interface WorkQueueOptions {
  /** Memory shared by all threads of the process (`SharedSlots.forSlots`). */
  slots: SharedArrayBuffer;
  maxWaiting: number;
  /** One thread may take several slots. Otherwise it runs its work one after the other. */
  takesSeveral?: boolean;
  /** Name of the waiting work, for the error message. */
  what: string;
  /** The wait of the oldest item that indicates overload. Default: one second. */
  overloadMs?: number;
}

interface Waiting {
  readonly sinceMs: number;
  begin(): Promise<void>;
  reject(error: VaultError): void;
}

const OVERLOAD_MS = 1000;

/**
 * First in, first out. Under overload every client would then time out, so turns alternate between the newest
 * item, whose client is still waiting, and the oldest, so that clients that keep retrying cannot starve the
 * others.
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
    // Displaced items leave unused turns.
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

/** libuv's pool has few threads, and other work needs them too. */
const MAX_SLOTS = 2;

/** How many operations of one kind a process with this number of cores runs at a time. */
export function slotsForCores(cores: number): number {
  return Math.min(MAX_SLOTS, Math.max(1, Math.floor(cores / 2)));
}
