// Raft as the source of this node's log. The log thread writes the entries to this node's disk.

import { rm } from "node:fs/promises";
import { join } from "node:path";
import { MessageChannel, Worker } from "node:worker_threads";
import { includes } from "#cluster/membership/lineage/lineage.ts";
import type { NodeRecord } from "#cluster/membership/node-file.ts";
import type { PulledState, SnapshotRequest } from "#cluster/state-transfer/state-pulls.ts";
import type { Logger } from "#lib/base/logger.ts";
import type { Entry, LogPlace } from "#raft/core/entry.ts";
import type { Snapshot } from "#raft/core/log-storage.ts";
import type { ReplacedLineage } from "#raft/grpc/peer-protocol.ts";
import type { Acknowledgement } from "#raft/node/acknowledged-logs.ts";
import type { PeerBatch, SnapshotPort, StagedSnapshot } from "#raft/node/ports.ts";
import { NodeDisk } from "#storage/disk/node-disk.ts";
import { stampLogTime } from "#storage/entry-payload.ts";
import type { LogDamage } from "#storage/log/log-errors.ts";
import { DEFAULT_LOG_LIMITS } from "#storage/log/log-limits.ts";
import type { LogWrite } from "#storage/log/log-write.ts";
import { LogThreadLink } from "#storage/log/thread/log-thread-link.ts";
import type { GroupTiming } from "#storage/log/thread/log-thread-message.ts";
import { WakeSignal } from "#storage/log/thread/wake-signal.ts";
import { GuardedLogPort, LogGuard } from "#storage/raft/log-guard.ts";
import {
  DEFAULT_RAFT_LIMITS,
  makeRaftNode,
  type RaftReplicatedNode,
  type RaftReplicatedNodeOptions,
} from "#storage/raft/raft-replicated-node.ts";
import { ReaderLogPort, type ReaderLogPortOptions } from "#storage/raft/reader-log-port.ts";
import { openState } from "#storage/raft/recovery/open-state.ts";
import {
  committedPlace,
  endOfLog,
  entriesBehind,
  type LogEnd,
  withoutUncommitted,
} from "#storage/raft/recovery/other-lineage.ts";
import { workToContinueFrom } from "#storage/raft/recovery/plan-recovery.ts";
import { membershipAtEnd, workToSoleVoter } from "#storage/raft/recovery/sole-voter.ts";
import type { LogClock } from "#storage/replicated/log-clock.ts";
import type { NodeStart } from "#storage/replicated/replicated-node-options.ts";
import { checkLog, scrubLog } from "../disk/log-scrub.ts";
import type { LogThreadData } from "../main/thread-data.ts";
import type { ConsensusMeters } from "../observability/metrics/raft.ts";
import { threadFile, YOUNG_MEMORY } from "../threads/worker-threads.ts";
import type { ClusterRpc } from "./cluster-rpc.ts";
import type { LogSource, LogStatus, NodeParts, SourceContext } from "./log-source.ts";
import { RecentWrites } from "./recent-writes.ts";
import type { SnapshotDirectory } from "./state-holder.ts";

interface RemoteSnapshotsOptions {
  /** `undefined` when the peer's address is not known. */
  readonly request: (from: number, atLeast: number) => SnapshotRequest | undefined;
  readonly pull: (request: SnapshotRequest) => Promise<PulledState | undefined>;
  readonly cancel: () => void;
  /** Runs the node's turn. */
  readonly work: () => void;
  /** The name of the member that operators see. */
  readonly nameOf: (member: number) => string;
  readonly logger: Logger;
}

/** The leader offers its snapshot again when the member is idle. An immediate retry would gain nothing. */
const GIVE_UP_MS = 100;

/** Downloads snapshots on a request thread, so that heartbeats and elections continue here. */
export class RemoteSnapshots implements SnapshotPort {
  readonly #options: RemoteSnapshotsOptions;

  constructor(options: RemoteSnapshotsOptions) {
    this.#options = options;
  }

  pull(from: number, atLeast: number, done: (staged: StagedSnapshot | undefined) => void): void {
    const { logger, work, nameOf } = this.#options;
    logger.info("downloading a snapshot of the whole state", { from: nameOf(from) });
    this.#pulled(from, atLeast).then((pulled) => {
      if (pulled) logger.info("downloaded a complete snapshot", { index: pulled.snapshot.index });
      done(pulled && staged(pulled));
      work();
    });
  }

  cancel(): void {
    this.#options.cancel();
  }

  async #pulled(from: number, atLeast: number): Promise<PulledState | undefined> {
    const { request, pull, nameOf, logger } = this.#options;
    try {
      const download = request(from, atLeast);
      const pulled = download && (await pull(download));
      if (pulled) return pulled;
    } catch (error) {
      logger.warn("could not download a snapshot", { from: nameOf(from), reason: (error as Error).message });
    }
    await new Promise((resolve) => setTimeout(resolve, GIVE_UP_MS));
    return undefined;
  }
}

