// Checks that a peer still responds to pings. A firewall may drop a connection silently, which TCP alone
// notices only after 15 minutes.

export interface PingMonitorOptions {
  readonly pingMs: number;
  /** The slack of the cluster. */
  readonly slackMs: () => number;
  /** Sends a ping. `done` gets `undefined` if no response will come. */
  readonly ping: (done: (roundTripMs: number | undefined) => void) => void;
}

/** A longer gap between two checks means that this process stalled and may have unread responses. */
const MAX_GAP_MS = 250;
/** A request thread can be much slower than Raft's, so slow pings add slack too. */
const SLACK_FACTOR = 4;
const MAX_SLACK_MS = 30_000;

export class PingMonitor {
  readonly #options: PingMonitorOptions;
  #checkedAtMs: number;
  #silentMs = 0;
  #slackMs = 0;
  /** When the last ping was sent, and when the last successful one was. */
  #askedAtMs: number;
  #aliveAtMs: number;

  /** @param nowMs when the other end was last heard */
  constructor(options: PingMonitorOptions, nowMs: number) {
    this.#options = options;
    this.#checkedAtMs = nowMs;
    this.#askedAtMs = nowMs;
    this.#aliveAtMs = nowMs;
  }

  /** Time since the last response, as of the last check. */
  get silentMs(): number {
    return this.#silentMs;
  }

  /** Added to the limits on silence. */
  get slackMs(): number {
    return this.#slackMs;
  }

  /** The earliest time at which the peer's silence can reach `limitMs`. */
  silentAtMs(limitMs: number): number {
    return this.#checkedAtMs + limitMs - this.#silentMs;
  }

  /** To be called several times in each `pingMs`. @returns whether it has sent a ping */
  check(nowMs: number): boolean {
    this.#silentMs += Math.min(nowMs - this.#checkedAtMs, MAX_GAP_MS);
    this.#checkedAtMs = nowMs;
    this.#slackMs = Math.max(this.#slackMs, this.#options.slackMs());
    const isDue = nowMs - this.#askedAtMs >= this.#options.pingMs;
    if (isDue) this.#ask(nowMs);
    return isDue;
  }

  /** Whether a ping sent at `sinceMs` or later got a response. Sends one if none was sent. */
  isAliveSince(sinceMs: number, nowMs: number): boolean {
    if (this.#askedAtMs < sinceMs) this.#ask(nowMs);
    return this.#aliveAtMs >= sinceMs;
  }

  #ask(nowMs: number): void {
    this.#askedAtMs = nowMs;
    this.#options.ping((roundTripMs) => {
      if (roundTripMs === undefined) return;
      this.#aliveAtMs = nowMs;
      const neededMs = Math.min(SLACK_FACTOR * (roundTripMs - this.#options.pingMs), MAX_SLACK_MS);
      // Falls by less than the silence that ends here, so the link outlasts any deadline sent to the peer.
      this.#slackMs = Math.max(0, neededMs, this.#slackMs - this.#silentMs / 2);
      this.#silentMs = 0;
    });
  }
}
