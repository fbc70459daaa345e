// Queues private key operations: one at a time per thread, and one per slot in the process, because libuv's
// pool has few threads and LevelDB's writes need one. Generating a 4096-bit RSA key takes seconds, so key
// generation has a separate queue and threads.

import { SharedSlots } from "#lib/base/shared-slots.ts";
import { generateRsaOnPool, type RsaGenerator } from "#lib/crypto/rsa-generation.ts";
import { requireAwaited, type Waiting } from "#sdk/logical/awaited-request.ts";
import type { KeyWork } from "#sdk/logical/mount-context.ts";
import { slotsForCores, WorkQueue } from "./work-queue.ts";

/** About a second of signatures. */
const MAX_WAITING_USES = 512;
const MAX_WAITING_MAKES = 32;
const MAX_MAKES = 4;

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
}

export class KeyWorkQueue implements KeyWork {
  readonly #uses: WorkQueue;
  readonly #makes: WorkQueue;
  readonly #makesBesideRequests: WorkQueue;
  readonly #options: KeyWorkQueueOptions;

  constructor(
    { uses, makes, makesBesideRequests }: KeyWorkSlots,
    options: KeyWorkQueueOptions = { generateRsa: generateRsaOnPool, isBusy: () => false },
  ) {
    this.#options = options;
    this.#uses = new WorkQueue({
      slots: uses,
      maxWaiting: MAX_WAITING_USES,
      what: "uses of a private key",
    });
    this.#makes = new WorkQueue({
      slots: makes,
      maxWaiting: MAX_WAITING_MAKES,
      takesSeveral: true,
      what: "new keys",
    });
    this.#makesBesideRequests = new WorkQueue({
      slots: makesBesideRequests,
      maxWaiting: MAX_MAKES,
      what: "new keys",
    });
  }

  static slotsFor(cores: number): KeyWorkSlots {
    return {
      uses: SharedSlots.forSlots(slotsForCores(cores)),
      makes: SharedSlots.forSlots(Math.min(cores, MAX_MAKES)),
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
export const ownKeyWork: KeyWork = new KeyWorkQueue(KeyWorkQueue.slotsFor(1));
