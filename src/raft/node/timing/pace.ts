// How often a node reads the clock: every tick during requests, writes and votes. An idle node needs fewer
// ticks, and its leader sends fewer heartbeats.
import type { RawNode } from "#raft/core/raw-node.ts";
import type { NodeTiming } from "../raft-node-options.ts";

export interface PaceOptions {
  readonly raw: Pick<RawNode, "setHeartbeatTicks">;
  readonly timing: NodeTiming;
}

/**
 * Time between two heartbeats of an idle leader, and between two ticks of an idle node: this share of the
 * shortest election timeout. Three heartbeats may be late before a follower campaigns.
 */
const QUIET_SHARE = 0.3;
/** Time after the last request or write; followers have heard of its commit by then. */
const CALM_MS = 1000;

export class Pace {
  readonly #options: PaceOptions;
  readonly #restMs: number;
  readonly #heartbeatTicks: { readonly busy: number; readonly quiet: number };
  #wokenAtMs = Number.NEGATIVE_INFINITY;
  #leaderHeardAtMs = Number.NEGATIVE_INFINITY;
  #isQuiet = false;

  constructor(options: PaceOptions) {
    const { tickMs, heartbeatMs, electionFloorMs } = options.timing;
    this.#options = options;
    const busy = Math.ceil(heartbeatMs / tickMs);
    const quiet = Math.max(1, Math.floor((electionFloorMs * QUIET_SHARE) / tickMs));
    this.#heartbeatTicks = { busy, quiet: Math.max(busy, quiet) };
    this.#restMs = quiet * tickMs;
  }

  /** The time until the next tick, unless an input comes first. */
  get nextTickMs(): number {
    return this.#isQuiet ? this.#restMs : this.#options.timing.tickMs;
  }

  /** A message other than a heartbeat has come. */
  wake(nowMs: number): void {
    this.#wokenAtMs = nowMs;
    this.#change(false);
  }

  heardLeader(nowMs: number): void {
    this.#leaderHeardAtMs = nowMs;
  }

  /**
   * Call every tick.
   * @param needsLeader slow down only if a leader was heard within half the shortest election timeout
   * @param isSettled nothing is being written, applied or waited for
   */
  evaluate(nowMs: number, { needsLeader, isSettled }: { needsLeader: boolean; isSettled: boolean }): void {
    const isLed = !needsLeader || nowMs - this.#leaderHeardAtMs < this.#options.timing.electionFloorMs / 2;
    this.#change(isLed && isSettled && nowMs - this.#wokenAtMs >= CALM_MS);
  }

  #change(isQuiet: boolean): void {
    if (isQuiet === this.#isQuiet) return;
    this.#isQuiet = isQuiet;
    this.#options.raw.setHeartbeatTicks(this.#heartbeatTicks[isQuiet ? "quiet" : "busy"]);
  }
}
