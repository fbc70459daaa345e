// Creates the replicated node from the log and the state, and connects it to LevelDB, shared memory and the
// metrics.

import type { MemberTracker } from "#cluster/membership/member-tracker.ts";
import type { Logger } from "#lib/base/logger.ts";
import type { Membership } from "#raft/core/confchange/membership.ts";
import { DiskRoom } from "#storage/disk/disk-room.ts";
import type { LogClock } from "#storage/replicated/log-clock.ts";
import type { NodeStart } from "#storage/replicated/replicated-node-options.ts";
import { ChangeRingWriter } from "#storage/shared/change-ring.ts";
import { EventRingWriter } from "#storage/shared/event-ring.ts";
import type { NodeStatus } from "#storage/shared/node-status.ts";
import { removeOutdatedCopies } from "#storage/snapshot/archive-copy.ts";
import type { ConsensusThreadData } from "../main/thread-data.ts";
import { type ConsensusTelemetry, nodeReports } from "../observability/threads/consensus-telemetry.ts";
import { systemClock } from "../system-clock.ts";
import type { ClusterRpc } from "./cluster-rpc.ts";
import { LevelStatePort } from "./level-state-port.ts";
import type { LogSource, RunningNode } from "./log-source.ts";
import { RoomForRestore } from "./room-for-restore.ts";
import type { StateHolder } from "./state-holder.ts";

export interface NodeFactoryOptions {
  readonly data: ConsensusThreadData;
  readonly status: NodeStatus;
  readonly logClock: LogClock;
  readonly source: LogSource;
  readonly state: StateHolder;
  readonly cluster: MemberTracker;
  readonly threads: ClusterRpc;
  readonly telemetry: ConsensusTelemetry;
  /** Runs the node's turn. */
  readonly work: () => void;
  /** The state or one of its callbacks has failed. */
  readonly failed: (error: unknown) => void;
  readonly logger: Logger;
}

export class NodeFactory {
  readonly #options: NodeFactoryOptions;
  readonly #room: RoomForRestore;
  readonly #changes: ChangeRingWriter;
  /** Of the newest node. */
  #statePort: LevelStatePort | undefined;
  /** The state's generation when outdated copies were last deleted; `undefined`: that is due again. */
  #sweptGeneration: number | undefined;

  constructor(options: NodeFactoryOptions) {
    const { data, status, logger } = options;
    this.#options = options;
    this.#room = new RoomForRestore({ ...data, status, logger });
    this.#changes = new ChangeRingWriter(data.memory.changes);
  }

  /** @param beginWith voters of a new cluster @throws LogDamageError, StateDamageError, UnknownFormatError */
  async create(beginWith: readonly number[] | undefined): Promise<RunningNode> {
    const { source, data, logger } = this.#options;
    const start = await source.recover(beginWith);
    if (data.record.isSettled && start.membership.voters.length === 0) {
      throw new Error("the data of this member is missing: delete node.json to rejoin as a new node");
    }
    const isFirst = this.#statePort === undefined;
    const node = this.#makeNode(start, this.#makeStatePort(isFirst));
    this.#membersChanged(node.log.applied, start.membership);
    if (isFirst && !start.isVerified) logger.info("checking the state, which is not known to be intact");
    return node;
  }

  /** Makes all threads drop their caches. */
  replaced(): void {
    this.#options.status.add("generation", 1);
    this.#changes.replaced();
  }

  /** Resolves when the newest node no longer writes to the state. */
  async abandon(): Promise<void> {
    this.#options.threads.cancelPull();
    await this.#statePort?.abandon();
  }

  /** Call at each tick while the node can serve. */
  tick(): void {
    const { data, state, status } = this.#options;
    this.#statePort?.tick(systemClock.monotonicMs());
    if (this.#sweptGeneration === status.get("generation")) return;
    this.#sweptGeneration = status.get("generation");
    // The next restore or start tries again.
    removeOutdatedCopies(data.dataDirectory, state.store).catch(() => {});
  }

  #makeNode(start: NodeStart, statePort: LevelStatePort): RunningNode {
    const { source, state, cluster, status, logger, telemetry, data } = this.#options;
    return source.makeNode({
      id: data.record.incarnation,
      clock: systemClock,
      logClock: this.#options.logClock,
      state: statePort,
      status,
      changes: this.#changes,
      events: new EventRingWriter(data.memory.events),
      receipts: new EventRingWriter(data.memory.receipts),
      meter: telemetry.meters,
      start,
      ...nodeReports({
        logger,
        nameOf: (member) => cluster.nameOf(member),
        onVerified: () => state.verified(),
      }),
      onSound: () => logger.info("the state's checksums are valid: serving it while its hash is computed"),
      onMembers: (index, membership) => this.#membersChanged(index, membership),
    });
  }

  #makeStatePort(isFirst: boolean): LevelStatePort {
    const { state, status, data, threads, telemetry, work, failed } = this.#options;
    this.#statePort = new LevelStatePort({
      store: () => state.store,
      tables: isFirst ? state.tables : undefined,
      disk: { room: new DiskRoom(status), dataDirectory: data.dataDirectory },
      install: (staged) => state.install(staged),
      prepareRestore: () => {
        this.#sweptGeneration = undefined;
        threads.prepareRestore();
      },
      restore: (entry) => state.restore(this.#room.wait(() => threads.restoreState(entry))),
      work,
      written: (tookMs) => telemetry.meters.stateWritten(tookMs),
      fail: failed,
    });
    return this.#statePort;
  }

  #membersChanged(index: number, membership: Membership): void {
    const { cluster, status } = this.#options;
    cluster.apply(index, membership);
    status.set("otherSites", cluster.mayBeFailedOver ? 1 : 0);
  }
}
