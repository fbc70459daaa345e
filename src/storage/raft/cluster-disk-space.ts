// Whether the cluster can store more: a write needs a majority's disks. Nodes report theirs with every batch.
import type { Membership } from "#raft/core/confchange/membership.ts";
import type { PeerBatch } from "#raft/node/ports.ts";
import { type DiskSpaceLevel, diskSpaceNumber, diskSpaceOf } from "../disk/disk-space.ts";
import type { NodeStatus } from "../shared/node-status.ts";

export class ClusterDiskSpace {
  readonly #id: number;
  readonly #status: NodeStatus;
  readonly #peers = new Map<number, number>();
  #own: DiskSpaceLevel = "ample";

  constructor(id: number, status: NodeStatus) {
    this.#id = id;
    this.#status = status;
  }

  /** Level of this node's disk at the last check. */
  get own(): DiskSpaceLevel {
    return this.#own;
  }

  /**
   * Reads the sender's disk state from a batch. A follower without space accepts no entries: it falls behind,
   * and still votes and hears its leader.
   */
  receive(from: number, batch: PeerBatch): PeerBatch {
    const { diskRoom } = batch.note;
    if (diskRoom === 0) this.#peers.delete(from);
    else this.#peers.set(from, diskRoom);
    return this.#own === "none" ? withoutEntries(batch) : batch;
  }

  /** Publishes the levels. @returns whether this node's disk became nearly full since the last check */
  check(membership: Membership): boolean {
    const before = this.#own;
    this.#own = diskSpaceOf(this.#status.get("diskRoom"));
    this.#status.set("writeRoom", this.#ofCluster(membership));
    return before === "ample" && this.#own !== "ample";
  }

  /** A leader with a nearly full disk keeps writing if a majority has space, and hands over to it. */
  #ofCluster({ voters, votersOutgoing }: Membership): number {
    const own = diskSpaceNumber(this.#own);
    if (this.#own === "none") return own;
    const outgoing = votersOutgoing.length === 0 ? 0 : this.#ofMajority(votersOutgoing, own);
    return Math.max(this.#ofMajority(voters, own), outgoing);
  }

  /** The worst level among the best majority of `voters`. */
  #ofMajority(voters: readonly number[], own: number): number {
    const levels = voters.map((id) => (id === this.#id ? own : (this.#peers.get(id) ?? 0)));
    return levels.toSorted((a, b) => a - b)[Math.floor(voters.length / 2)] ?? 0;
  }
}

function withoutEntries({ messages, note }: PeerBatch): PeerBatch {
  const isTaken = (message: PeerBatch["messages"][number]): boolean =>
    message.kind !== "snapshot" && (message.kind !== "append" || message.entries.length === 0);
  return { messages: messages.filter(isTaken), note };
}
