// Assembles the consensus thread: opens log and state, starts the node, and closes everything in order.

import { siteRoleOf } from "#cluster/membership/main-site.ts";
import { MemberTracker } from "#cluster/membership/member-tracker.ts";
import { type NodeCredentials, openCredentials } from "#cluster/membership/network/node-credentials.ts";
import type { ClusterIds } from "#cluster/membership/node-file.ts";
import { readPeers } from "#cluster/membership/peer-list.ts";
import { finishReplacement } from "#cluster/repair/lineage-changes.ts";
import { NodeLifecycle } from "#cluster/repair/node-lifecycle.ts";
import { NodeRunner } from "#cluster/repair/node-runner.ts";
import { assert } from "#lib/base/assert.ts";
import type { Logger } from "#lib/base/logger.ts";
import { randomBelow } from "#lib/crypto/secure-random.ts";
import { inheritedErrorMs, stateWrittenAtMs } from "#migrations/disk/inherited-error.ts";
import { DiskRoom } from "#storage/disk/disk-room.ts";
import { NodeDisk } from "#storage/disk/node-disk.ts";
import { stateDirectory } from "#storage/disk/state-directory.ts";
import { LogClock } from "#storage/replicated/log-clock.ts";
import { NodeStatus, SITE_ROLES } from "#storage/shared/node-status.ts";
import type { ConsensusThreadData } from "../main/thread-data.ts";
import type { ConsensusTelemetry } from "../observability/threads/consensus-telemetry.ts";
import { pause, systemClock } from "../system-clock.ts";
import { StartedThreads } from "../threads/started-threads.ts";
import { ClusterRpc, clusterMethods } from "./cluster-rpc.ts";
import { ConsensusLoop } from "./consensus-loop.ts";
import type { LogSource, RunningNode } from "./log-source.ts";
import { NodeFactory } from "./node-factory.ts";
import { openSource } from "./open-source.ts";
import { makeRaftRecovery, type RaftRecovery } from "./raft-recovery.ts";
import { RaftSource } from "./raft-source.ts";
import { StateHolder } from "./state-holder.ts";
import { ClockFile } from "./time/clock-file.ts";
import { ClockReports } from "./time/clock-reports.ts";

export interface ConsensusServerOptions {
  readonly data: ConsensusThreadData;
  readonly logger: Logger;
  readonly telemetry: ConsensusTelemetry;
  /** An invariant was violated or a disk failed, so the process must exit. */
  readonly fail: (error: unknown) => void;
}

interface Opened {
  readonly source: LogSource;
  readonly state: StateHolder;
  readonly cluster: MemberTracker;
  readonly nodes: NodeFactory;
  /** Absent with a shared store. */
  readonly recovery: RaftRecovery | undefined;
}

export class ConsensusServer {
  readonly #options: ConsensusServerOptions;
  readonly #status: NodeStatus;
  readonly #threads: ClusterRpc;
  readonly #lifecycle: NodeLifecycle;
  readonly #runner: NodeRunner;
  readonly #loop: ConsensusLoop;
  readonly #clockFile: ClockFile;
  readonly #clockReports: ClockReports;
  #opened: Opened | undefined;