function staged({ directory, snapshot }: PulledState): SnapshotDirectory {
  // If this fails, the next start removes the directory.
  const discard = (): void => void rm(directory, { recursive: true, force: true }).catch(() => {});
  return { directory, snapshot, discard };
}

export interface RaftSourceOptions extends SourceContext {
  readonly record: Pick<NodeRecord, "incarnation" | "leadsFrom">;
  /** The node already had a log and a state, so it must not start without its log. */
  readonly mustHaveLog: boolean;
  readonly statusMemory: SharedArrayBuffer;
  readonly threads: ClusterRpc;
  readonly meters: ConsensusMeters;
  readonly reports: Pick<RaftReplicatedNodeOptions, "onAlarm" | "onStuck" | "onWaiting">;
  readonly random: (bound: number) => number;
  readonly logClock: LogClock;
}

export class RaftSource implements LogSource {
  readonly #options: RaftSourceOptions;
  readonly #recentWrites = new RecentWrites();
  #worker: LogWorker;
  #log: ReaderLogPort;
  #node: RaftReplicatedNode | undefined;
  #start: NodeStart | undefined;
  /** As in the node's record; applies to Raft nodes created from now on. */
  leadsFrom: number;

  private constructor(options: RaftSourceOptions, worker: LogWorker) {
    this.#options = options;
    this.#worker = worker;
    this.leadsFrom = options.record.leadsFrom ?? 0;
    this.#log = new ReaderLogPort(portOptions(worker));
  }

  static async open(options: RaftSourceOptions): Promise<RaftSource> {
    let source: RaftSource | undefined;
    const synced = (timing: GroupTiming): void => {
      if (source) source.#synced(timing);
    };
    source = new RaftSource(options, await openLog(options, synced));
    return source;
  }

