// One Raft node without threads: inputs arrive through methods, and `work` carries out everything that
// follows from a turn's inputs. Time, randomness, disk and network are ports, so the simulator runs this same
// class.
//
// Safety rests on this order: messages that the core holds back for the disk are sent only when it is durable
// (`AppendQueue`); all others are sent immediately, so a leader's followers write while it does (thesis
// §10.2.1). A broken invariant throws through to the owner, which exits the process.
import { assert } from "#lib/base/assert.ts";
import type { ConfChange } from "#raft/core/confchange/conf-change.ts";
import { allVoters, type Membership } from "#raft/core/confchange/membership.ts";
import type { ProposalOutcome } from "#raft/core/leading/proposals.ts";
import { raftOptions } from "#raft/core/raft-options.ts";
import { RawNode, type ReadOutcome } from "#raft/core/raw-node.ts";
import type { Ready } from "#raft/core/ready.ts";
import type { Status } from "#raft/core/status.ts";
import type { AppendWork } from "#raft/core/storage-work.ts";
import { AcknowledgedLogs, type Acknowledgement } from "./acknowledged-logs.ts";
import { ChangeReasons } from "./change-reasons.ts";
import { LeaderMaintenance } from "./leading/leader-maintenance.ts";
import { type LogNeeds, NO_NEEDS } from "./leading/log-needs.ts";
import { Outgoing } from "./outgoing.ts";
import type { ElectionWait, NodeRole, PeerBatch } from "./ports.ts";
import { CORE_DEFAULTS, DEFAULT_TIMING, type NodeTiming, type RaftNodeOptions } from "./raft-node-options.ts";
import { Inbox } from "./receiving/inbox.ts";
import { LeaderLoss } from "./receiving/leader-loss.ts";
import { OwnLogCheck } from "./receiving/own-log-check.ts";
import { SnapshotPulls } from "./receiving/snapshot-pulls.ts";
import { NodeStorage, type NodeStorageOptions } from "./storage/node-storage.ts";
import { type Backlog, NodeTime } from "./timing/node-time.ts";
import { Readiness } from "./timing/readiness.ts";
import { WaitReport } from "./wait-report.ts";

const CACHE_BYTES = 32 * 1024 * 1024;
/** A follower must apply the entries that it deferred before it can serve a read or lead. */
const MAX_DEFERRED_ENTRIES = 16;

