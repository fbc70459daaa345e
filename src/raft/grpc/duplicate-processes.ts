// Tells a restarted peer from a second process on a copy of its data. Both use the same Raft ID, but only in
// the second case does the previously connected process keep responding.
import type { Clock } from "#lib/base/clock.ts";
import type { Responding } from "./peer-link.ts";

/** `unclear`: the caller should retry shortly. */
export type CallerVerdict = "welcome" | "unclear" | "impostor";

export interface Caller {
  /** A random number of the process; 0: its version sends none. */
  readonly process: number;
  /** The caller reports a different address than the peer had. */
  readonly hasMoved: boolean;
}

/** A process at a new address waits this many pings, since the one at the old address may start later. */
const PINGS_AFTER_MOVE = 5;

export class DuplicateProcesses {
  readonly #clock: Pick<Clock, "monotonicMs">;
  readonly #pingMs: number;
  #newcomer = { process: 0, sinceMs: 0 };

  /** @param pingMs the ping interval */
  constructor(clock: Pick<Clock, "monotonicMs">, pingMs: number) {
    this.#clock = clock;
    this.#pingMs = pingMs;
  }

  /** @param responding the process that responds to this node's own calls to the peer */
  evaluate({ process, hasMoved }: Caller, responding: readonly (Responding | undefined)[]): CallerVerdict {
    const rivals = responding.filter((one) => one && one.process !== 0 && one.process !== process);
    if (process === 0 || (rivals.length === 0 && !hasMoved)) return "welcome";
    const nowMs = this.#clock.monotonicMs();
    if (this.#newcomer.process !== process) this.#newcomer = { process, sinceMs: nowMs };
    if (rivals.length === 0) {
      return nowMs - this.#newcomer.sinceMs < PINGS_AFTER_MOVE * this.#pingMs ? "unclear" : "welcome";
    }
    // A response that was in flight when the new process called proves nothing; the next one does.
    const provenAtMs = this.#newcomer.sinceMs + this.#pingMs;
    return rivals.some((one) => one && one.heardAtMs > provenAtMs) ? "impostor" : "unclear";
  }
}
