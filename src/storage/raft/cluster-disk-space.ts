// Applies the rule for disk space (docs/decisions/disk-space.md) to a cluster: which writes its disks accept,
// which entries a follower stores, and who should lead. Nodes report their levels with every batch.
import type { Clock } from "#lib/base/clock.ts";
import { allVoters, type Membership } from "#raft/core/confchange/membership.ts";
import type { PeerBatch } from "#raft/node/ports.ts";
import { byRoom, type DiskSpaceLevel, diskSpaceNumber, diskSpaceOf } from "../disk/disk-space.ts";
import type { NodeStatus } from "../shared/node-status.ts";

interface PeerDisk {
  readonly level: DiskSpaceLevel;
  /** Whether it could lead, apart from its disk. */
  readonly isEligible: boolean;
  readonly heardAtMs: number;
}

/** Several heartbeats. A silent member stores nothing, whatever room it has. */
const SILENT_MS = 3000;
/** Among nearly full disks, each compaction changes the order for a moment. */
const SETTLE_MS = 2000;

export class ClusterDiskSpace {
  readonly #id: number;
  readonly #status: NodeStatus;
  readonly #clock: Pick<Clock, "monotonicMs">;
  readonly #peers = new Map<number, PeerDisk>();
  #own: DiskSpaceLevel = "ample";
  /** The most room among the other voters that could lead. */
  #best: DiskSpaceLevel = "none";
  #outrankedSinceMs = Number.POSITIVE_INFINITY;

  constructor(id: number, status: NodeStatus, clock: Pick<Clock, "monotonicMs">) {
    this.#id = id;
    this.#status = status;
    this.#clock = clock;
  }

  /** Level of this node's disk at the last check. */
  get own(): DiskSpaceLevel {
    return this.#own;
  }

  /** Whether this node should leave the leadership to a voter with more room. */
  get isOutranked(): boolean {
    const forMs = this.#clock.monotonicMs() - this.#outrankedSinceMs;
    return forMs >= (this.#best === "ample" ? 0 : SETTLE_MS);
  }

  /** Notes the sender's level. @returns the batch as Raft should see it */
  receive(from: number, batch: PeerBatch): PeerBatch {
    const { isEligible, diskRoom, opensTerm } = batch.note;
    const level = diskSpaceOf(diskRoom);
    this.#peers.set(from, { level, isEligible, heardAtMs: this.#clock.monotonicMs() });
    // No read is served until a new leader has committed an entry, so those are stored on any disk.
    const kept = this.#own === "none" && !opensTerm ? withoutData(batch) : batch;
    if (!isEligible || byRoom(level, this.#best) <= 0) return kept;
    return { ...kept, note: { ...kept.note, isEligible: false } };
  }

  /** Reads this node's level, and publishes the cluster's. */
  check(membership: Membership): void {
    const nowMs = this.#clock.monotonicMs();
    const sinceMs = nowMs - SILENT_MS - this.#status.get("slackMs");
    for (const [id, { heardAtMs }] of this.#peers) if (heardAtMs < sinceMs) this.#peers.delete(id);
    this.#own = diskSpaceOf(this.#status.get("diskRoom"));
    this.#best = "none";
    for (const id of allVoters(membership)) {
      const peer = this.#peers.get(id);
      if (peer?.isEligible && byRoom(peer.level, this.#best) < 0) this.#best = peer.level;
    }
    const isOutranked = byRoom(this.#own, this.#best) > 0;
    this.#outrankedSinceMs = isOutranked ? Math.min(this.#outrankedSinceMs, nowMs) : Number.POSITIVE_INFINITY;
    this.#status.set("writeRoom", diskSpaceNumber(this.#ofCluster(membership)));
  }

  /** A leader with a nearly full disk keeps writing if a majority has space, and hands over to it. */
  #ofCluster({ voters, votersOutgoing }: Membership): DiskSpaceLevel {
    if (this.#own === "none") return "none";
    const [incoming, outgoing] = [this.#ofMajority(voters), this.#ofMajority(votersOutgoing)];
    return byRoom(incoming, outgoing) > 0 ? incoming : outgoing;
  }

  /** The worst level among the best majority of the `voters` that respond. */
  #ofMajority(voters: readonly number[]): DiskSpaceLevel {
    const levels = voters.flatMap((id) => (id === this.#id ? this.#own : (this.#peers.get(id)?.level ?? [])));
    const needed = Math.min(Math.floor(voters.length / 2), levels.length - 1);
    return levels.sort(byRoom)[needed] ?? "ample";
  }
}

/** A follower without space falls behind. It still votes, hears its leader, and stores Raft's own entries. */
function withoutData({ messages, note }: PeerBatch): PeerBatch {
  const isTaken = (message: PeerBatch["messages"][number]): boolean =>
    message.kind === "append"
      ? message.entries.every(({ kind, data }) => kind !== "data" || data.length === 0)
      : message.kind !== "snapshot";
  return { messages: messages.filter(isTaken), note };
}
