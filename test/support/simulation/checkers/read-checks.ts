// Invariants when a read is let through (thesis §6.4), judged from outside: every entry that was committed anywhere
// before it was asked for is there, and a quorum has taken its leader for leader since.
import type { Message } from "#raft/core/message.ts";
import type { RaftReplicatedNode } from "#storage/raft/raft-replicated-node.ts";
import { Violation } from "../world/violation.ts";
import type { VirtualTime } from "../world/virtual-time.ts";
import type { ClusterHistory } from "./cluster-history.ts";
import { isQuorum } from "./quorums.ts";

export interface ReadFloor {
  readonly committed: number;
  /** By the leader that is asked. */
  readonly applied: number;
  readonly askedAtMs: number;
}

export class ReadChecks {
  readonly #history: ClusterHistory;
  readonly #time: VirtualTime;
  /** When a follower last answered a leader's heartbeat, by follower, leader and term. */
  readonly #respondedAtMs = new Map<string, number>();

  constructor(history: ClusterHistory, time: VirtualTime) {
    this.#history = history;
    this.#time = time;
  }

  sent(message: Message): void {
    if (message.kind !== "heartbeat-response") return;
    this.#respondedAtMs.set(`${message.from}/${message.to}/${message.term}`, this.#time.nowMs);
  }

  /** A read is asked for now. */
  floor({ machine }: RaftReplicatedNode): ReadFloor {
    const { committed } = this.#history;
    return { committed, applied: machine.applied.index, askedAtMs: this.#time.nowMs };
  }

  opened(id: number, { log: raft, machine }: RaftReplicatedNode, floor: ReadFloor): void {
    const { committed, applied, askedAtMs } = floor;
    const { index } = machine.applied;
    if (index < committed) {
      throw new Violation(
        "reads see what was committed before",
        `node ${id} reads at ${index}, not ${committed}`,
      );
    }
    // The answer to the asker is on its way for a moment: who has lost its leadership meanwhile had it then.
    const { role, term } = raft.role;
    if (role !== "leader") return;
    const hasAnswered = (voter: number): boolean =>
      voter === id || (this.#respondedAtMs.get(`${voter}/${id}/${term}`) ?? -1) >= askedAtMs;
    if (isQuorum(raft.status().membership, hasAnswered)) return;
    // A change that came into force since the quorum answered may ask for more.
    for (let before = applied; before < index; before++) {
      const membership = this.#history.reference.membershipAt(before);
      if (membership !== undefined && isQuorum(membership, hasAnswered)) return;
    }
    throw new Violation("a quorum confirms each read again", `not those of node ${id} in term ${term}`);
  }
}
