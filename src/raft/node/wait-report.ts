// Tells the operator what a node without a leader waits for, since only the operator can end some waits.
import type { ElectionWait } from "./ports.ts";

/** Longer than an election or an ordinary start of a cluster. */
const REPORT_AFTER_MS = 15_000;

export class WaitReport {
  readonly #report: (wait: ElectionWait) => void;
  #state: ElectionWait["state"] | undefined;
  #dueAtMs = Number.POSITIVE_INFINITY;

  constructor(report: (wait: ElectionWait) => void) {
    this.#report = report;
  }

  /** @param wait `undefined`: the node has a leader, or no cluster */
  tick(nowMs: number, wait: ElectionWait | undefined): void {
    if (wait?.state !== this.#state) this.#dueAtMs = nowMs + REPORT_AFTER_MS;
    this.#state = wait?.state;
    if (wait === undefined || nowMs < this.#dueAtMs) return;
    this.#dueAtMs = Number.POSITIVE_INFINITY;
    this.#report(wait);
  }
}
