// A cluster's log in a store that all nodes share. Each entry is written under a key that must not exist yet:
// if two nodes believe that they lead, only one succeeds. The holder of the lease (`lease.ts`) leads, and
// serves reads without the store. Followers read entries first and the lease afterwards, which shows whether
// those are still valid, and apply only what the leader shows: no client sees newer data on a follower.

import type { ConfChange } from "#raft/core/confchange/conf-change.ts";
import type { Membership } from "#raft/core/confchange/membership.ts";
import type { Entry } from "#raft/core/entry.ts";
import type { PeerBatch, Transport } from "#raft/node/ports.ts";
import type {
  AppendOutcome,
  LogCheckpoints,
  LogRole,
  LogUser,
  OrderedLog,
  ReadRequest,
} from "../ordered-log.ts";
import type { NodeStart } from "../replicated/replicated-node-options.ts";
import { CommittedEntries } from "./committed-entries.ts";
import { Election, type ElectionOptions } from "./election.ts";
import { LeaderView } from "./leader-view.ts";
import { LeaseHolder } from "./lease-holder.ts";
import type { StoredCluster } from "./lease-record.ts";
import { timeNoteOf } from "./lease-record.ts";
import { LogAppender } from "./log-appender.ts";
import { LogRepair, type LogRepairOptions } from "./log-repair.ts";
import { divergedError } from "./lost-entries.ts";
import { entriesOfTerm } from "./members.ts";
import { type OwnNote, PeerNotes } from "./peer-notes.ts";
import { StoreAccess, type StoreAccessOptions } from "./store-access.ts";
import { type LogReaderKind, type LogUpdate, StoreLog } from "./store-log.ts";

interface TermStartOptions extends ElectionOptions, Omit<LogRepairOptions, "election"> {
  /** Lets this member lead instead. */
  readonly release: (successor: number) => void;
  /** The first entries of this node's term are in the store. */
  readonly opened: (term: number, first: readonly Entry[]) => void;
}

/** Starts the lease holder's term, once it has read all entries of earlier leaders. */
class TermStart {
  readonly election: Election;
  readonly repair: LogRepair;
  readonly #options: TermStartOptions;

  constructor(options: TermStartOptions) {
    this.#options = options;
    this.election = new Election(options);
    this.repair = new LogRepair({ ...options, election: this.election });
  }

  /** Call again after each read of the log. @param isWhole false if entries or a state were missing */
  next(term: number, isWhole: boolean): void {
    const { election, repair } = this;
    if (!election.isWon(term)) this.#elect(term, isWhole);
    else if (repair.isDue) repair.begin(term);
    else this.#open(term);
  }

  #elect(term: number, isWhole: boolean): void {
    const { access, holder, release } = this.#options;
    access.request(this.election.hold(term), (ahead) => {
      if (holder.term !== term || !holder.isValid) return;
      if (ahead !== 0) release(ahead);
      else if (isWhole) this.next(term, true);
      else access.pollNow();
    });
  }

  /** From the first entry of this term on, writes of others fail. */
  #open(term: number): void {
    const { id, access, holder, log, entries, opened } = this.#options;
    const first = entriesOfTerm({ term, index: entries.committed + 1 }, entries.members, id);
    access.request(log.write(first, entries.last), (isWritten) => {
      if (!isWritten) access.pollNow();
      if (isWritten && holder.term === term && holder.isValid) opened(term, first);
    });
  }
}

interface SharedLogOptions
  extends StoreAccessOptions,
    Pick<LogRepairOptions, "saveState" | "requestState" | "pull"> {
  readonly id: number;
  readonly transport: Transport;
  readonly start: NodeStart;
  /** Without a cluster port, this node gets no notes about which members could lead. */
  readonly hasNoClusterPort?: boolean;
  /** Called with the monotonic time before which no other node can lead. */
  readonly onLease: (endMs: number) => void;
  /** Called once, when the store contains a cluster. */
  readonly onCluster: (cluster: StoredCluster) => void;
}

/** With a shared store, a node's state is only a cache and needs no checkpoints. */
const NO_CHECKPOINTS: LogCheckpoints = {
  last: 0,
  canFreeSpace: false,
  position: () => undefined,
  bytesAfter: () => 0,
  record: (_position, _isClean, done) => queueMicrotask(done),
  settle: (done) => queueMicrotask(done),
};

const TICK_MS = 25;
/** Tick interval when only lease renewals and notes are due. */
const QUIET_TICK_MS = 100;
/** Interval at which a follower polls the store. */
const POLL_MS = 100;
/** The same, while the leader sends notes. */
const QUIET_POLL_MS = 1000;
/** As a successor: the first node that takes the released lease. */
const ANY_NODE = -1;
/** How long a node leaves the lease to others after it released it to any node. */
const YIELD_MS = 1500;
const NOT_LEADING = { kind: "dropped", reason: "this node is not the leader" } as const;

