// Ticks the Raft node at the time that it requests, and immediately on seal or unseal.
import type { NodeStatus } from "#storage/shared/node-status.ts";

export interface TickerOptions {
  readonly status: Pick<NodeStatus, "announcements" | "changed">;
  /** The time from the last tick to the next. */
  readonly nextTickMs: () => number;
  /** Runs in the check phase, so that pending messages arrive first. `sleptMs` excludes any delay. */
  readonly tick: (sleptMs: number) => void;
}

export class Ticker {
  readonly #options: TickerOptions;
  readonly #closing = new AbortController();
  #timer: NodeJS.Timeout | undefined;
  #immediate: NodeJS.Immediate | undefined;
  #tickedAtMs = performance.now();
  #sleepMs = 0;

  constructor(options: TickerOptions) {
    this.#options = options;
  }

  start(): void {
    this.schedule();
    void this.#watch();
  }

  /** Call when `nextTickMs` may have changed. */
  schedule(): void {
    if (this.#immediate !== undefined || this.#closing.signal.aborted) return;
    const sleepMs = this.#options.nextTickMs();
    if (Math.abs(sleepMs - this.#sleepMs) < 1) return;
    this.#sleepMs = sleepMs;
    clearTimeout(this.#timer);
    const leftMs = this.#tickedAtMs + sleepMs - performance.now();
    if (leftMs <= 0) this.#tickSoon();
    // A timer can fire a millisecond early, and the node would then have to wake again.
    else this.#timer = setTimeout(this.#tickSoon, Math.ceil(leftMs) + 1);
  }

  close(): void {
    this.#closing.abort();
    clearTimeout(this.#timer);
    clearImmediate(this.#immediate);
  }

  readonly #tickSoon = (): void => {
    this.#immediate ??= setImmediate(this.#tick);
  };

  readonly #tick = (): void => {
    const nowMs = performance.now();
    const sleptMs = Math.round(Math.min(this.#sleepMs, nowMs - this.#tickedAtMs));
    this.#immediate = undefined;
    this.#tickedAtMs = nowMs;
    this.#sleepMs = 0;
    try {
      this.#options.tick(sleptMs);
    } finally {
      // The thread survives a tick that finds damage, and must keep ticking for the repair.
      this.schedule();
    }
  };

  async #watch(): Promise<void> {
    const { status } = this.#options;
    const { signal } = this.#closing;
    for (let seen = status.announcements; ; seen = status.announcements) {
      await status.changed(seen, signal);
      if (signal.aborted) return;
      this.#tickSoon();
    }
  }
}