export class RaftNode {
  readonly #options: RaftNodeOptions;
  readonly #timing: NodeTiming;
  readonly #time: NodeTime;
  readonly #raw: RawNode;
  readonly #storage: NodeStorage;
  readonly #outgoing: Outgoing;
  readonly #inbox: Inbox;
  readonly #pulls: SnapshotPulls;
  readonly #maintenance: LeaderMaintenance;
  readonly #readiness: Readiness;
  readonly #loss: LeaderLoss;
  readonly #logs: AcknowledgedLogs;
  readonly #check: OwnLogCheck;
  readonly #reasons = new ChangeReasons(
    () => this.#time.nowMs,
    () => this.#readiness.timing.agreedMs,
  );
  readonly #waits = new WaitReport((wait) => this.#options.observer.waiting(wait));
  #role: NodeRole;
  #committed: number;
  #isWorking = false;

  constructor(options: RaftNodeOptions) {
    const timing = { ...DEFAULT_TIMING, ...options.timing };
    const { id, random, log, clock, start, limits } = options;
    this.#options = options;
    this.#timing = timing;
    this.#storage = new NodeStorage(this.#storageOptions(), () => this.#raw);
    const electionTicks = Math.ceil(timing.electionFloorMs / timing.tickMs);
    const heartbeatTicks = Math.ceil(timing.heartbeatMs / timing.tickMs);
    const times = { electionTicks, heartbeatTicks, applied: start.applied };
    const storage = this.#storage.view;
    this.#raw = new RawNode(raftOptions({ id, random, storage, ...times, ...limits, ...CORE_DEFAULTS }));
    const { term } = log.hardState;
    this.#role = { role: "follower", term, leader: 0 };
    this.#committed = this.#raw.status().committed;
    this.#readiness = new Readiness({ raw: this.#raw, timing });
    this.#time = new NodeTime({ raw: this.#raw, timing, clock, election: this.#readiness.timing });
    this.#logs = new AcknowledgedLogs(options.acknowledged);
    this.#check = new OwnLogCheck(this.#raw, start.membership);
    this.#outgoing = new Outgoing(
      options.transport,
      () => this.#note(),
      () => this.acknowledged,
      () => this.#raw.appliedVoters(),
    );
    this.#pulls = new SnapshotPulls({
      port: options.snapshots,
      step: (offer) => {
        this.#raw.step(offer);
      },
    });
    this.#maintenance = new LeaderMaintenance({
      raw: this.#raw,
      timing,
      readiness: this.#readiness,
      nextBytes: (status) => this.#storage.nextBytes(status),
      onStuck: (stillMs) => options.observer.stuck(stillMs),
      onHandover: (reason) => this.#reasons.expect(reason),
    });
    const isFit = () => this.#readiness.isFit;
    const turnMs = () => (timing.campaignTurnMs * this.#readiness.timing.agreedMs) / timing.electionFloorMs;
    this.#loss = new LeaderLoss({ raw: this.#raw, turnMs, isFit }, start.membership);
    this.#inbox = this.#makeInbox();
  }

  /** Role, term and leader, as the observer knows them. */
  get role(): NodeRole {
    return this.#role;
  }

  get committed(): number {
    return this.#committed;
  }

  get applied(): number {
    return this.#storage.applied;
  }

  /** The membership after the last applied entry. */
  get membership(): Membership {
    return this.#storage.membership;
  }

  /** How far each member has acknowledged the log, as far as this node knows. */
  get acknowledged(): readonly Acknowledgement[] {
    if (this.#role.role === "leader") this.#logs.lead(this.#raw.status());
    return this.#logs.all;
  }

  /** The election timeout in force, and the one that this node's own measurements require. */
  get election(): { readonly agreedMs: number; readonly requiredMs: number } {
    const { timing } = this.#readiness;
    return { agreedMs: timing.agreedMs, requiredMs: timing.requiredMs(this.#time.nowMs) };
  }

  /** Added to the cluster's other timeouts while it is slow. */
  get slackMs(): number {
    return this.#readiness.slackMs(this.#time.nowMs);
  }

  /** Sizes of the internal queues: all of them are bounded by the core's limits. */
  get backlog(): NodeStorage["backlog"] {
    return this.#storage.backlog;
  }

  /** For how long the oldest append has waited for the disk. */
  get diskWaitMs(): number {
    return this.#storage.isInstalling ? 0 : this.#storage.oldestAppendMs(this.#time.nowMs);
  }

  /** The time from the last call of `tick` to the next. Each `work` may change it. */
  get nextTickMs(): number {
    return this.#time.nextTickMs;
  }

  status(): Status {
    return this.#raw.status();
  }

  /** Starts an election now, with a pre-vote: for a sole voter, which need not wait for others. */
  campaign(): void {
    this.#raw.campaign();
  }

  /**
   * Call after `nextTickMs`, and never before messages that already wait are received: after a pause
   * the inbox knows better than the clock whether the leader is alive.
   */
  tick(): void {
    const nowMs = this.#time.nowMs;
    this.#readiness.timing.measuredLateness(this.#time.latenessMs(nowMs), nowMs);
    const stallShare = this.#storage.oldestAppendMs(nowMs) / this.#stallLimitMs(nowMs);
    // A handover needs a voter that has just responded.
    if (stallShare >= 0.5) this.#time.alert();
    this.#time.tick(nowMs);
    this.#readiness.diskIsStalled(stallShare >= 1);
    this.#loss.tick(nowMs);
    if (this.#role.role === "leader") this.#maintenance.tick(nowMs);
    this.#storage.replicated(this.logNeeds().slowest);
    for (const question of this.#check.questions(nowMs, this.#timing.heartbeatMs))
      this.#outgoing.add(question);
    this.#waits.tick(nowMs, this.#wait());
    this.#outgoing.tick();
  }

  /**
   * Handles a batch from `from`; the transport vouches for the sender.
   * @throws LostEntriesError when this node has acknowledged more than it has
   */
  receive(from: number, batch: PeerBatch): void {
    const arrival = this.#time.received(batch);
    if (!this.#check.hear(from, batch)) return;
    for (const message of batch.messages) this.#reasons.received(message);
    this.#inbox.receive(from, batch, arrival);
    if (from === this.#role.leader) this.#logs.heard(batch.note.acknowledged ?? []);
  }

  /** Appends one entry per element, together or not at all. */
  propose(batch: readonly Uint8Array[]): ProposalOutcome {
    this.#time.requested();
    return this.#raw.propose(batch);
  }

  /** `change.context` is applied as an entry's data is, at the moment when the change takes effect. */
  proposeMembership(change: ConfChange): ProposalOutcome {
    this.#time.alert();
    return this.#raw.proposeConfChange(change);
  }

  /** The result arrives through `observer.readReady`, or never if the role changes first. */
  readIndex(): ReadOutcome {
    this.#time.requested();
    return this.#raw.readIndex();
  }

  /** Leader: transfers leadership to `to`, or to the best voter that accepts it. @returns if it began. */
  transferLeadership(to?: number): boolean {
    this.#time.alert();
    if (this.#role.role === "leader") this.#reasons.expect("a step-down or shutdown was requested");
    return to === undefined
      ? this.#maintenance.leave(this.#time.nowMs)
      : this.#maintenance.transferLeadership(to);
  }

  /** Lead only if no other node will: this one is sealed, for instance, or its state is not verified yet. */
  setReluctant(isReluctant: boolean): void {
    if (isReluctant && this.#role.role === "leader")
      this.#reasons.expect("the leader is sealed, starting or stopping");
    if (isReluctant && this.#readiness.isFit) this.#time.alert();
    this.#readiness.setReluctant(isReluctant);
  }

  /** The request threads are stalled or cannot serve any request. */
  setRequestsStalled(isStalled: boolean, reason = "a request thread of the leader hangs"): void {
    if (isStalled && this.#readiness.isFit) this.#time.alert();
    this.#readiness.setRequestFault(isStalled ? reason : undefined);
  }

  /** Reports how long a durable write of the log took. */
  measuredSync(ms: number): void {
    this.#readiness.timing.measuredSync(ms, this.#time.nowMs);
  }

  /** The connection to `peer` broke and it refuses new ones: its process is gone. */
  peerConnectionLost(peer: number): void {
    this.#time.alert();
    this.#raw.reportUnreachable(peer);
    if (peer === this.#role.leader) this.#reasons.expect("the leader's process has exited", { isLoss: true });
    this.#loss.connectionLost(peer, this.#time.nowMs);
  }

  /** A message to `peer` may be lost. */
  peerUnreachable(peer: number): void {
    this.#raw.reportUnreachable(peer);
  }

  /** Leader: `peer` is pulling a snapshot's content. */
  snapshotActivity(peer: number): void {
    this.#maintenance.snapshots.active(peer, this.#time.nowMs);
  }

  /** The log that members still need. A follower retains what its leader does, since it may lead next. */
  logNeeds(): LogNeeds {
    if (this.#role.role === "leader") return this.#maintenance.logNeeds();
    return { ...NO_NEEDS, far: this.#readiness.neededAfter };
  }

  /** Does all that follows from the inputs since the last call. Call at the end of every turn. */
  work(): void {
    assert(!this.#isWorking, "a port called back from within");
    this.#isWorking = true;
    while (this.#raw.hasReady()) this.#handle(this.#raw.ready());
    this.#options.log.flush();
    this.#outgoing.flush();
    this.#time.plan(this.#time.nowMs, this.#tickBacklog());
    this.#isWorking = false;
  }

  #tickBacklog(): Backlog {
    const isLeaderless = this.#role.leader === 0 && this.membership.voters.length > 0;
    if (isLeaderless || this.#loss.isPending || this.#outgoing.hasNews) return "urgent";
    const unapplied = this.#committed - this.applied;
    if (unapplied <= 0) return "none";
    // The core hands out a limited number of bytes, and the rest wait until those are applied.
    return unapplied > Math.min(this.backlog.applying, MAX_DEFERRED_ENTRIES) ? "urgent" : "deferrable";
  }

  #wait(): ElectionWait | undefined {
    if (this.#role.leader !== 0 || this.membership.voters.length === 0) return undefined;
    if (!this.#check.isPassed) return { state: "log-unconfirmed", voters: this.#check.voters };
    return { state: "no-majority", voters: allVoters(this.membership) };
  }

  #handle(ready: Ready): void {
    this.#noteRole(ready);
    for (const message of ready.messages) {
      if (message.kind === "heartbeat") this.#inbox.heartbeatLeaves(message.round, this.#time.nowMs);
      this.#outgoing.add(message);
    }
    this.#storage.take(ready, this.#time.nowMs);
    // Must follow `take`, or the snapshot being installed would be discarded as already committed.
    this.#pulls.discardThrough(this.#committed);
    for (const read of ready.readStates) this.#options.observer.readReady(read);
  }

  #noteRole({ softState, hardState }: Ready): void {
    const { observer } = this.#options;
    const role = softState?.role ?? this.#role.role;
    const leader = softState?.leader ?? this.#role.leader;
    const term = hardState?.term ?? this.#role.term;
    if (softState !== undefined || term !== this.#role.term) {
      const change = this.#reasons.explain(this.#role, { role, term, leader });
      this.#role = { role, term, leader };
      this.#time.alert();
      this.#maintenance.reset();
      this.#readiness.roleChanged(this.#role);
      observer.roleChanged({ ...this.#role, ...change });
    }
    if (hardState !== undefined && hardState.commit > this.#committed) {
      this.#committed = hardState.commit;
      this.#readiness.commitsAreStuck(false);
      observer.committed(hardState.commit);
    }
  }

  #release({ responses, acknowledgement }: AppendWork): void {
    for (const message of responses) {
      if (message.to === this.#options.id) this.#raw.step(message);
      else this.#outgoing.add(message);
    }
    if (acknowledgement !== undefined) this.#raw.appended(acknowledgement);
  }

  #note() {
    const neededAfter = (this.#role.role === "leader" ? this.#maintenance : this.#readiness).neededAfter;
    return { ...this.#readiness.note(this.#options.logTimeNote(), this.#time.nowMs), neededAfter };
  }

  #stallLimitMs(nowMs: number): number {
    return Math.max(this.#timing.appendStallMs, this.#readiness.timing.patienceMs(nowMs));
  }

  #storageOptions(): NodeStorageOptions {
    const { log, machine, start, observer, cacheBytes = CACHE_BYTES } = this.#options;
    return {
      log,
      machine,
      start,
      cacheBytes,
      release: (work) => this.#release(work),
      onApplied: (index, membership) => {
        const { leader } = this.#role;
        if (!membership.voters.includes(leader)) this.#reasons.expect("the leader is no longer a voter");
        this.#loss.applied(membership);
        if (this.#loss.isPending) this.#time.alert();
        observer.applied(index, membership);
      },
      staged: (snapshot) => this.#pulls.take(snapshot),
    };
  }

  #makeInbox(): Inbox {
    const { id, observer } = this.#options;
    return new Inbox({
      id,
      raw: this.#raw,
      pulls: this.#pulls,
      readiness: this.#readiness,
      observer,
      role: () => this.#role,
    });
  }
}