export class SharedLog implements OrderedLog {
  role: LogRole;
  readonly checkpoints = NO_CHECKPOINTS;
  readonly #options: SharedLogOptions;
  readonly #user: LogUser;
  readonly #access: StoreAccess;
  readonly #holder: LeaseHolder;
  readonly #notes: PeerNotes;
  readonly #log: StoreLog;
  readonly #appender: LogAppender;
  readonly #start: TermStart;
  readonly entries: CommittedEntries;
  readonly #leader: LeaderView;
  #newCluster: StoredCluster | undefined;
  #isKnown = false;
  /** The node to which leadership is being transferred; 0: none. */
  #successor = 0;
  #isReluctant = true;
  #wasUnsealed = false;
  #yieldsUntilMs = 0;
  #isStalled = false;
  #isClosed = false;
  #reads: number[] = [];
  #contexts = 0;
  /** Index of the first entry of this node's term as the leader. */
  #openedAt = 0;
  readonly #caughtUp = Promise.withResolvers<void>();

  constructor(options: SharedLogOptions, user: LogUser) {
    const { id, transport, start } = options;
    const { index, term } = start.machine.applied;
    this.#options = options;
    this.#user = user;
    this.#access = new StoreAccess(options);
    this.#holder = new LeaseHolder({
      id,
      access: this.#access,
      time: () => {
        const { logTimeMs, offset } = user.timeNote();
        return { logTimeMs, offset };
      },
      applied: () => this.applied,
      opened: () => (this.isLeading ? { term: this.entries.term, index: this.entries.termBegan } : undefined),
      lastTerm: () => Math.max(this.role.term, this.entries.term),
      extended: (endMs) => {
        options.onLease(endMs);
        if (this.#isServing) this.#notifyMembers();
      },
      lost: (reason) => this.#lose(reason),
    });
    this.#notes = new PeerNotes(id, transport, () => this.#note);
    this.#leader = new LeaderView({
      holder: this.#holder,
      notes: this.#notes,
      nowMs: () => this.#access.nowMs(),
    });
    this.#log = new StoreLog(this.#access.store, this.#access.writes);
    this.role = { role: "follower", term, leader: 0 };
    const { membership } = start;
    this.entries = new CommittedEntries({ index, term, membership }, user, (applied) => {
      // Tells the others immediately that this node leads.
      if (this.isLeading && applied === this.#openedAt) this.#notifyMembers();
    });
    const parts = { access: this.#access, holder: this.#holder, log: this.#log, entries: this.entries };
    this.#appender = new LogAppender({ ...parts, lost: (reason) => this.#lose(reason) });
    this.#start = new TermStart({
      ...options,
      ...parts,
      notes: this.#notes,
      isWhole: () => user.isWhole,
      replaced: (by) => {
        if (this.isLeading && by > this.role.term) this.#lose("another node has taken the lease");
      },
      release: (successor) => void this.#release(successor),
      opened: (...how) => this.#opened(...how),
    });
  }

  get committed(): number {
    return this.entries.committed;
  }

  get applied(): number {
    return this.entries.applied;
  }

  get membership(): Membership {
    return this.entries.membership;
  }

  get nextTickMs(): number {
    return this.isLeading || this.#isUpToDate ? QUIET_TICK_MS : TICK_MS;
  }

  get pendingBytes(): number {
    return this.#appender.pendingBytes;
  }

  /** Index of the last entry, committed or waiting. */
  get lastIndex(): number {
    return this.#appender.lastIndex;
  }

  get isLeading(): boolean {
    return this.role.role === "leader";
  }

  /** Resolves when this node has read all entries that were in the store at the start. */
  get caughtUp(): Promise<void> {
    return this.#caughtUp.promise;
  }

  /** @throws Error if the store fails before this node knows whether it contains a cluster */
  requireReadable(): void {
    if (this.entries.members.voters.length === 0) this.#access.health.requireWorking();
  }

  start(): void {}

  /** Creates a cluster if the store has none, and leads it although sealed, unless another node does. */
  createCluster(cluster: StoredCluster): void {
    this.#newCluster = cluster;
    this.#access.pollNow();
  }

  tick(): void {
    this.#holder.tick();
    if (this.isLeading && !this.#canLead && this.#successor === 0) this.transferLeadership();
    this.#noticeLeader();
    this.#poll();
    if (this.#notes.isDue(this.#access.nowMs())) this.#notifyMembers();
  }

  work(): void {
    if (!this.isLeading) {
      this.#poll();
      return;
    }
    if (!this.#holder.isValid) {
      this.#lose("the lease was not renewed in time");
      return;
    }
    for (const context of this.#reads.splice(0)) this.#user.readReady({ context, index: this.committed });
    this.#appender.write();
    if (this.#successor !== 0 && this.#appender.isIdle && !this.#holder.isRenewing)
      void this.#release(this.#successor);
  }

  receive(from: number, batch: PeerBatch): void {
    const wasLed = from === this.role.leader;
    this.#notes.receive(from, batch, this.#access.nowMs());
    this.#noticeLeader();
    if (this.#isClosed) return;
    // After a full restart, the lease has the time before the outage until it is renewed and polled.
    // The leader needs the other members' wall clocks, because only a majority moves the cluster's time.
    if (from === this.role.leader || this.isLeading) this.#user.timeNoteReceived(from, batch.note);
    for (const message of batch.messages) {
      if (message.kind === "read-index" && this.#isServing) {
        const response = { kind: "read-index-response", from: this.#options.id, to: from } as const;
        const { context } = message;
        this.#notes.sendMessage({ ...response, term: this.role.term, context, index: this.applied });
      } else if (message.kind === "read-index-response" && wasLed) {
        this.#user.readReady({ context: message.context, index: message.index });
      } else this.#start.election.receive(message);
    }
    if ((wasLed || this.role.leader === 0) && !this.#isUpToDate) this.#access.pollNow();
  }

  propose(batch: readonly Uint8Array[]): AppendOutcome {
    if (!this.#mayAppend) return NOT_LEADING;
    return this.#appender.add(
      this.role.term,
      batch.map((data) => ({ kind: "data", data })),
    );
  }

  proposeMembership(change: ConfChange): AppendOutcome {
    return this.#mayAppend ? this.#appender.addMembershipChange(this.role.term, change) : NOT_LEADING;
  }

  readIndex(): ReadRequest {
    const { leader: to } = this.role;
    if (to === 0) return { kind: "dropped" };
    const context = ++this.#contexts;
    if (this.isLeading) this.#reads.push(context);
    else this.#notes.sendMessage({ kind: "read-index", from: this.#options.id, to, context });
    return { kind: "pending", context };
  }

  transferLeadership(to?: number): boolean {
    if (!this.isLeading) return false;
    this.#successor = this.#notes.successor(this.membership, this.#access.nowMs(), to);
    if (this.#successor === 0 && to === undefined && this.#mayYield) this.#successor = ANY_NODE;
    return this.#successor !== 0;
  }

  setReluctant(isReluctant: boolean): void {
    // After unsealing, the node tries to get the lease immediately.
    if (this.#isReluctant && !isReluctant) this.#access.pollNow();
    this.#isReluctant = isReluctant;
    this.#wasUnsealed ||= !isReluctant;
  }

  setRequestsStalled(isStalled: boolean): void {
    this.#isStalled = isStalled;
  }

  /** Announces that entries up to `index` will be removed. @returns whether they may be removed now */
  announceRemoval(index: number): Promise<boolean> {
    return this.#holder.announceRemoval(index);
  }

  /** Releases the lease, so that another node or the next process does not have to wait until it expires. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#holder.settled();
    if (this.#holder.term !== undefined)
      await this.#release(this.#notes.successor(this.membership, this.#access.nowMs()));
  }

  get #canLead(): boolean {
    return !this.#isReluctant && !this.#isStalled && this.#user.isWhole;
  }

  /** A node that initializes the cluster must keep leading while it is still sealed. */
  get #mayYield(): boolean {
    return this.#options.hasNoClusterPort === true && this.#wasUnsealed && this.membership.voters.length > 1;
  }

  /** Whether it leads and has applied all entries of earlier leaders. */
  get #isServing(): boolean {
    return this.isLeading && this.#holder.isValid && this.applied >= this.#openedAt;
  }

  get #note(): OwnNote {
    const isServing = this.#isServing;
    return {
      ...this.#user.timeNote(),
      isEligible: this.#canLead && !this.isLeading,
      isLeaving: this.#isClosed,
      term: this.role.term,
      applied: isServing ? this.applied : 0,
      beat: isServing ? (this.#holder.lease.record?.beat ?? 0) : 0,
    };
  }

  #notifyMembers(): void {
    this.#notes.send(this.membership, this.#access.nowMs());
  }

  get #isUpToDate(): boolean {
    return this.#leader.hasNothingAfter(this.committed);
  }

  #noticeLeader(): void {
    const { committed: index, term } = this.entries;
    if (!this.#start.repair.isPassingOver && this.#leader.lacks({ index, term })) {
      this.#isClosed = true;
      this.#options.fail(divergedError());
    }
    const role = this.#leader.roleAfter(this.role.term);
    if (role !== undefined) this.#setRole(role);
  }

  #poll(): void {
    const mayRequest = !this.#isClosed && this.entries.hasRoom;
    if (!this.isLeading && mayRequest && this.#access.isPollDue(this.#isUpToDate ? QUIET_POLL_MS : POLL_MS))
      this.#access.request(this.#log.readUpdate(this.committed, this.#readingAs), (news) =>
        this.#apply(news),
      );
  }

  get #readingAs(): LogReaderKind {
    const { term } = this.#holder;
    if (term !== undefined) return { kind: "holder", mayPassOver: this.#start.election.isWon(term) };
    return this.#isKnown ? { kind: "follower", through: this.#leader.visible } : { kind: "newcomer" };
  }

  #apply({ groups, mayHaveMore, lease, readAs, isShort }: LogUpdate): void {
    const isHolder = this.#holder.term !== undefined;
    // The lease was lost in the meantime, and this result does not contain the new one.
    if (readAs === "holder" && !isHolder) return;
    if (!isHolder) this.#follow(lease);
    const removedThrough = this.#holder.lease.record?.removedThrough ?? 0;
    if (removedThrough > this.committed) {
      this.#start.repair.install(removedThrough, () => this.#goOn(false));
      return;
    }
    const { visible } = this.#leader;
    const seen = groups.filter((entries) => (entries.at(-1)?.index ?? 0) <= visible);
    const isWhole = seen.every((entries) => this.#start.repair.add(entries, this.#newCluster));
    if (mayHaveMore && isWhole && seen.length === groups.length) {
      this.#poll();
      return;
    }
    this.#goOn(isWhole && !isShort);
  }

  /** Runs once this node has read all that it can. */
  #goOn(isWhole: boolean): void {
    this.#access.pollLater();
    if (!isWhole && this.#start.repair.ask()) return;
    this.#caughtUp.resolve();
    if (this.#holder.term !== undefined) this.#start.next(this.#holder.term, isWhole);
    else if (this.#mayAcquire) this.#holder.acquire(this.#newCluster, () => this.#acquired());
  }

  #follow(bytes: Uint8Array | undefined): void {
    const { lease } = this.#holder;
    const nowMs = this.#access.nowMs();
    const before = lease.record;
    const isRenewed = lease.read(bytes, nowMs, this.#notes.leader(nowMs));
    const { record } = lease;
    if (record === undefined) return;
    if (lease.isBehind) this.#log.isIncomplete = true;
    if (bytes === undefined || record.clusterId !== (before ?? record).clusterId)
      throw new Error("the shared store was emptied while this node was running: restart this node");
    // Only the holder can initialize the cluster, so this node's request has failed.
    if (isRenewed) this.#newCluster = undefined;
    this.#reportCluster();
    this.#noticeLeader();
    if (record === before) return;
    this.#user.timeNoteReceived(record.holder, timeNoteOf(record, isRenewed));
  }

  #acquired(): void {
    this.#reportCluster();
    this.#poll();
  }

  #reportCluster(): void {
    const { record } = this.#holder.lease;
    if (!this.#isKnown && record !== undefined) this.#options.onCluster(record);
    this.#isKnown = true;
  }

  get #mayAcquire(): boolean {
    const { lease, isReleasing } = this.#holder;
    if (isReleasing || this.#access.nowMs() < this.#yieldsUntilMs) return false;
    if (lease.record === undefined) return this.#newCluster !== undefined;
    // The chosen successor may be the only node with the entries that the store lost.
    const isChosen = lease.record.successor === this.#options.id || this.#newCluster !== undefined;
    return (this.#canLead || isChosen) && lease.isFree(this.#access.nowMs());
  }

  #opened(term: number, first: readonly Entry[]): void {
    this.#newCluster = undefined;
    this.#successor = 0;
    this.#openedAt = first.at(-1)?.index ?? 0;
    this.#setRole({ role: "leader", term, leader: this.#options.id });
    this.entries.add(first);
  }

  get #mayAppend(): boolean {
    return this.isLeading && this.#successor === 0 && this.#holder.isValid;
  }

  async #release(successor: number): Promise<void> {
    if (successor === ANY_NODE) this.#yieldsUntilMs = this.#access.nowMs() + YIELD_MS;
    const released = this.#holder.release(successor === ANY_NODE ? 0 : successor);
    this.#stopLeading();
    await released;
    this.#notifyMembers();
  }

  #lose(reason: string): void {
    this.#options.logger.warn("this node is no longer the leader", { reason });
    this.#stopLeading();
  }

  #stopLeading(): void {
    this.#holder.end();
    this.#successor = 0;
    this.#access.pollNow();
    this.#appender.clear();
    this.#reads = [];
    this.#setRole({ role: "follower", term: this.role.term, leader: 0 });
  }

  #setRole(role: LogRole): void {
    const { role: name, term, leader } = this.role;
    if (role.role === name && role.term === term && role.leader === leader) return;
    this.role = role;
    this.#user.roleChanged(role);
  }
}
