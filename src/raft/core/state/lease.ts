// How long a leader may serve reads alone (thesis §6.4.1): from the start of the last heartbeat round that a
// quorum acknowledged, for as long as those followers withhold their votes. Only `readMode: "lease"` uses it;
// it relies on clocks.

/** Margin for clocks that run at different speeds, and for the two ticks that rounding can take. */
function usableTicks(electionTicks: number): number {
  return electionTicks - Math.max(2, Math.ceil(electionTicks / 10));
}

export class Lease {
  #rounds: { round: number; tick: number }[] = [];
  #start: number | undefined;
  #revoked = false;

  /** A round of heartbeats goes out at `tick`. Rounds too old to give a lease are forgotten. */
  beginRound(round: number, tick: number, electionTicks: number): void {
    while ((this.#rounds[0]?.tick ?? tick) <= tick - electionTicks) this.#rounds.shift();
    // The first of several rounds within a tick stands for all: any response to a later one covers it.
    if (this.#rounds.at(-1)?.tick !== tick) this.#rounds.push({ round, tick });
  }

  /** A quorum has acknowledged `round`. */
  confirm(round: number): void {
    while (this.#rounds[0] !== undefined && this.#rounds[0].round <= round) {
      this.#start = this.#rounds.shift()?.tick;
    }
  }

  holds(tick: number, electionTicks: number): boolean {
    if (this.#revoked || this.#start === undefined) return false;
    return tick - this.#start < usableTicks(electionTicks);
  }

  /** Time passed that ticks did not count, or quorums changed: earlier promises no longer hold. */
  suspend(): void {
    this.#rounds = [];
    this.#start = undefined;
  }

  /** Voters were told to elect another node, which may campaign at any time: no lease again in this term. */
  revoke(): void {
    this.#revoked = true;
  }

  /** Call when the term or role changes. */
  clear(): void {
    this.suspend();
    this.#revoked = false;
  }
}
