// Coordinates retries while the server is not available, so that a thousand secrets do not retry separately.
import { ApiError, isSecretUnavailable } from "#lib/client/response.ts";
import { VaultFetchError } from "#lib/templates/vault/fetcher.ts";
import { Backoff } from "../process/backoff.ts";

const FIRST_WAIT_MS = 250;
const MAX_WAIT_MS = 60_000;

export function failureKind(error: Error): "server unavailable" | "secret unavailable" | "rejected" {
  if (!(error instanceof VaultFetchError || error instanceof ApiError)) return "server unavailable";
  if (isSecretUnavailable(error)) return "secret unavailable";
  return error.isMisrouted || [502, 503, 504].includes(error.status) ? "server unavailable" : "rejected";
}

export class Outage {
  readonly #backoff = new Backoff(FIRST_WAIT_MS, MAX_WAIT_MS);
  #untilMs = 0;

  /** @returns the time to wait before the next request; 0 if requests may be sent now */
  remainingMs(): number {
    return Math.max(this.#untilMs - performance.now(), 0);
  }

  /** Records a failed request. Simultaneous failures count once. @returns whether it is the first */
  requestFailed(): boolean {
    if (this.remainingMs() > 0) return false;
    this.#untilMs = performance.now() + this.#backoff.next();
    return true;
  }

  end(): void {
    this.#untilMs = 0;
    this.#backoff.reset();
  }
}
