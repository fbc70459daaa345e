// Raft as the log of a node: its members vote for a leader and keep the entries on their own disks.
import type { Clock } from "#lib/base/clock.ts";
import type {
  ElectionWait,
  NodeAlarm,
  PeerBatch,
  PeerNote,
  StateMachinePort,
  Transport,
} from "#raft/node/ports.ts";
import { RaftNode } from "#raft/node/raft-node.ts";
import type { CoreLimits, NodeTiming, RaftNodeOptions } from "#raft/node/raft-node-options.ts";
import { diskSpaceNumber } from "../disk/disk-space.ts";
import type { LogUser, OrderedLog } from "../ordered-log.ts";
import type { NodeLimits, NodeStart } from "../replicated/replicated-node-options.ts";
import type { NodeStatus } from "../shared/node-status.ts";
import { ClusterDiskSpace } from "./cluster-disk-space.ts";
import { LogCompaction } from "./log-compaction.ts";
import { decodeNodeMark, encodeNodeMark } from "./recovery/recovery-marks.ts";

export interface RaftLogOptions
  extends Pick<RaftNodeOptions, "id" | "random" | "log" | "transport" | "snapshots"> {
  readonly clock: Clock;
  readonly status: NodeStatus;
  readonly limits: RaftLimits;
  readonly meter?: RaftMeter;
  readonly start: NodeStart;
  readonly onAlarm: (alarm: NodeAlarm) => void;
  /**
   * The leader steps down: no entry was acknowledged for `stillMs`, though writes wait and members respond.
   */
  readonly onStuck?: (stillMs: number) => void;
  readonly onWaiting?: (wait: ElectionWait) => void;
}

export interface RaftLimits extends NodeLimits {
  readonly core: CoreLimits;
  readonly timing: Partial<NodeTiming>;
  /** Newest entries kept in memory. */
  readonly cacheBytes: number;
}

export interface RaftMeter {
  sent(peer: number, batch: PeerBatch): void;
  received(peer: number, batch: PeerBatch): void;
}

type DiskNote = Pick<PeerNote, "diskRoom" | "opensTerm">;

export class RaftLog extends RaftNode implements OrderedLog {
  readonly checkpoints: LogCompaction;
  readonly #options: RaftLogOptions;
  readonly #diskSpace: ClusterDiskSpace;

  constructor(options: RaftLogOptions, user: LogUser) {
    const { id, status, clock, log, limits } = options;
    const diskSpace = new ClusterDiskSpace(id, status, clock);
    const diskNote = (): DiskNote => ({
      diskRoom: diskSpaceNumber(diskSpace.own),
      opensTerm: this.#opensTerm,
    });
    super(nodeOptions(options, user, diskNote));
    this.#options = options;
    this.#diskSpace = diskSpace;
    this.checkpoints = new LogCompaction({
      log,
      limits: limits.checkpoints,
      applied: () => ({ index: this.applied, membership: this.membership }),
      needs: () => this.logNeeds(),
      acknowledged: () => this.acknowledged,
      level: () => diskSpace.own,
    });
  }

  get pendingBytes(): number {
    return this.#options.log.pendingBytes;
  }

  /** A sole voter campaigns immediately. */
  start(): void {
    this.#noteUnclean();
    const { voters, votersOutgoing } = this.membership;
    if (voters.length === 1 && votersOutgoing.length === 0) this.campaign();
  }

  override tick(): void {
    super.tick();
    this.#options.status.set("slackMs", this.slackMs);
    const before = this.#diskSpace.own;
    this.#diskSpace.check(this.membership);
    // Any write makes the log release its spare segments.
    if (this.#diskSpace.own !== "ample" && before === "ample") this.checkpoints.settle(() => {});
  }

  override setRequestsStalled(isStalled: boolean, reason?: string): void {
    if (isStalled || !this.#diskSpace.isOutranked) super.setRequestsStalled(isStalled, reason);
    else super.setRequestsStalled(true, "the leader's disk is nearly full");
  }

  override receive(from: number, batch: PeerBatch): void {
    this.#options.meter?.received(from, batch);
    super.receive(from, this.#diskSpace.receive(from, batch));
  }

  /** Whether this node leads, and has not committed an entry of its term yet. */
  get #opensTerm(): boolean {
    const { role, term } = this.role;
    return role === "leader" && this.#options.log.term(this.committed) !== term;
  }

  /** Records in the log, before the state changes, that a stop without `close` is no longer clean. */
  #noteUnclean(): void {
    const { log } = this.#options;
    if (log.mark === undefined || !decodeNodeMark(log.mark.data).isClean) return;
    const data = encodeNodeMark({ ...decodeNodeMark(log.mark.data), isClean: false });
    log.write({ snapshot: { ...log.mark, data } }, () => {});
  }
}

function nodeOptions(options: RaftLogOptions, user: LogUser, diskNote: () => DiskNote): RaftNodeOptions {
  const { id, random, clock, log, transport, snapshots, start, limits, meter } = options;
  return {
    id,
    random,
    clock,
    log,
    transport: meteredTransport(transport, meter),
    snapshots,
    machine: machineOf(user),
    observer: {
      roleChanged: (role) => user.roleChanged(role),
      committed: (index) => user.committed(index),
      applied: (index, membership) => user.applied(index, membership),
      readReady: (read) => user.readReady(read),
      noteHeard: (from, note) => user.timeNoteReceived(from, note),
      alarm: (alarm) => options.onAlarm(alarm),
      stuck: (stillMs) => options.onStuck?.(stillMs),
      waiting: (wait) => options.onWaiting?.(wait),
    },
    logTimeNote: () => ({ ...user.timeNote(), ...diskNote() }),
    start: {
      applied: start.machine.position,
      membership: start.membership,
      committed: start.machine.applied.index,
    },
    acknowledged: log.mark === undefined ? [] : (decodeNodeMark(log.mark.data).acknowledged ?? []),
    timing: limits.timing,
    limits: limits.core,
    cacheBytes: limits.cacheBytes,
  };
}

function machineOf(user: LogUser): StateMachinePort {
  return {
    get isWhole() {
      return user.isWhole;
    },
    apply: (entries, done) => user.apply(entries, done),
    install: (staged, done) => user.install(staged, done),
    markData: ({ membership }) => encodeNodeMark({ membership, isClean: false }),
  };
}

/** Wraps the transport to report its batches to `meter`. */
function meteredTransport(transport: Transport, meter: RaftMeter | undefined): Transport {
  if (meter === undefined) return transport;
  return {
    send: (peer, batch) => {
      meter.sent(peer, batch);
      transport.send(peer, batch);
    },
  };
}
