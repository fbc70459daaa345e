// What this node announces to the members about its health.
import type { Observation } from "#raft/grpc/peer-protocol.ts";
import { MOVED } from "./node-place.ts";

/** What the consensus thread knows while a request thread hangs, as one does that audits to a hung disk. */
const OF_HANGS = { none: [], thread: ["node-unchecked"], disk: ["node-unchecked", "disk-stalled"] } as const;

export type Hang = keyof typeof OF_HANGS;

export class OwnObservation {
  readonly #announce: () => void;
  readonly #isMoved: () => boolean;
  #reported: Observation = { conditions: [], withoutRaft: [], withoutForwarding: [] };
  #hang: Hang = "none";

  constructor(announce: () => void, isMoved: () => boolean) {
    this.#isMoved = isMoved;
    this.#announce = announce;
  }

  get current(): Observation {
    const conditions = new Set([...this.#reported.conditions, ...OF_HANGS[this.#hang]]);
    if (this.#isMoved()) conditions.add(MOVED);
    return { ...this.#reported, conditions: [...conditions] };
  }

  /** From the first request thread. */
  report(observation: Observation): void {
    this.#reported = observation;
    this.#announce();
  }

  /** A request thread that hangs cannot report that itself. */
  setHang(hang: Hang): void {
    if (hang === this.#hang) return;
    this.#hang = hang;
    this.#announce();
  }
}
