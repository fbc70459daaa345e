// A node that others cannot connect to hears no leader, but may still reach one. It offers requests to the
// voters in turn, and stays with the one that executes them. That is safe: a non-leader executes nothing.
import type { Leader } from "./outcome.ts";

export interface LeaderGuessOptions {
  /** This node takes part in the cluster, and knows no leader. */
  readonly isLost: () => boolean;
  /** The voters whose connections respond. */
  readonly candidates: () => readonly Leader[];
  readonly nowMs: () => number;
}

/** An ordinary election is over by then, and a frozen leader's connection is known to be silent. */
const AFTER_MS = 1500;
/** Keeps the waiting requests of a cluster without a leader from circulating. */
const PAUSE_MS = 100;

export class LeaderGuess {
  readonly #options: LeaderGuessOptions;
  /** `undefined` while a leader is known. */
  #fromMs: number | undefined;
  #last = 0;

  constructor(options: LeaderGuessOptions) {
    this.#options = options;
  }

  /** Must be called several times a second. */
  current(): Leader | undefined {
    const { isLost, candidates, nowMs } = this.#options;
    this.#fromMs = isLost() ? (this.#fromMs ?? nowMs() + AFTER_MS) : undefined;
    if (this.#fromMs === undefined || nowMs() < this.#fromMs) return undefined;
    const sorted = candidates().toSorted((a, b) => a.id - b.id);
    return sorted.find(({ id }) => id > this.#last) ?? sorted[0];
  }

  /** This member did not execute a request. */
  failed(id: number): void {
    if (this.current()?.id !== id) return;
    this.#last = id;
    this.#fromMs = this.#options.nowMs() + PAUSE_MS;
  }
}