  constructor(options: ConsensusServerOptions) {
    const { data, telemetry, logger } = options;
    const status = new NodeStatus(data.memory.status);
    const lifecycle = new NodeLifecycle(status, data.record.halt);
    this.#options = options;
    this.#status = status;
    this.#lifecycle = lifecycle;
    this.#clockFile = new ClockFile({ ...data, incarnation: data.record.incarnation, logger });
    this.#clockReports = new ClockReports(status, systemClock, logger);
    telemetry.gauges(() => this.#clockReports.gauges());
    const started = new StartedThreads(data.memory.startedThreads);
    this.#threads = new ClusterRpc({ ...data.clusterPorts, started }, { status, meters: telemetry.meters });
    this.#runner = new NodeRunner({
      lifecycle,
      create: (beginWith) => this.#createNode(beginWith),
      replaced: () => this.#parts.nodes.replaced(),
      abandoned: () => this.#parts.nodes.abandon(),
      work: () => this.#loop.turn(),
      pause,
    });
    this.#loop = new ConsensusLoop({
      data,
      status,
      lifecycle,
      runner: this.#runner,
      cluster: () => this.#parts.cluster,
      onTick: () => this.#tick(),
    });
  }

  /** Opens log and state and runs the node. @throws LogDamageError, StateDamageError, UnknownFormatError */
  async start(): Promise<void> {
    const { record, addresses } = this.#options.data;
    this.#opened = await this.#open();
    const { source, cluster, recovery } = this.#opened;
    // The record names a cluster that this node created, but it may have stopped before the first entry.
    const beginWith = record.cluster && !record.introduction ? [record.incarnation] : undefined;
    const start = () => this.#runner.start(beginWith);
    await (recovery?.repair.atStart(start) ?? start());
    this.#showNode();
    this.#respondToThreads();
    this.#loop.start();
    if (addresses.isClustered && !record.isRemoved) await cluster.network.listen();
    this.#loop.flush();
    recovery?.lineages.begin();
    await source.ready?.();
  }

  /** An error has interrupted this thread. The process exits, unless it is damage that a peer can repair. */
  failed(thrown: unknown): void {
    const error = this.#opened?.state.explain(thrown) ?? thrown;
    if (!this.#opened?.recovery?.repair.interrupted(error)) this.#options.fail(error);
  }

  /** SIGTERM: completes pending work and makes it durable, so that the next start has nothing to replay. */
  async close(): Promise<void> {
    const { source, state, cluster, recovery } = this.#parts;
    recovery?.peers.cancel();
    await this.#loop.close(() => this.#runner.close());
    this.#threads.close();
    this.#options.telemetry.close();
    await cluster.network.close();
    await source.close();
    await this.#clockFile.close();
    await state.close();
  }

  async #open(): Promise<Opened> {
    const { data } = this.#options;
    const { dataDirectory, record } = data;
    const credentials = await openCredentials(dataDirectory, record.nodeId);
    const hadLog = record.isSettled === true && !(await finishReplacement(dataDirectory, record.halt));
    const mustHaveLog = hadLog && new NodeDisk().exists(stateDirectory(dataDirectory));
    const hasPeers = readPeers(dataDirectory).length > 0;
    const hasClock = await this.#clockFile.load();
    const writtenAtMs = hasClock ? undefined : stateWrittenAtMs(stateDirectory(dataDirectory), hasPeers);
    // LevelDB's lock keeps a second process out of the whole data directory: the log has no lock of its own.
    const state = await StateHolder.open({
      dataDirectory,
      room: new DiskRoom(this.#status),
      memory: data.memory.state,
      isCopy: data.sharedStore !== undefined,
      notifyThreads: (directory) => this.#threads.replaceState(directory),
    });
    const work = () => this.#loop.turn();
    if (!hasClock) await this.#clockFile.create(async () => inheritedErrorMs(state.store, writtenAtMs));
    const logClock = this.#makeClock();
    const context = { ...this.#options, status: this.#status, threads: this.#threads, state, work, logClock };
    const source = await openSource({
      ...context,
      dataDirectory,
      mustHaveLog,
      cluster: () => this.#parts.cluster,
    });
    const cluster = this.#trackMembers(source, state, credentials);
    const parts = { ...context, cluster, lifecycle: this.#lifecycle, runner: this.#runner };
    const nodes = new NodeFactory({ ...parts, source, failed: (error) => this.failed(error) });
    const recovery = source instanceof RaftSource ? makeRaftRecovery({ ...parts, source }) : undefined;
    return { source, state, cluster, nodes, recovery };
  }

  #makeClock(): LogClock {
    return new LogClock({
      id: this.#options.data.record.incarnation,
      clock: systemClock,
      status: this.#status,
      memory: this.#clockFile,
      onAdjusted: (before, after) => this.#clockReports.adjusted(before, after),
    });
  }

  #trackMembers(source: LogSource, state: StateHolder, credentials: NodeCredentials): MemberTracker {
    const { data, logger } = this.#options;
    return new MemberTracker({
      ...data,
      isNewAtEachStart: data.sharedStore !== undefined,
      credentials,
      store: () => state.store,
      isSealed: () => this.#status.get("unsealed") === 0,
      isMoved: () => this.#status.get("moved") === 1,
      random: randomBelow,
      received: (from, batch) => this.#loop.fromPeer(() => source.receive(from, batch)),
      lost: (peer) => this.#loop.fromPeer(() => source.peerLost(peer)),
      unreachable: (peer) => this.#loop.fromPeer(() => source.peerUnreachable(peer)),
      slackMs: () => this.#status.get("slackMs"),
      halt: () => this.#lifecycle.halt?.kind,
      greeted: (theirs) => this.#opened?.recovery?.lineages.greeted(theirs),
      changed: (view) => {
        this.#status.set("siteRole", SITE_ROLES.indexOf(siteRoleOf(view.members, data.record.incarnation)));
        this.#threads.clusterChanged(view);
        this.#opened?.recovery?.peers.remember();
      },
      removed: () => this.#threads.removed(),
      duplicate: (reason) => this.#threads.duplicate(reason),
      clock: systemClock,
      logger: logger.named("peers"),
    });
  }

  async #createNode(beginWith: readonly number[] | undefined): Promise<RunningNode> {
    const { nodes, recovery } = this.#parts;
    const node = await nodes.create(beginWith);
    recovery?.peers.remember();
    return node;
  }

  #tick(): void {
    const { nodes, recovery, source } = this.#parts;
    const { waitMs = 0, recentMs = 0 } = (this.#lifecycle.isInRaft && source.writeTimes) || {};
    this.#status.set("logWaitMs", Math.floor(waitMs));
    this.#status.set("logWriteMs", Math.floor(recentMs));
    recovery?.lineages.tick();
    this.#clockReports.tick();
    if (this.#lifecycle.isInRaft && this.#runner.node.isWhole) nodes.tick();
  }

  #respondToThreads(): void {
    const { cluster, source, recovery } = this.#parts;
    const methods = clusterMethods({
      node: () => this.#runner.node,
      lifecycle: this.#lifecycle,
      source,
      members: cluster,
      wake: () => this.#loop.wake(),
      begin: async (ids) => this.#begin(ids),
      lineages: recovery?.lineages,
      repair: recovery?.repair,
    });
    this.#threads.respond(methods);
    this.#threads.clusterChanged(cluster.view);
  }

  /** Creates a cluster of this node alone, if the node is not in one. */
  async #begin(ids: ClusterIds): Promise<void> {
    const { source, cluster } = this.#parts;
    // A shared log may have a voter already: a process that ended before it stored the first records.
    if (source.begin) return source.begin(ids);
    if (this.#runner.node.log.membership.voters.length > 0) return;
    cluster.belongTo(ids);
    await this.#runner.start([this.#options.data.record.incarnation]);
    this.#loop.flush();
  }

  #showNode(): void {
    const { cluster, source, recovery } = this.#parts;
    const figures = () => ({
      status: source.status(),
      proposals: this.#runner.node.proposals.figures,
      electionTimeoutMs: source.electionTimeoutMs,
      logWaitingBytes: source.waitingBytes,
      otherSitesHeardAtMs: cluster.otherSitesHeardAtMs,
      isSealed: (raftId: number) => cluster.isSealed(raftId),
      hasUnverifiedFailover: recovery?.lineages.hasUnverifiedFailover === true,
    });
    this.#options.telemetry.show(figures, (raftId) => cluster.nameOf(raftId));
  }

  get #parts(): Opened {
    assert(this.#opened !== undefined, "log and state are not open");
    return this.#opened;
  }
}
