// A node of the cluster without its threads, sockets and files: the state machine over an ordered log, with
// proposals, reads, log time and checkpoints. The consensus thread runs it, and so does the simulator.
import { allVoters, type Membership } from "#raft/core/confchange/membership.ts";
import type { Entry } from "#raft/core/entry.ts";
import { accepts, diskSpaceOf } from "../disk/disk-space.ts";
import { isAnnounced } from "../key-areas.ts";
import type { AppendOutcome, LogRole, LogUser, OrderedLog } from "../ordered-log.ts";
import type { NodeStatus } from "../shared/node-status.ts";
import type { CommittedEntry, StateMachine } from "../state/state-machine.ts";
import type { LogClock } from "./log-clock.ts";
import { MembershipService } from "./membership-service.ts";
import type { OutcomeListener } from "./pending-proposals.ts";
import { PendingReads } from "./pending-reads.ts";
import { ProposalService } from "./proposal-service.ts";
import type { ReplicatedNodeOptions } from "./replicated-node-options.ts";
import { Applier } from "./state/applier.ts";
import { Checkpoints } from "./state/checkpoints.ts";
import { publishToRings, resetRings } from "./state/ring-publisher.ts";

/** Writes the node's status to shared memory, in an order that never shows a non-leader as open. */
class StatusPublisher {
  readonly #id: number;
  readonly #status: NodeStatus;

  constructor(id: number, status: NodeStatus) {
    this.#id = id;
    this.#status = status;
  }

  /** A new role or term. Either closes the node to proposals. */
  role({ role, term, leader, isLoss }: LogRole): void {
    const status = this.#status;
    status.set("openTerm", 0);
    status.setRole("follower");
    status.set("term", term);
    status.set("leader", leader);
    if (isLoss) status.set("termAfterLoss", term);
    if (leader !== 0) status.set("hasKnownLeader", 1);
    if (role === "leader") status.setRole("leader");
    else if (role !== "follower") status.setRole("candidate");
    status.set("leaderSinceMs", 0);
  }

  open(term: number, logTimeMs: number): void {
    this.#status.set("leaderSinceMs", logTimeMs);
    this.#status.set("openTerm", term);
  }

  close(): void {
    this.#status.set("openTerm", 0);
  }

  committed(index: number): void {
    this.#status.set("commitIndex", index);
  }

  applying(): void {
    this.#status.set("applying", 1);
  }

  applied(machine: StateMachine): void {
    this.#status.set("versionOffset", machine.versionAt(0));
    this.#status.set("restoredAt", machine.restoredAt);
    this.#status.set("expiring", machine.applied.expiring);
    this.#status.set("replaying", Number(machine.isReplaying));
    this.#status.set("appliedIndex", machine.position);
    this.#status.set("applying", 0);
  }

  membership(membership: Membership): void {
    const others = allVoters(membership).filter((id) => id !== this.#id);
    this.#status.set("votersBeside", others.length);
  }

  /** Called before and after the whole state is replaced: every cache must be dropped. */
  replaced(): void {
    this.#status.add("generation", 1);
  }
}

/** A standby that does not hear from the leader for this long forwards the read. */
const READ_WAIT_MS = 500;
/** No event ends the wait for a key's reservation, or for a commit index that overtook its entries. */
const POLL_MS = 10;

export class ReplicatedNode<L extends OrderedLog> {
  readonly log: L;
  readonly proposals: ProposalService;
  readonly membershipChanges: MembershipService;
  readonly clock: LogClock;
  readonly pendingReads: PendingReads;
  readonly checkpoints: Checkpoints;
  readonly #options: ReplicatedNodeOptions<L>;
  readonly #applier: Applier;
  readonly #publisher: StatusPublisher;
  #phase: "serving" | "draining" | "closed" | "abandoned" = "serving";
  /** A batch's last entry that changed the members or their records, until the log reports it as applied. */
  #membersChangedAt: number | undefined;

