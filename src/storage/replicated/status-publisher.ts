// Writes the node's status to shared memory, in an order that never shows a non-leader as an open leader.
import { allVoters, type Membership } from "#raft/core/confchange/membership.ts";
import type { LogRole } from "../ordered-log.ts";
import type { NodeStatus } from "../shared/node-status.ts";
import type { StateMachine } from "../state/state-machine.ts";

export class StatusPublisher {
  readonly #id: number;
  readonly #status: NodeStatus;

  constructor(id: number, status: NodeStatus) {
    this.#id = id;
    this.#status = status;
  }

  /** A new role, or the same one in another term: not open either way. */
  role({ role, term, leader }: LogRole): void {
    const status = this.#status;
    status.set("openTerm", 0);
    status.setRole("follower");
    status.set("term", term);
    status.set("leader", leader);
    if (leader !== 0) status.set("hasKnownLeader", 1);
    if (role === "leader") status.setRole("leader");
    else if (role !== "follower") status.setRole("candidate");
    status.set("leaderSinceMs", 0);
  }

  open(term: number, logTimeMs: number): void {
    this.#status.set("leaderSinceMs", logTimeMs);
    this.#status.set("openTerm", term);
  }

  committed(index: number): void {
    this.#status.set("commitIndex", index);
  }

  applied(machine: StateMachine): void {
    this.#status.set("versionOffset", machine.versionAt(0));
    this.#status.set("restoredAt", machine.restoredAt);
    this.#status.set("expiring", machine.applied.expiring);
    this.#status.set("appliedIndex", machine.position);
  }

  membership(membership: Membership): void {
    const others = allVoters(membership).filter((id) => id !== this.#id);
    this.#status.set("votersBeside", others.length);
  }

  /** Called before and after the whole state is replaced: every cache must be dropped. */
  replaced(): void {
    this.#status.add("generation", 1);
  }
}
