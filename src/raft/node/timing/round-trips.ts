// Round-trip times of heartbeats, one measurement at a time for each peer (as in TCP, RFC 6298 §3): responses
// that were delayed together by an outage arrive together, and count as one observation.

/** Rounds of heartbeats whose start is remembered; a later response says nothing about the network. */
const ROUNDS = 64;

export class RoundTrips {
  readonly #rounds: { round: number; sentAtMs: number }[] = [];
  /** When each peer's last measured response came. */
  readonly #measuredAtMs = new Map<number, number>();

  leaves(round: number, nowMs: number): void {
    if (this.#rounds[round % ROUNDS]?.round !== round) {
      this.#rounds[round % ROUNDS] = { round, sentAtMs: nowMs };
    }
  }

  /** @returns how long it took; undefined: nothing new is learned */
  responded(peer: number, round: number, nowMs: number): number | undefined {
    const sent = this.#rounds[round % ROUNDS];
    if (sent?.round !== round) return undefined;
    if (sent.sentAtMs < (this.#measuredAtMs.get(peer) ?? Number.NEGATIVE_INFINITY)) return undefined;
    this.#measuredAtMs.set(peer, nowMs);
    return nowMs - sent.sentAtMs;
  }

  forgetPeersBut(peers: ReadonlySet<number>): void {
    for (const peer of this.#measuredAtMs.keys()) if (!peers.has(peer)) this.#measuredAtMs.delete(peer);
  }
}
