// The memory of a node for work that waits or is in progress, shared by all threads.
import { VaultError } from "#lib/base/vault-error.ts";

const KIB = 1024;

/** The share of the budget up to which each kind of work is admitted, so that new clients yield first. */
const SHARES = { login: 3 / 4, handshake: 7 / 8, request: 1, probe: 17 / 16 } as const;
export type Priority = keyof typeof SHARES;

export class MemoryBudget {
  /** In KiB, so that 32 bits are enough. */
  readonly #used: Int32Array;
  readonly #limitKib: number;

  constructor(limitBytes = 128 * KIB * KIB, memory = MemoryBudget.memory()) {
    this.#used = new Int32Array(memory);
    this.#limitKib = limitBytes / KIB;
  }

  static memory(): SharedArrayBuffer {
    return new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT);
  }

  /** Why work of this priority cannot be admitted now. */
  shortage(priority: Priority): string | undefined {
    const limitKib = this.#limitKib * SHARES[priority];
    if (Atomics.load(this.#used, 0) < limitKib) return undefined;
    return `waiting and running requests have reached the limit of ${Math.ceil(limitKib / KIB)} MiB`;
  }

  /** Counts `bytes` until `work` settles, even if its client has left. */
  hold(work: Promise<unknown>, bytes: number): void {
    const kib = Math.ceil(bytes / KIB);
    Atomics.add(this.#used, 0, kib);
    const release = (): void => void Atomics.sub(this.#used, 0, kib);
    work.then(release, release);
  }
}

export function overloaded(reason: string): VaultError {
  return new VaultError("too_many_requests", `the node is overloaded: ${reason}, try again later`);
}