  constructor(options: ReplicatedNodeOptions<L>) {
    const { clock, status, start } = options;
    this.#options = options;
    this.#publisher = new StatusPublisher(options.id, status);
    this.clock = options.logClock;
    this.clock.follow();
    this.clock.opened(start.machine.rewind);
    this.clock.applied(start.machine.applied.logTimeMs);
    this.#applier = this.#makeApplier();
    this.proposals = this.#makeProposals();
    this.membershipChanges = this.#makeMembershipChanges();
    this.log = options.openLog(this.#logUser());
    this.pendingReads = new PendingReads({
      readIndex: () => this.log.readIndex(),
      nowMs: () => clock.monotonicMs(),
    });
    this.checkpoints = this.#makeCheckpoints();
    this.#publisher.applied(start.machine);
    resetRings(options, start.machine.position);
    this.#publisher.membership(start.membership);
    this.#publisher.role(this.log.role);
  }

  get machine(): StateMachine {
    return this.#applier.machine;
  }

  /** Whether requests may be served: the state's checksums or hash are verified, and no replay is running. */
  get isWhole(): boolean {
    return this.#applier.canServe;
  }

  start(): void {
    this.log.start();
    this.#applier.start();
    this.work();
  }

  /** The time from the last call of `tick` to the next. Each `work` may change it. */
  get nextTickMs(): number {
    const isPolling = this.proposals.hasParked || this.pendingReads.awaitsCommit(this.log.committed);
    return isPolling ? Math.min(POLL_MS, this.log.nextTickMs) : this.log.nextTickMs;
  }

  /** Call after `nextTickMs`, once waiting messages were received. */
  tick(): void {
    const { status, clock } = this.#options;
    // Sealed, or its state is not checked yet: others should lead.
    this.log.setReluctant(status.get("unsealed") === 0 || !this.isWhole || this.#isClosing);
    this.log.tick();
    this.#openIfDue();
    this.clock.tick(this.proposals.isOpen ? this.log.membership : undefined);
    this.#applier.tick();
    this.proposals.tick();
    this.membershipChanges.tick();
    if (this.log.role.role !== "leader") this.pendingReads.tick(READ_WAIT_MS + status.get("slackMs"));
    if (this.isWhole && !this.#isClosing) this.checkpoints.tick(clock.monotonicMs());
    this.work();
  }

  /** Proposals and reads of one thread. `work` must follow, once for everything that came in a turn. */
  submit(listener: OutcomeListener, proposals: Uint8Array | undefined, gate: number | undefined): void {
    if (proposals !== undefined) this.proposals.receive(proposals, listener);
    if (gate === undefined) return;
    if (this.proposals.isOpen) this.pendingReads.add(listener, gate);
    else listener.gate(gate, false);
  }

  /** Any node's read: the gate opens once its state is as new as the leader's. `work` follows, as above. */
  requestFollowerRead(listener: OutcomeListener, gate: number): void {
    const { role, leader } = this.log.role;
    // After a full restart, the leader confirms reads before it has set the time by which tokens expire.
    const isReady = this.isWhole && this.clock.isWarm && !this.#isClosing;
    const follows = role === "follower" && leader !== 0 && isReady;
    if (follows || this.proposals.isOpen) this.pendingReads.add(listener, gate);
    else listener.gate(gate, false);
  }

  /** Carries out what follows from the inputs of this turn. */
  work(): void {
    if (this.#phase === "abandoned") return;
    this.proposals.submit();
    // Confirmed rounds make room for queued reads, and no further input may come to start theirs.
    do {
      this.pendingReads.submit();
      this.log.work();
    } while (this.pendingReads.canSubmit);
  }

  /** Accepts no more proposals or reads, but keeps applying committed entries until `close`. */
  stopServing(): void {
    if (this.#phase === "serving") this.#phase = "draining";
    // A sole voter's request threads serve reads without asking, and `close` may wait for disk space.
    this.#publisher.close();
    this.proposals.close();
    this.pendingReads.rejectAll();
  }

  /** Also works before `start`, without an election. @returns whether to call it again */
  applyCommitted(): boolean {
    if (this.#phase === "closed" || this.#phase === "abandoned") return false;
    this.work();
    this.#applier.tick();
    return this.log.applied < this.log.committed;
  }

  /**
   * Stops cleanly: accepts no more input, finishes the batch being applied, makes the state durable and
   * records that in the log. `done` when a start from here needs no replay, and no scan unless one was under
   * way. A leader should transfer leadership first.
   */
  close(done: () => void): void {
    this.stopServing();
    this.#phase = "closed";
    this.clock.save();
    const { canServe, isVerified } = this.#applier;
    const finish = (): void => this.checkpoints.begin(this.#options.clock.monotonicMs(), done, isVerified);
    if (canServe) this.#applier.stop(finish);
    else this.#applier.stop(done);
  }

  /** Stops at any point, without a checkpoint, because the state is damaged. */
  abandon(): void {
    this.stopServing();
    this.#phase = "abandoned";
    this.membershipChanges.doubt();
    this.#applier.stop(() => {});
  }

  get #isClosing(): boolean {
    return this.#phase !== "serving";
  }

  #logUser(): LogUser {
    const applier = this.#applier;
    const { meter } = this.#options;
    return {
      get isWhole() {
        return applier.canServe;
      },
      roleChanged: (role) => this.#roleChanged(role),
      committed: (index) => {
        this.#publisher.committed(index);
        meter?.committed(index);
      },
      apply: (entries, done) => applier.apply(entries, done),
      applied: (index, membership) => this.#applied(index, membership),
      install: (staged, done) => applier.install(staged, done),
      readReady: ({ context, index }) => {
        this.pendingReads.confirmed(context, index, this.log.applied);
        // A follower collects entries for a while, unless a read waits for them.
        if (this.pendingReads.awaitsState) applier.tick();
      },
      timeNote: () => this.clock.note(),
      timeNoteReceived: (from, note) => this.clock.heard(from, note, from === this.log.role.leader),
    };
  }

  #applied(index: number, membership: Membership): void {
    this.#publisher.membership(membership);
    this.membershipChanges.applied();
    // The log may report a batch in steps. Only the last step has the new members.
    if (this.#membersChangedAt === undefined || index < this.#membersChangedAt) return;
    this.#membersChangedAt = undefined;
    this.#options.onMembers?.(index, membership);
  }

  #roleChanged(role: LogRole): void {
    this.proposals.close();
    this.membershipChanges.doubt();
    this.pendingReads.rejectAll();
    if (role.role === "leader") this.clock.lead();
    else this.clock.follow();
    this.#publisher.role(role);
    this.#options.meter?.roleChanged(role);
    this.#options.onRole(role);
  }

  #makeApplier(): Applier {
    const { state, start, onVerified } = this.#options;
    return new Applier({
      port: state,
      machine: start.machine,
      isVerified: start.isVerified,
      isAwaited: () => this.log.role.role === "leader" || this.pendingReads.awaitsState,
      payloadOf: (index, term) => this.proposals.payloadOf(index, term),
      onWriting: () => this.#publisher.applying(),
      onVisible: (entries, changed, decoded) => this.#visible(entries, changed, decoded),
      onReplacing: () => this.#publisher.replaced(),
      onReplaced: (machine) => this.#replaced(machine),
      onSound: () => {
        this.#openIfDue();
        this.#options.onSound?.();
      },
      onVerified: (records) => {
        this.#openIfDue();
        onVerified(records);
      },
    });
  }

  /** Called once readers see these entries. Updates the shared status first, then notifies callers. */
  #visible(entries: readonly Entry[], changed: readonly string[], decoded: readonly CommittedEntry[]): void {
    const { changes } = this.#options;
    for (const key of changed) if (isAnnounced(key)) changes.append(key);
    if (entries.some(({ kind }) => kind === "conf-change") || changed.some(isMembers))
      this.#membersChangedAt = entries.at(-1)?.index;
    changes.publish();
    const { machine } = this.#applier;
    this.#publisher.applied(machine);
    publishToRings(this.#options, decoded, machine);
    this.#options.meter?.applied(entries.length);
    this.clock.applied(machine.applied.logTimeMs);
    this.proposals.applied(entries);
    this.membershipChanges.visible(entries);
    this.pendingReads.applied(machine.position);
    this.#openIfDue();
  }

  /**
   * A leader accepts proposals once the first entry of its own term is applied: only then does it know
   * everything that was committed before (thesis §6.4), and only then are the conditions of proposals judged
   * against the right state.
   */
  #openIfDue(): void {
    const { role, term } = this.log.role;
    if (this.proposals.isOpen || role !== "leader" || this.#isClosing || !this.isWhole) return;
    if (this.machine.applied.term !== term) return;
    if (!this.clock.open(this.log.membership)) return;
    this.proposals.open();
    this.#publisher.open(term, this.clock.nowMs());
  }

  #replaced(machine: StateMachine): void {
    this.clock.opened(machine.rewind);
    this.#publisher.replaced();
    this.#publisher.applied(machine);
    this.#options.changes.replaced();
    resetRings(this.#options, machine.position);
    this.clock.applied(machine.applied.logTimeMs);
    this.checkpoints.replaced(machine.position);
    this.proposals.replaced(machine.position);
    this.#membersChangedAt = machine.position;
  }

  #makeMembershipChanges(): MembershipService {
    const { status, clock, limits } = this.#options;
    return new MembershipService({
      propose: (change) => this.log.proposeMembership(change),
      machine: () => this.#applier.machine,
      isOpen: () => this.proposals.isSteady,
      logTimeMs: () => this.clock.nowMs(),
      sealEpoch: () => status.get("sealEpoch"),
      nowMs: () => clock.monotonicMs(),
      doubtMs: () => limits.doubtMs + status.get("slackMs"),
    });
  }

  #propose(batch: readonly Uint8Array[]): AppendOutcome {
    const outcome = this.log.propose(batch);
    if (outcome.kind === "appended") this.#options.meter?.appended(outcome.lastIndex, batch.length);
    return outcome;
  }

  #makeProposals(): ProposalService {
    const { status, clock, limits } = this.#options;
    return new ProposalService({
      propose: (batch) => this.#propose(batch),
      machine: () => this.#applier.machine,
      nowMs: () => clock.monotonicMs(),
      logTimeMs: () => this.clock.nowMs(),
      sealEpoch: () => status.get("sealEpoch"),
      maxPending: limits.maxPending,
      doubtMs: () => limits.doubtMs + status.get("slackMs"),
      overload: () => {
        if (!accepts(diskSpaceOf(status.get("writeRoom")), "cleanup")) return "the disk is full";
        if (this.log.committed - this.log.applied > limits.maxUnapplied)
          return "too many writes are waiting to be applied";
        return this.log.pendingBytes > limits.maxUnwrittenBytes
          ? "too many writes are waiting for the disk"
          : undefined;
      },
    });
  }

  #makeCheckpoints(): Checkpoints {
    const { state, limits, clock, start } = this.#options;
    // After a crash a checkpoint is due as soon as the state is checked: a node that is killed again before
    // it would replay more each time.
    const lastAtMs = start.isVerified ? clock.monotonicMs() : Number.NEGATIVE_INFINITY;
    return new Checkpoints(
      {
        log: this.log.checkpoints,
        port: state,
        limits: limits.checkpoints,
        applied: () => this.log.applied,
      },
      lastAtMs,
    );
  }
}

function isMembers(key: string): boolean {
  return key.startsWith("member/");
}
