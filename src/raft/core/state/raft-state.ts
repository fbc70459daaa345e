// All in-memory state of one node's Raft. Other modules change it; it contains no logic.
import type { Membership } from "../confchange/membership.ts";
import { type HardState, isEmptyHardState } from "../log-storage.ts";
import type { Message } from "../message.ts";
import { RaftLog } from "../raft-log.ts";
import type { RaftOptions } from "../raft-options.ts";
import type { ReadState, Role, SoftState } from "../ready.ts";
import { Tracker } from "../tracker/tracker.ts";
import { ReadQueue } from "./read-queue.ts";

export class RaftState {
  readonly options: RaftOptions;
  readonly id: number;
  readonly log: RaftLog;
  readonly tracker: Tracker;
  readonly reads: ReadQueue;

  role: Role = "follower";
  term = 0;
  /** The node that received this node's vote in `term`; 0 for none. */
  vote = 0;
  /** The leader of `term` as far as known; 0 for none. */
  leader = 0;

  /** Messages that may leave immediately. */
  messages: Message[] = [];
  /** Messages that promise something about stored state: they leave once all appended so far is durable. */
  afterAppend: Message[] = [];
  readStates: ReadState[] = [];

  /** Ticks since the node started. */
  ticks = 0;
  /** Follower: ticks since a leader or candidate was heard. Leader: ticks since the quorum was checked. */
  electionElapsed = 0;
  heartbeatElapsed = 0;
  heartbeatTicks: number;
  electionTicks: number;
  randomizedElectionTicks: number;
  /** Whether `leader` was heard since the last gap in ticks. */
  leaderHeard = true;

  /** Leader: the target of a leadership transfer; 0 for none. */
  transferee = 0;
  /** Leader: the voter that last failed to take over in time; 0 for none. */
  failedTransferee = 0;
  /** Leader: no configuration change may be proposed before this index is applied. */
  pendingConfIndex = 0;
  /** Leader: data appended in this term and not known to be applied. May be too low, never too high. */
  uncommittedBytes = 0;

  /** The membership after the last applied entry. A snapshot awaiting installation may supersede it. */
  appliedMembership: Membership;

  /** Lead only if no other node will: the node is sealed, or otherwise a poor leader. */
  reluctant = false;
  /** Peers that a reluctant leader may transfer leadership to. */
  eligiblePeers: ReadonlySet<number> = new Set();
  nextReadContext: number;

  constructor(options: RaftOptions) {
    const { hardState, membership } = options.storage.initialState();
    this.options = options;
    this.id = options.id;
    this.log = new RaftLog(options.storage, options.maxApplyingBytes);
    this.tracker = new Tracker(options);
    this.tracker.restore(membership, this.log.lastIndex);
    this.appliedMembership = this.tracker.membership;
    this.reads = new ReadQueue(options.id, options.maxPendingReads);
    this.heartbeatTicks = options.heartbeatTicks;
    this.electionTicks = options.electionTicks;
    this.randomizedElectionTicks = options.electionTicks;
    // Start at random, since responses to an earlier process of this node may still be in flight.
    this.nextReadContext = 1 + options.random(2 ** 48);
    if (!isEmptyHardState(hardState)) this.#load(hardState);
    if (options.applied > 0) this.log.appliedTo(options.applied, 0);
  }

  get hardState(): HardState {
    return { term: this.term, vote: this.vote, commit: this.log.committed };
  }

  get softState(): SoftState {
    return { leader: this.leader, role: this.role };
  }

  #load(hardState: HardState): void {
    this.log.loadCommit(hardState.commit);
    this.term = hardState.term;
    this.vote = hardState.vote;
  }
}
