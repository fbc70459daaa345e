// Bounds the requests that a thread has read and not yet answered (docs/decisions/overload.md).
import { VaultError } from "#lib/base/vault-error.ts";

/** Above the 22,000 long polls that a thread accepts, plus its pending writes. */
const MAX_REQUESTS = 32_768;
const MAX_BYTES = 128 * 1024 * 1024;
/** Probes and operators must reach an overloaded node, so these paths may exceed the limits by a share. */
const RESERVED_PATHS: ReadonlySet<string> = new Set(
  ["health", "leader", "metrics", "seal", "seal-status", "step-down", "unseal"].map((name) => `sys/${name}`),
);
const RESERVED_SHARE = 1 / 16;

export class RequestsInProgress {
  readonly #maxRequests: number;
  readonly #maxBytes: number;
  #requests = 0;
  #bytes = 0;

  constructor(maxRequests = MAX_REQUESTS, maxBytes = MAX_BYTES) {
    this.#maxRequests = maxRequests;
    this.#maxBytes = maxBytes;
  }

  /** @throws VaultError too_many_requests */
  requireRoom(path: string): void {
    const used = Math.max(this.#requests / this.#maxRequests, this.#bytes / this.#maxBytes);
    if (used < 1 || (used < 1 + RESERVED_SHARE && RESERVED_PATHS.has(path))) return;
    const limit =
      this.#bytes < this.#maxBytes ? `${this.#maxRequests} requests` : `${this.#maxBytes} bytes of requests`;
    throw new VaultError(
      "too_many_requests",
      `the node is overloaded: ${limit} are already in progress, try again later`,
      { headers: { "Retry-After": "1" } },
    );
  }

  /** Counts a request until its work ends, even if its client has left. */
  track(work: Promise<unknown>, bytes: number): void {
    this.#requests++;
    this.#bytes += bytes;
    const done = (): void => {
      this.#requests--;
      this.#bytes -= bytes;
    };
    work.then(done, done);
  }
}
