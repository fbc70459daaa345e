// Runs the consensus thread: opens log and state, runs the node, and feeds it what other threads and peers
// send. Everything that arrives within one turn of the event loop is processed together at its end.
import { setTimeout as delay } from "node:timers/promises";
import { siteRoleOf } from "#cluster/membership/main-site.ts";
import { MemberTracker } from "#cluster/membership/member-tracker.ts";
import { openCredentials } from "#cluster/membership/network/node-credentials.ts";
import type { ClusterIds } from "#cluster/membership/node-file.ts";
import { StateRepair } from "#cluster/repair/state-repair.ts";
import { Barrier } from "#core/barrier/barrier.ts";
import { KeyMemory } from "#core/barrier/key-memory.ts";
import type { Logger } from "#lib/base/logger.ts";
import { randomBelow } from "#lib/crypto/secure-random.ts";
import type { Membership } from "#raft/core/confchange/membership.ts";
import { NodeDisk } from "#storage/disk/node-disk.ts";
import { damagedStateDirectory, stateDirectory } from "#storage/disk/state-directory.ts";
import type { NodeStart } from "#storage/replicated/replicated-node-options.ts";
import type { StatePort } from "#storage/replicated/state/state-port.ts";
import { ChangeRingWriter } from "#storage/shared/change-ring.ts";
import { EventRingWriter } from "#storage/shared/event-ring.ts";
import { NodeStatus, SITE_ROLES } from "#storage/shared/node-status.ts";
import { type ProposalMessage, ProposalResponses } from "../links/proposal-channel.ts";
import type { ConsensusThreadData } from "../main/thread-data.ts";
import { type ConsensusTelemetry, nodeReports } from "../observability/threads/consensus-telemetry.ts";
import { pause, systemClock } from "../system-clock.ts";
import { LivenessWatch, requestFault } from "../threads/thread-liveness.ts";
import { ClusterRpc, clusterMethods } from "./cluster-rpc.ts";
import { diskView, LevelStatePort } from "./level-state-port.ts";
import { finishReplacement, LineageChanges, type LineageChangesOptions } from "./lineage-changes.ts";
import type { LogSource, RunningNode } from "./log-source.ts";
import { openSource } from "./open-source.ts";
import { RaftSource } from "./raft-source.ts";
import { StoredPeers } from "./repair-peers.ts";
import { RoomForRestore } from "./room-for-restore.ts";
import { StateHolder } from "./state-holder.ts";
import { Ticker } from "./ticker.ts";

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
}

const UNCERTAIN_POLL_MS = 20;

export class ConsensusServer {
  readonly #options: ConsensusServerOptions;
  readonly #status: NodeStatus;
  readonly #pulses: LivenessWatch;
  readonly #links: ProposalResponses[];
  readonly #threads: ClusterRpc;
  #node: RunningNode | undefined;
  #opened: Opened | undefined;
  readonly #ticker: Ticker;
  #isTurnDue = false;
  #statePort: LevelStatePort | undefined;
  readonly #room: RoomForRestore;
  readonly #changes: ChangeRingWriter;
  #lineages: LineageChanges | undefined;
  #repair: StateRepair | undefined;
  #peers: StoredPeers | undefined;
  #isHalted: boolean;
  #isClosing = false;

  constructor(options: ConsensusServerOptions) {
    const { memory, ports, clusterPorts } = options.data;
    this.#options = options;
    this.#status = new NodeStatus(memory.status);
    this.#ticker = new Ticker({ status: this.#status, tick: (everyMs) => this.#tick(everyMs) });
    this.#pulses = new LivenessWatch(memory.liveness);
    this.#links = ports.map((port) => new ProposalResponses(port));
    const { data, logger, telemetry } = options;
    this.#threads = new ClusterRpc(clusterPorts, { status: this.#status, meters: telemetry.meters });
    this.#room = new RoomForRestore({ ...data, status: this.#status, logger });
    this.#changes = new ChangeRingWriter(memory.changes);
    this.#isHalted = data.record.halt !== undefined;
  }

