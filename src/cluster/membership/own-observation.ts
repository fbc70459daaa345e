// What this node announces to the members about its health.
import type { Observation } from "#raft/grpc/peer-protocol.ts";

export class OwnObservation {
  readonly #announce: () => void;
  #reported: Observation = { conditions: [], withoutRaft: [], withoutForwarding: [] };
  #hangs = false;

  constructor(announce: () => void) {
    this.#announce = announce;
  }

  get current(): Observation {
    const { conditions } = this.#reported;
    return this.#hangs
      ? { ...this.#reported, conditions: [...conditions, "node-unchecked"] }
      : this.#reported;
  }

  /** From the first request thread. */
  report(observation: Observation): void {
    this.#reported = observation;
    this.#announce();
  }

  /** A request thread that hangs cannot report that itself. */
  setHanging(hangs: boolean): void {
    if (hangs === this.#hangs) return;
    this.#hangs = hangs;
    this.#announce();
  }
}
