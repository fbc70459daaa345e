// The one owner of whether a node takes part in its cluster. A repair and a DR failover both take the node
// out of Raft and change its data, so the table of transitions keeps them apart.
import type { Halt } from "#cluster/membership/node-file.ts";
import { assert } from "#lib/base/assert.ts";
import type { FailoverHalt, NodeStatus } from "#storage/shared/node-status.ts";

export type NodeMode =
  /** Recovers log and state, after the process has started or a halt has ended. */
  | { readonly kind: "starting" }
  | { readonly kind: "running" }
  /** The state is damaged. The node serves nothing, but stays in Raft until another one leads. */
  | { readonly kind: "handing-over"; readonly reason: string }
  /** Out of Raft until it has the state of a peer. */
  | { readonly kind: "repairing"; readonly reason: string }
  /** A DR failover is stopping the node, which still applies its committed entries. */
  | { readonly kind: "halting"; readonly halt: Halt }
  /** Out of Raft until the DR failover is complete or canceled. */
  | { readonly kind: "halted"; readonly halt: Halt }
  /** The process is shutting down. A halt stays in force. */
  | { readonly kind: "closing" | "closed"; readonly halt: Halt | undefined };

export type ModeKind = NodeMode["kind"];

const NEXT: Readonly<Record<ModeKind, readonly ModeKind[]>> = {
  starting: ["running", "repairing", "halted", "closed"],
  running: ["handing-over", "repairing", "halting", "closing"],
  "handing-over": ["repairing", "closing"],
  repairing: ["running", "closed"],
  // One halt may replace another, as when a pledged node learns that another site has failed over.
  halting: ["halting", "halted", "closing"],
  halted: ["halted", "starting", "closed"],
  closing: ["closed"],
  closed: [],
};

const PUBLISHED: Readonly<Record<Halt["kind"], FailoverHalt>> = {
  pledged: "pending",
  leads: "pending",
  follows: "replaced",
  rival: "replaced",
};

export class NodeLifecycle {
  readonly #status: NodeStatus;
  #mode: NodeMode;

  /** @param halt as the previous process has recorded it */
  constructor(status: NodeStatus, halt: Halt | undefined) {
    this.#status = status;
    this.#mode = halt ? { kind: "halted", halt } : { kind: "starting" };
    this.#publish();
  }

  get mode(): NodeMode {
    return this.#mode;
  }

  is(kind: ModeKind): boolean {
    return this.#mode.kind === kind;
  }

  /** Why a DR failover has stopped this node. */
  get halt(): Halt | undefined {
    return "halt" in this.#mode ? this.#mode.halt : undefined;
  }

  get isRepairing(): boolean {
    return this.is("handing-over") || this.is("repairing");
  }

  get isShuttingDown(): boolean {
    return this.is("closing") || this.is("closed");
  }

  /** The Raft node has started, and has not stopped yet. */
  get isInRaft(): boolean {
    return this.is("running") || this.is("handing-over") || this.is("halting") || this.is("closing");
  }

  /** A halted node's data must not change, and may belong to another cluster epoch than the peer's. */
  get hearsPeers(): boolean {
    return this.isInRaft && this.halt === undefined;
  }

  /**
   * In other modes, the state may be damaged or belong to another cluster epoch. A pledge changes neither,
   * and the failover cannot continue before a damaged node of the site has fetched a state.
   */
  get maySendState(): boolean {
    return this.is("running") || this.halt?.kind === "pledged";
  }

  /** Changes the mode, and publishes it to the other threads. @throws InvariantError */
  enter(next: NodeMode): void {
    const { kind } = this.#mode;
    assert(NEXT[kind].includes(next.kind), `a node cannot go from ${kind} to ${next.kind}`);
    this.#mode = next;
    this.#publish();
  }

  #publish(): void {
    const status = this.#status;
    status.setHalt(this.halt ? PUBLISHED[this.halt.kind] : "none");
    status.set("repairsState", Number(this.isRepairing));
    if (this.isInRaft) return;
    status.set("openTerm", 0);
    status.setRole("follower");
    status.set("leader", 0);
  }
}
