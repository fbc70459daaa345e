// The admission queue as handlers meet it: each mount has a line, and work waits as long as its caller.
import type { SharedSlots } from "#lib/base/shared-slots.ts";
import { AdmissionQueue, RUNNING_PER_MOUNT } from "./admission-queue.ts";
import { currentCaller, resumeCaller } from "./current-caller.ts";
import type { QueueHost } from "./queue-host.ts";
import type { QueueName } from "./queue-observer.ts";

/** The state of a suspended handler. The listener has counted its request and connection. */
export const HANDLER_BYTES = 12 * 1024;

export interface WaitOptions {
  /** Work for different servers waits in different lines. */
  readonly server?: string;
  /** For work without a client. Absent: it waits for its turn. */
  readonly maxWaitMs?: number;
  readonly signal?: AbortSignal | undefined;
}

export class HandlerQueue {
  readonly #host: QueueHost;
  readonly #queue: AdmissionQueue;
  readonly #slots: SharedSlots | undefined;

  /** @param running the limit for each line @param slots the limit for all lines of all threads */
  constructor(host: QueueHost, name: QueueName, running: number | (() => number), slots?: SharedSlots) {
    this.#host = host;
    this.#slots = slots;
    const maxRunning = typeof running === "number" ? () => running : running;
    // All logins that a mount has started, for clients and for standbys, find a place.
    const assuredLength = 2 * Math.max(maxRunning(), RUNNING_PER_MOUNT);
    this.#queue = new AdmissionQueue(host, { name, assuredLength, maxRunning });
  }

  /** @throws VaultError too_many_requests or a denial without calling `work`, and what `work` throws */
  run<T>(work: () => Promise<T>, options: WaitOptions = {}): Promise<T> {
    const { server = "", maxWaitMs = Number.POSITIVE_INFINITY, signal } = options;
    const caller = currentCaller();
    const endMs = this.#host.monotonicMs() + maxWaitMs;
    const remainingMs = (): number =>
      signal?.aborted ? 0 : (caller.remainingMs?.() ?? endMs - this.#host.monotonicMs());
    const start = async (): Promise<T> => {
      caller.authority?.authorizeAfterWait();
      return await work();
    };
    // The end of another caller's work starts this one.
    const own = (): Promise<T> => resumeCaller(caller, () => this.#slots?.run(start) ?? start());
    return this.#queue.run({ line: `${caller.mount} ${server}`, bytes: HANDLER_BYTES, remainingMs }, own);
  }
}
