// Promise timeouts. All have the same length, so the oldest expires first and one timer is enough.
import { ChurnMap } from "#lib/base/churn-map.ts";

interface Wait {
  endsAtMs: number;
  end(): void;
}

export class Deadlines {
  readonly #lengthMs: number;
  /** Oldest first. */
  readonly #waits = new ChurnMap<number, Wait>();
  #begun = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(lengthMs: number) {
    this.#lengthMs = lengthMs;
  }

  /** Rejects with `late`'s error at the time limit. The work itself is not canceled. */
  within<T>(work: Promise<T>, late: () => Error): Promise<T> {
    return new Promise((resolve, reject) => {
      const wait = ++this.#begun;
      this.#waits.set(wait, { endsAtMs: performance.now() + this.#lengthMs, end: () => reject(late()) });
      if (this.#timer === undefined) this.#arm(this.#lengthMs);
      work.then(
        (value) => {
          this.#waits.delete(wait);
          resolve(value);
        },
        (error: unknown) => {
          this.#waits.delete(wait);
          reject(error);
        },
      );
    });
  }

  #arm(delayMs: number): void {
    this.#timer = setTimeout(() => this.#sweep(), delayMs);
    // The work keeps the process alive; the timer need not.
    this.#timer.unref();
  }

  #sweep(): void {
    this.#timer = undefined;
    const nowMs = performance.now();
    for (const [wait, { endsAtMs, end }] of this.#waits.entries()) {
      if (endsAtMs > nowMs) {
        this.#arm(Math.ceil(endsAtMs - nowMs));
        return;
      }
      this.#waits.delete(wait);
      end();
    }
  }
}
