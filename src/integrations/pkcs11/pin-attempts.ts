// Limits how many different PINs API users can try on a library. Every wrong PIN is a guess at the PIN of a
// token that others share, and counts toward that token's lockout.
import { sha256 } from "#lib/crypto/sha256.ts";
import { LibraryError, type TokenAccess, TokenError } from "./token-work.ts";

const MAX_FAILURES = 3;
const WINDOW_MINUTES = 60;

export class PinAttempts {
  readonly #monotonicMs: () => number;
  /** Digests of token and PIN. They are exempt, so that guesses cannot block keys that are in use. */
  readonly #accepted = new Set<string>();
  /** When each wrong PIN was first sent. */
  readonly #rejected = new Map<string, number>();
  /** Unproven PINs are tried one at a time, so that concurrent guesses cannot exceed the limit. */
  #last: Promise<unknown> = Promise.resolve();
  #round = 0;
  #lastFailure: LibraryError | undefined;

  constructor(monotonicMs: () => number) {
    this.#monotonicMs = monotonicMs;
  }

  /** An operator starts a new round after a PIN change, in which each token may have received its old PIN. */
  enterRound(round: number): void {
    if (round !== this.#round) this.#rejected.clear();
    this.#round = round;
  }

  /** @throws TokenError */
  async run<T>({ token, pin }: TokenAccess, call: () => Promise<T>): Promise<T> {
    const digest = sha256(JSON.stringify([token, pin.toHex()])).toHex();
    if (this.#accepted.has(digest)) return await this.#attempt(digest, call);
    const earlierFailure = this.#lastFailure;
    // Otherwise the timeouts of all waiting calls would add up.
    const attempt = (): Promise<T> =>
      this.#lastFailure === earlierFailure ? this.#attempt(digest, call) : Promise.reject(this.#lastFailure);
    const result = this.#last.then(attempt);
    this.#last = result.catch(() => undefined);
    return await result;
  }

  async #attempt<T>(digest: string, call: () => Promise<T>): Promise<T> {
    if (!this.#accepted.has(digest)) this.#requireBudget(digest);
    try {
      const result = await call();
      this.#accepted.add(digest);
      return result;
    } catch (error) {
      if (error instanceof LibraryError) this.#lastFailure = error;
      if (error instanceof TokenError && error.failure === "PIN refused") {
        this.#accepted.delete(digest);
        this.#rejected.set(digest, this.#rejected.get(digest) ?? this.#monotonicMs());
      }
      throw error;
    }
  }

  #requireBudget(digest: string): void {
    const oldestMs = this.#monotonicMs() - WINDOW_MINUTES * 60_000;
    for (const [one, sentMs] of this.#rejected) if (sentMs <= oldestMs) this.#rejected.delete(one);
    if (this.#rejected.size < MAX_FAILURES || this.#rejected.has(digest)) return;
    throw new TokenError(
      "PIN refused",
      `too many PIN attempts: at most ${MAX_FAILURES} wrong PINs are tried in ${WINDOW_MINUTES} minutes, or until the node receives SIGHUP`,
    );
  }
}
