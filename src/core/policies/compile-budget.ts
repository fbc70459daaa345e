// Limits the ACLs that one turn of the event loop compiles. After a cache is emptied, all active callers need
// theirs at once, and a leader steps down if its request threads stop responding.
import { setImmediate as nextTurn } from "node:timers/promises";

/** Of compiled rules: about 5,000 paths, or 15 ms. */
const BYTES_PER_TURN = 2 * 1024 * 1024;

export class CompileBudget {
  readonly #waiting: (() => void)[] = [];
  #bytes = 0;

  get isUsedUp(): boolean {
    return this.#bytes >= BYTES_PER_TURN;
  }

  spend(bytes: number): void {
    if (this.#bytes === 0)
      setImmediate(() => {
        this.#bytes = 0;
      });
    this.#bytes += bytes;
  }

  /** Always yields first, so that waiters resume in order and each sees what the previous one spent. */
  available(): Promise<void> {
    void this.#resumeOldest();
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  /** Not necessarily its own caller: a loop that runs before the reset in each turn never finds room. */
  async #resumeOldest(): Promise<void> {
    do await nextTurn();
    while (this.isUsedUp);
    this.#waiting.shift()?.();
  }
}
