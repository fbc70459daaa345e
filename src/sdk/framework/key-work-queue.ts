// Queues private key operations, one per slot in the process, because libuv's pool has few threads and
// LevelDB's writes need one. Generating a 4096-bit RSA key takes seconds, so key generation has a separate
// queue and threads.

import { SharedSlots } from "#lib/base/shared-slots.ts";
import { generateRsaOnPool, type RsaGenerator } from "#lib/crypto/rsa-generation.ts";
import { HandlerQueue } from "#lib/queues/handler-queue.ts";
import { QueueHost } from "#lib/queues/queue-host.ts";
import { requireAwaited, type Waiting } from "#sdk/logical/awaited-request.ts";
import type { KeyWork } from "#sdk/logical/mount-context.ts";

/** Memory shared by all threads of the process (`SharedSlots.forSlots`). */
export interface KeyWorkSlots {
  uses: SharedArrayBuffer;
  makes: SharedArrayBuffer;
  makesBesideRequests: SharedArrayBuffer;
}

export interface KeyWorkQueueOptions {
  readonly generateRsa: RsaGenerator;
  /** Whether requests keep this thread busy now. */
  readonly isBusy: () => boolean;
  readonly host?: QueueHost;
  /** Concurrent generations of one mount on this thread. Default: 1. */
  readonly keyThreads?: number;
}

export class KeyWorkQueue implements KeyWork {
  readonly #uses: HandlerQueue;
  readonly #makes: HandlerQueue;
  readonly #makesBesideRequests: SharedSlots;
  readonly #options: KeyWorkQueueOptions;

  constructor(
    { uses, makes, makesBesideRequests }: KeyWorkSlots,
    options: KeyWorkQueueOptions = { generateRsa: generateRsaOnPool, isBusy: () => false },
  ) {
    this.#options = options;
    const { host = new QueueHost(), keyThreads = 1 } = options;
    this.#uses = new HandlerQueue(host, "key_use", 1, new SharedSlots(uses));
    this.#makes = new HandlerQueue(host, "key_generation", keyThreads, new SharedSlots(makes));
    this.#makesBesideRequests = new SharedSlots(makesBesideRequests);
  }

  static slotsFor(uses: number, generations: number): KeyWorkSlots {
    return {
      uses: SharedSlots.forSlots(uses),
      makes: SharedSlots.forSlots(generations),
      makesBesideRequests: SharedSlots.forSlots(1),
    };
  }

  use<T>(work: () => Promise<T>): Promise<T> {
    return this.#uses.run(work);
  }

  /** Uses every core of a small machine, but only one while requests need the others. */
  make<T>(work: (generateRsa: RsaGenerator) => Promise<T>, request: Waiting = {}): Promise<T> {
    const { generateRsa, isBusy } = this.#options;
    const start = async () => {
      requireAwaited(request);
      return work(generateRsa);
    };
    return this.#makes.run(() => (isBusy() ? this.#makesBesideRequests.run(start) : start()));
  }
}

/** For mounts on a thread that shares no slots with others. */
export const ownKeyWork: KeyWork = new KeyWorkQueue(KeyWorkQueue.slotsFor(1, 1));
