// The memory of a node for its connections, requests and responses, shared by all threads.

const KIB = 1024;

/** The share of the budget up to which each kind of work is admitted, so that new clients yield first. */
const SHARES = { idle: 1 / 2, waiting: 3 / 4, handshake: 7 / 8, request: 1, probe: 17 / 16 } as const;
export type Priority = keyof typeof SHARES;
/** Beyond this share, unsent responses delay further large ones, but no other work. */
const UNSENT_SHARE = 1 / 4;

/** The counters in shared memory. */
const USES = { work: 0, unsent: 1 } as const;
type Use = keyof typeof USES;

export class MemoryBudget {
  /** In KiB, so that 32 bits are enough. */
  readonly #used: Int32Array;
  readonly #limitKib: number;
  readonly #unsentKib: number;

  constructor(limitBytes = 128 * KIB * KIB, memory = MemoryBudget.memory()) {
    this.#used = new Int32Array(memory);
    this.#limitKib = limitBytes / KIB;
    this.#unsentKib = Math.floor(this.#limitKib * UNSENT_SHARE);
  }

  static memory(): SharedArrayBuffer {
    return new SharedArrayBuffer(Object.keys(USES).length * Int32Array.BYTES_PER_ELEMENT);
  }

  /** Why work of this priority cannot be admitted now. */
  shortage(priority: Priority): string | undefined {
    const limitKib = this.#limitKib * SHARES[priority];
    const unsentKib = Math.min(Atomics.load(this.#used, USES.unsent), this.#unsentKib);
    if (Atomics.load(this.#used, USES.work) + unsentKib < limitKib) return undefined;
    return `its connections and requests have reached the limit of ${Math.ceil(limitKib / KIB)} MiB`;
  }

  usedBytes(use: Use): number {
    return Atomics.load(this.#used, USES[use]) * KIB;
  }

  /** Above 1, unsent responses exceed their share. */
  get unsentLoad(): number {
    return Atomics.load(this.#used, USES.unsent) / this.#unsentKib;
  }

  /** Counts `bytes` until `work` settles, even if its client has left. */
  hold(work: Promise<unknown>, bytes: number): void {
    const kib = this.take("work", bytes);
    const release = (): void => this.release("work", kib);
    work.then(release, release);
  }

  /** No single response exceeds the share, so that one of any size can be sent. @returns KiB to release */
  take(use: Use, bytes: number): number {
    const kib = Math.min(
      Math.ceil(bytes / KIB),
      use === "unsent" ? this.#unsentKib : Number.POSITIVE_INFINITY,
    );
    Atomics.add(this.#used, USES[use], kib);
    return kib;
  }

  release(use: Use, kib: number): void {
    Atomics.sub(this.#used, USES[use], kib);
  }
}