  /** The last entry that is durable here. */
  get end(): LogEnd {
    return endOfLog(this.#log);
  }

  /** The last entry that a halted node knows to be committed. */
  get committed(): LogPlace {
    return committedPlace(this.#log, this.#running.machine.applied.index);
  }

  get firstIndex(): number {
    return this.#log.firstIndex;
  }

  /** Pages of the entries that a replaced epoch has and its successor lacks. */
  entriesBehind(end: ReplacedLineage): Iterable<readonly Entry[]> {
    return entriesBehind(this.#log, (place) => includes(end, place));
  }

  /** Pages of the entries that the state lacks. */
  unappliedEntries(): Iterable<readonly Entry[]> {
    const applied = this.#running.machine.applied.index;
    return entriesBehind(this.#log, ({ index }) => index <= applied);
  }

  /** Entries of another epoch may replace the uncommitted ones. */
  async dropUncommitted(): Promise<void> {
    await this.#write(withoutUncommitted(this.#log, this.committed));
  }

  /** Resolves when the writes of a stopped node are durable. */
  async settle(): Promise<void> {
    do await this.#write({});
    while (this.waitingBytes > 0);
  }

  /** Prepares the log for a peer's state that replaces a damaged one. */
  async continueFrom(snapshot: Snapshot): Promise<void> {
    await this.#write(workToContinueFrom(this.#log, snapshot));
  }

  /** Resets the log to follow the state of a new epoch. */
  async renewLog(): Promise<void> {
    await this.#worker.close();
    await rm(join(this.#options.dataDirectory, "log"), { recursive: true, force: true });
    this.#worker = await openLog({ ...this.#options, mustHaveLog: false }, (timing) => this.#synced(timing));
    this.#log = new ReaderLogPort(portOptions(this.#worker));
  }

  /** Commits all of the log of a halted node. @param writes take effect with the change of the members */
  async becomeSoleVoter(writes: Uint8Array): Promise<void> {
    const { membership } = await this.recover(undefined);
    const { record, logClock } = this.#options;
    const context = Uint8Array.from(writes);
    stampLogTime(context, logClock.nowMs());
    const options = { survivor: record.incarnation, keepsOthers: true, context };
    await this.#write(workToSoleVoter(this.#log, membershipAtEnd(this.#log, membership), options));
  }

  async recover(beginWith: readonly number[] | undefined): Promise<NodeStart> {
    const { state } = this.#options;
    this.#start = await state.recovered(openState({ log: this.#log, store: state.store, beginWith }));
    return this.#start;
  }

  makeNode(parts: NodeParts): RaftReplicatedNode {
    const { cluster, threads, meters, reports, random, work, logger } = this.#options;
    this.#node = makeRaftNode({
      ...parts,
      ...reports,
      random,
      log: new GuardedLogPort({
        ...portOptions(this.#worker),
        guard: this.#worker.guard,
        applied: () => this.#running.log.applied,
      }),
      transport: cluster().network,
      snapshots: new RemoteSnapshots({
        request: (from, atLeast) => cluster().snapshotRequest(from, atLeast),
        pull: (request) => threads.pullState(request),
        cancel: () => threads.cancelPull(),
        work,
        nameOf: (member) => cluster().nameOf(member),
        logger,
      }),
      limits: {
        ...DEFAULT_RAFT_LIMITS,
        core: { maxEntryBytes: DEFAULT_LOG_LIMITS.entryBytes, leadsFrom: this.leadsFrom },
      },
      meter: meters,
    });
    return this.#node;
  }

  receive(from: number, batch: PeerBatch): void {
    this.#node?.log.receive(from, batch);
  }

  peerLost(peer: number): void {
    this.#node?.log.peerConnectionLost(peer);
  }

  peerUnreachable(peer: number): void {
    this.#node?.log.peerUnreachable(peer);
  }

  snapshotActivity(peer: number): void {
    this.#node?.log.snapshotActivity(peer);
  }

  status(): LogStatus {
    return this.#running.log.status();
  }

  get electionTimeoutMs(): number {
    return this.#running.log.election.agreedMs;
  }

  get waitingBytes(): number {
    return this.#log.pendingBytes;
  }

  get acknowledged(): readonly Acknowledgement[] {
    return this.#running.log.acknowledged;
  }

  get writeTimes(): NonNullable<LogSource["writeTimes"]> {
    return {
      waitMs: this.#running.log.diskWaitMs,
      recentMs: this.#recentWrites.fastestMs(performance.now()),
    };
  }

  checkLog(): Promise<LogDamage | undefined> {
    return checkLog(this.#worker.guard);
  }

  close(): Promise<void> {
    return this.#worker.close();
  }

  #write(write: LogWrite): Promise<void> {
    const { link } = this.#worker;
    return new Promise((resolve) => {
      link.write(write, resolve);
      link.flush();
    });
  }

  #synced(timing: GroupTiming): void {
    this.#options.meters.synced(timing);
    this.#recentWrites.add(timing.totalMicros / 1000, performance.now());
    this.#node?.log.measuredSync(timing.totalMicros / 1000);
    this.#options.work();
  }

  get #running(): RaftReplicatedNode {
    if (this.#node === undefined) throw new TypeError("the node has not started");
    return this.#node;
  }
}

interface LogWorker {
  readonly link: LogThreadLink;
  readonly guard: LogGuard;
  /** Resolves once all entries are durable and the thread has exited. */
  close(): Promise<void>;
}

/** Opens the log; errors go to `fail`. @param onGroup called after a group's waiters are notified */
async function openLog(
  { dataDirectory, mustHaveLog, statusMemory: status, fail, logger }: RaftSourceOptions,
  onGroup: (timing: GroupTiming) => void,
): Promise<LogWorker> {
  const { port1, port2 } = new MessageChannel();
  const doorbell = new WakeSignal();
  const directory = join(dataDirectory, "log");
  const whenAbsent = mustHaveLog ? "refuse" : "create";
  const workerData: LogThreadData = { port: port1, bell: doorbell.memory, status, directory, whenAbsent };
  const worker = new Worker(threadFile("log"), {
    workerData,
    transferList: [port1],
    name: "coffer-log",
    resourceLimits: YOUNG_MEMORY.log,
  });
  const exited = new Promise<void>((resolve) => worker.once("exit", () => resolve()));
  worker.on("error", fail);
  const link = await LogThreadLink.open({
    port: port2,
    wakeSignal: doorbell,
    disk: new NodeDisk(),
    directory,
    limits: DEFAULT_LOG_LIMITS,
    onGroup,
    onFailure: (reason) => fail(new Error(reason)),
  });
  const guard = new LogGuard({
    directory,
    reader: link.reader,
    discardedAtStart: link.discarded,
    leave: (segment) => link.leave(segment),
    onDamage: (reason) =>
      logger.error(
        "the Raft log is damaged: this node discards that part once it is applied; check its disk",
        { reason },
      ),
  });
  if (link.discarded !== undefined)
    logger.error("the Raft log was damaged: this node has discarded an applied part; check its disk", {
      reason: link.discarded,
    });
  const closing = new AbortController();
  void scrubLog(guard, closing.signal);
  const close = async (): Promise<void> => {
    closing.abort();
    await link.close();
    await exited;
  };
  return { link, guard, close };
}

function portOptions({ link }: LogWorker): ReaderLogPortOptions {
  return { reader: link.reader, writer: link, segmentBytes: DEFAULT_LOG_LIMITS.segmentBytes };
}