  /** Opens log and state and runs the node. @throws LogDamageError, StateDamageError, UnknownFormatError */
  async start(): Promise<void> {
    const { logger, data } = this.#options;
    const opened = await this.#open();
    // The record names a cluster that this node created, but it may have stopped before the first entry.
    const { cluster, introduction, incarnation } = data.record;
    const run = () => this.#run(cluster && !introduction ? [incarnation] : undefined);
    const isVerified = await (this.#repair?.atStart(run) ?? run());
    this.#showNode(opened);
    this.#respondToThreads(opened);
    for (const link of this.#links)
      link.port.on("message", (message: ProposalMessage) => this.#received(link, message));
    this.#ticker.start(this.#running().log.nextTickMs);
    if (!isVerified) logger.info("checking the state, which is not known to be intact");
    if (data.addresses.isClustered && !data.record.isRemoved) await opened.cluster.network.listen();
    this.#flush();
    this.#lineages?.begin();
    await opened.source.ready?.();
  }

  /** An error has interrupted this thread. The process exits, unless it is damage that a peer can repair. */
  failed(thrown: unknown): void {
    const error = this.#opened?.state.explain(thrown) ?? thrown;
    if (!this.#repair?.interrupted(error)) this.#options.fail(error);
  }

  /** SIGTERM: completes pending work and makes it durable, so that the next start has nothing to replay. */
  async close(): Promise<void> {
    this.#isClosing = true;
    this.#repair?.close();
    this.#ticker.close();
    this.#running().log.transferLeadership();
    await this.#halt();
    for (const link of this.#links) link.port.close();
    this.#threads.close();
    this.#options.telemetry.close();
    await this.#opened?.cluster.network.close();
    await this.#opened?.source.close();
    await this.#opened?.state.close();
  }

  async #open(): Promise<Opened> {
    const { data } = this.#options;
    const { dataDirectory, record } = data;
    const credentials = await openCredentials(dataDirectory, record.nodeId);
    const hadLog = record.isSettled === true && !(await finishReplacement(dataDirectory, record.halt));
    const isWhole = hadLog && new NodeDisk().exists(stateDirectory(dataDirectory));
    // LevelDB's lock keeps a second process out of the whole data directory: the log has no lock of its own.
    const state = await StateHolder.open({
      dataDirectory,
      memory: data.memory.state,
      isCopy: data.sharedStore !== undefined,
      notifyThreads: (directory) => this.#threads.replaceState(directory),
    });
    const source = await this.#openSource(state, isWhole);
    const cluster = new MemberTracker({
      ...data,
      isNewAtEachStart: data.sharedStore !== undefined,
      credentials,
      store: () => state.store,
      isSealed: () => this.#status.get("unsealed") === 0,
      random: randomBelow,
      received: (from, batch) => this.#notify(() => source.receive(from, batch)),
      lost: (peer) => this.#notify(() => source.peerLost(peer)),
      unreachable: (peer) => this.#notify(() => source.peerUnreachable(peer)),
      slackMs: () => this.#status.get("slackMs"),
      halt: () => this.#lineages?.haltKind,
      greeted: (theirs) => this.#repair?.isActive || this.#lineages?.greeted(theirs),
      changed: (view) => {
        this.#status.set("siteRole", SITE_ROLES.indexOf(siteRoleOf(view.members, record.incarnation)));
        this.#threads.clusterChanged(view);
        this.#peers?.remember();
      },
      removed: () => this.#threads.removed(),
      duplicate: (reason) => this.#threads.duplicate(reason),
      clock: systemClock,
      logger: this.#options.logger.named("peers"),
    });
    this.#opened = { source, state, cluster };
    if (source instanceof RaftSource) {
      this.#lineages = this.#makeLineages({ source, state, cluster });
      this.#repair = this.#makeRepair({ source, state, cluster });
    }
    return this.#opened;
  }

  #makeLineages(parts: Pick<LineageChangesOptions, "source" | "state" | "cluster">): LineageChanges {
    const { data, fail, logger } = this.#options;
    const [status, keys] = [this.#status, new KeyMemory(data.memory.keys)];
    const barrier = new Barrier({ keys, status, store: { get: (key) => parts.state.store.get(key) } });
    // A shutdown cuts the drain short, so the state must not be saved. The next start resumes the change.
    const drained = () => (this.#isClosing ? new Promise<never>(() => {}) : this.#halt());
    const halt = () => parts.source.drain().then(drained);
    const steps = { halt, run: () => this.#runAgain(), fail };
    const own = { ...data, threads: this.#threads, logger: logger.named("cluster") };
    return new LineageChanges({ ...parts, ...steps, ...own, barrier, status }, data.record.halt);
  }

  #makeRepair(parts: Pick<LineageChangesOptions, "source" | "state" | "cluster">): StateRepair {
    const { data, fail, logger, telemetry } = this.#options;
    this.#peers = new StoredPeers({ ...data, ...parts, logger });
    return new StateRepair({
      ...{ peers: this.#peers, log: parts.source, state: parts.state, clock: systemClock, pause },
      status: this.#status,
      node: () => this.#running(),
      isHalted: () => this.#lineages?.isHalted === true,
      abandon: async () => {
        this.#running().abandon();
        this.#threads.cancelPull();
        this.#isHalted = true;
        await Promise.all([this.#halt(), this.#statePort?.abandon()]);
      },
      run: () => this.#runAgain(),
      repaired: () => {
        telemetry.meters.stateRepaired();
        const copy = damagedStateDirectory(data.dataDirectory);
        logger.warn("repaired the state: check this node's disk", { copy });
      },
      fail,
      logger,
    });
  }

  /** Makes pending work durable, and tells other threads that there is no leader. */
  async #halt(): Promise<void> {
    if (!this.#isHalted) {
      await new Promise<void>((resolve) => {
        this.#running().close(resolve);
        this.#turn();
      });
    }
    this.#isHalted = true;
    this.#status.set("openTerm", 0);
    this.#status.setRole("follower");
    this.#status.set("leader", 0);
  }

  async #runAgain(): Promise<void> {
    while (this.#running().proposals.figures.uncertain > 0) await delay(UNCERTAIN_POLL_MS);
    await this.#run(undefined, false);
    this.#status.add("generation", 1);
    this.#changes.replaced();
    this.#flush();
  }

  #openSource(state: StateHolder, isWhole: boolean): Promise<LogSource> {
    const { dataDirectory } = this.#options.data;
    const own = { dataDirectory, state, isWhole, status: this.#status, threads: this.#threads };
    return openSource({
      ...this.#options,
      ...own,
      cluster: () => this.#parts.cluster,
      work: () => this.#turn(),
    });
  }

  /** @returns whether the state needs no check */
  async #run(beginWith: readonly number[] | undefined, isHalted = this.#isHalted): Promise<boolean> {
    const { source } = this.#parts;
    const start = await source.recover(beginWith);
    if (this.#options.data.record.isSettled && start.membership.voters.length === 0) {
      throw new Error("the data of this member is missing: delete node.json to rejoin as a new node");
    }
    const node = this.#makeNode(start);
    this.#node = node;
    this.#membersChanged(node.log.applied, start.membership);
    this.#peers?.remember();
    this.#isHalted = isHalted;
    if (!isHalted) node.start();
    return start.isVerified;
  }

  #makeNode(start: NodeStart): RunningNode {
    const { source, state, cluster } = this.#parts;
    const { logger, telemetry, data } = this.#options;
    return source.makeNode({
      id: data.record.incarnation,
      clock: systemClock,
      state: this.#makeStatePort(state),
      status: this.#status,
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

  #membersChanged(index: number, membership: Membership): void {
    const { cluster } = this.#parts;
    cluster.apply(index, membership);
    this.#status.set("otherSites", cluster.mayBeFailedOver ? 1 : 0);
  }

  #respondToThreads({ cluster, source }: Opened): void {
    const methods = clusterMethods({
      node: () => this.#running(),
      source,
      members: cluster,
      wake: () => this.#wake(),
      begin: async (ids) => this.#begin(ids),
      lineages: this.#lineages,
      repair: this.#repair,
    });
    this.#threads.respond(methods);
    this.#threads.clusterChanged(cluster.view);
  }

  /** Creates a cluster of this node alone, if the node is not in one. */
  async #begin(ids: ClusterIds): Promise<void> {
    if (this.#running().log.membership.voters.length > 0) return;
    const { source, cluster } = this.#parts;
    if (source.begin) return source.begin(ids);
    cluster.belongTo(ids);
    await this.#run([this.#options.data.record.incarnation]);
    this.#flush();
  }

  #makeStatePort(state: StateHolder): StatePort {
    this.#statePort = new LevelStatePort({
      store: () => state.store,
      tables: this.#node ? undefined : state.tables,
      disk: diskView(this.#status, this.#options.data.dataDirectory),
      install: (staged) => state.install(staged),
      restore: (entry) => state.restore(this.#room.wait(() => this.#threads.restoreState(entry))),
      work: () => this.#turn(),
      written: (tookMs) => this.#options.telemetry.meters.stateWritten(tookMs),
      fail: (error) => this.failed(error),
    });
    return this.#statePort;
  }

  #showNode({ cluster, source }: Opened): void {
    const figures = () => ({
      status: source.status(),
      proposals: this.#running().proposals.figures,
      electionTimeoutMs: source.electionTimeoutMs,
      logWaitingBytes: source.waitingBytes,
      otherSitesHeardAtMs: cluster.otherSitesHeardAtMs,
      isSealed: (raftId: number) => cluster.isSealed(raftId),
      hasUnverifiedFailover: this.#lineages?.hasUnverifiedFailover === true,
    });
    this.#options.telemetry.show(figures, (raftId) => cluster.nameOf(raftId));
  }

  #received(link: ProposalResponses, { proposals, gate, followerGate }: ProposalMessage): void {
    const node = this.#running();
    node.submit(link, proposals, gate);
    if (followerGate !== undefined) node.requestFollowerRead(link, followerGate);
    this.#wake();
  }

  #notify(news: () => void): void {
    // A halted node's data must not change, and may belong to another cluster epoch than the peer's.
    if (this.#isHalted || this.#lineages?.isHalted) return;
    news();
    this.#wake();
  }

  /** Waits for the rest of this turn's input, so that all of it goes into the log together. */
  #wake(): void {
    if (this.#isTurnDue) return;
    this.#isTurnDue = true;
    setImmediate(() => this.#turn());
  }

  #tick(everyMs: number): void {
    const node = this.#running();
    const fault = requestFault(this.#status, this.#pulses.tick(everyMs));
    node.log.setRequestsStalled(fault !== undefined, fault);
    const { cluster } = this.#parts;
    cluster.tick();
    if (!this.#repair?.isActive) this.#lineages?.tick();
    if (this.#isHalted) {
      node.proposals.tick();
      node.membershipChanges.tick();
      this.#flush();
      return;
    }
    this.#status.set("leaderHeardAtMs", cluster.heardAtMs(this.#status.get("leader")));
    node.tick();
    if (node.isWhole) this.#statePort?.tick(systemClock.monotonicMs());
    this.#ticker.pace(node.log.nextTickMs);
    this.#flush();
  }

  /** Completes a turn: processes its input and sends the responses. */
  #turn(): void {
    this.#isTurnDue = false;
    if (this.#node !== undefined) {
      this.#node.work();
      this.#ticker.pace(this.#node.log.nextTickMs);
    }
    this.#flush();
  }

  #flush(): void {
    for (const link of this.#links) link.flush();
  }

  #running(): RunningNode {
    if (this.#node === undefined) throw new TypeError("the node has not started");
    return this.#node;
  }

  get #parts(): Opened {
    if (this.#opened === undefined) throw new TypeError("log and state are not open");
    return this.#opened;
  }
}
