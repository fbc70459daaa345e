// Ticks the Raft node at the interval that it requests, and immediately on seal or unseal.
import type { NodeStatus } from "#storage/shared/node-status.ts";

export interface TickerOptions {
  readonly status: Pick<NodeStatus, "announcements" | "changed">;
  /** Runs in the check phase, so that pending messages arrive first. `everyMs`: since the last tick */
  readonly tick: (everyMs: number) => void;
}

export class Ticker {
  readonly #options: TickerOptions;
  readonly #closing = new AbortController();
  #timer: NodeJS.Timeout | undefined;
  #everyMs = 0;

  constructor(options: TickerOptions) {
    this.#options = options;
  }

  start(everyMs: number): void {
    this.pace(everyMs);
    void this.#watch();
  }

  pace(everyMs: number): void {
    if (everyMs === this.#everyMs || this.#closing.signal.aborted) return;
    clearInterval(this.#timer);
    this.#everyMs = everyMs;
    this.#timer = setInterval(() => setImmediate(this.#options.tick, everyMs), everyMs);
  }

  close(): void {
    this.#closing.abort();
    clearInterval(this.#timer);
  }

  async #watch(): Promise<void> {
    const { status, tick } = this.#options;
    const { signal } = this.#closing;
    for (let seen = status.announcements; ; seen = status.announcements) {
      await status.changed(seen, signal);
      if (signal.aborted) return;
      // Waits for other changes of the same turn.
      await new Promise(setImmediate);
      if (!signal.aborted) tick(0);
    }
  }
}
