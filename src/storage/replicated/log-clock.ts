// A process's log time (docs/decisions/time.md). A leader continues from the latest time that it heard, by
// its own monotonic clock, and keeps it in step with the majority's wall clock. Entries and notes carry the
// time to the others. Every batch of messages, votes included, carries the latest time its sender has heard
// of, so a new leader's quorum knows every time that an earlier leader committed.
import type { Clock } from "#lib/base/clock.ts";
import type { Membership } from "#raft/core/confchange/membership.ts";
import type { ClockOffset } from "#raft/node/ports.ts";
import type { TimeNote } from "../ordered-log.ts";
import { setLogTime } from "../shared/log-time.ts";
import type { NodeStatus } from "../shared/node-status.ts";
import {
  type ClusterTime,
  caughtUp,
  NO_OFFSET,
  reconciled,
  STEP_MS,
  TOLERANCE_MS,
  withFirstOffset,
  withSkipped,
} from "./clock-offset.ts";
import { isComparable, offsetAfter } from "./time-notes.ts";
import { bestGuessOf, majorityOf, type Poll, WallClocks } from "./wall-clocks.ts";

/** What the previous process knew of the time. */
export interface ClockMemory {
  readonly saved: ClusterTime | undefined;
  /** Log time minus this host's wall clock, if a version without an offset stopped with an error. */
  readonly inheritedErrorMs?: number | undefined;
  /** @param time `undefined`: the next process must not use what is saved */
  save(time: ClusterTime | undefined): void;
}

export interface LogClockOptions {
  readonly id: number;
  readonly clock: Clock;
  readonly status: NodeStatus;
  readonly memory?: ClockMemory;
  /** This node, as the leader of a running cluster, has followed the wall clocks. */
  readonly onAdjusted?: (before: ClusterTime, after: ClusterTime) => void;
}

/** A follower hears its leader several times a second. */
const LEADER_SILENCE_MS = 3000;
const COMPARE_MS = 100;
const SAVE_MS = 60_000;
/** After a full stop, the nodes that could decide between two clocks are probably starting too. */
export const PATIENCE_MS = 5000;

export class LogClock {
  readonly #options: LogClockOptions;
  readonly #clock: Clock;
  readonly #walls: WallClocks;
  /** The latest time in an entry, in another node's note, or that this node counted without a leader. */
  #heardMs = 0;
  /** The latest time in a leader's note. */
  #leaderMs = 0;
  /** Log time was `#baseMs` when the monotonic clock was `#baseAtMs`. */
  #baseMs = 0;
  #baseAtMs = 0;
  /** Unknown in a new cluster, and in one whose data has no offset yet. */
  #offset: ClockOffset | undefined;
  #saved: ClusterTime | undefined;
  /** Of the state whose deadlines this clock decides. Unknown until it is opened, unless it was saved. */
  #rewoundMs: number | undefined;
  /** The latest time from a node that has applied a rewind which this node has not. */
  #upcoming: ClusterTime | undefined;
  #comparedAtMs = 0;
  #isLeader = false;
  #isWarm = false;

  constructor(options: LogClockOptions) {
    this.#options = options;
    this.#clock = options.clock;
    this.#walls = new WallClocks(options.clock);
    this.#saved = options.memory?.saved;
    this.#rewoundMs = this.#saved?.offset.rewoundMs;
    this.#startAt(this.#saved);
  }

  /** Whether the time comes from a running cluster, and so includes the time that this node was down. */
  get isWarm(): boolean {
    return this.#isWarm;
  }

  nowMs(): number {
    return this.#baseMs + Math.max(0, Math.floor(this.#clock.monotonicMs() - this.#baseAtMs));
  }

  /**
   * The time for peers: a leader's current time; otherwise the latest heard, not this node's extrapolation of
   * it, or the fastest clock of all nodes would set the pace.
   */
  note(): TimeNote {
    this.#keepCounted(LEADER_SILENCE_MS);
    const logTimeMs = this.#isLeader && this.#isWarm ? this.nowMs() : this.#heardMs;
    return { logTimeMs, isLogTimeWarm: this.#isWarm, wallMs: this.#clock.wallMs(), offset: this.#offset };
  }

  /**
   * Call before `applied` whenever a state is opened. Log time goes back only here, together with the data.
   * @param rewind the time that the last restore which set log time back has left in the state
   */
  opened(rewind: ClusterTime | undefined): void {
    const rewoundMs = rewind?.offset.rewoundMs ?? 0;
    // An offset that was saved without this total belongs to the state that it had.
    const beforeMs = this.#rewoundMs ?? (this.#offset ? rewoundMs : 0);
    this.#rewoundMs = rewoundMs;
    if (beforeMs !== rewoundMs) this.#continueFrom(rewind, rewoundMs - beforeMs);
    this.#options.status.set("rewoundMs", rewoundMs);
    this.#offset &&= { ...this.#offset, rewoundMs };
  }

  /** Adopts the time of an applied entry. */
  applied(logTimeMs: number): void {
    this.#heardMs = Math.max(this.#heardMs, logTimeMs);
    const aheadMs = logTimeMs - this.nowMs();
    // A snapshot from after a clock accident brings that accident along.
    if (aheadMs > STEP_MS && this.#isLeader && this.#isWarm)
      this.#offset &&= withSkipped(this.#offset, aheadMs);
    if (logTimeMs > this.nowMs()) this.#set(logTimeMs);
  }

  heard(from: number, note: TimeNote, isFromLeader: boolean): void {
    if (!isComparable(note, this.#rewoundMs ?? 0)) {
      const { logTimeMs, offset } = note;
      if (offset && (offset.rewoundMs ?? 0) > (this.#rewoundMs ?? 0)) this.#upcoming = { logTimeMs, offset };
      return;
    }
    // After a pause, the notes that waited in the socket are as old as the pause.
    this.#keepCounted(LEADER_SILENCE_MS);
    const reader = { offset: this.#offset, isLeader: this.#isLeader, isWarm: this.#isWarm };
    const offset = offsetAfter(note, isFromLeader, reader);
    const isChanged = offset?.ms !== this.#offset?.ms || (note.isLogTimeWarm && !this.#isWarm);
    if (offset !== this.#offset) this.#offset = offset && this.#marked(offset);
    this.#sample(from, note);
    this.#isWarm ||= note.isLogTimeWarm;
    const isNews = note.logTimeMs > this.#leaderMs && note.logTimeMs >= this.#heardMs;
    if (isFromLeader) this.#leaderMs = Math.max(this.#leaderMs, note.logTimeMs);
    this.#heardMs = Math.max(this.#heardMs, note.logTimeMs);
    // A follower keeps its leader's pace, even where its own clock is faster.
    const keepsPace = isNews && isFromLeader && !this.#isLeader;
    if (keepsPace || note.logTimeMs > this.nowMs()) this.#set(note.logTimeMs);
    else if (isChanged) this.#publish();
  }

  /** The node was elected. Standbys may read before it accepts writes, so they use its time from now on. */
  lead(): void {
    this.#isLeader = true;
    this.#walls.listen();
  }

  /** The node's role, term or leader has changed, and it does not lead. */
  follow(): void {
    this.#keepCounted(0);
    this.#isLeader = false;
    this.#options.status.set("clocksUndecided", 0);
  }

  /** The leader has applied all before its term. @returns false while it waits for more clocks */
  open(membership: Membership): boolean {
    const poll = this.#walls.poll(this.#options.id, membership);
    if (!this.#isWarm) {
      // A shared store needs no quorum, so its absent voters are no reason to wait.
      const isDecided = majorityOf(poll)?.isDecided ?? membership.learners.length === 0;
      const isComplete = poll.readings.length === poll.members;
      if (!isDecided && !isComplete && this.#walls.listenedMs < PATIENCE_MS) return false;
      this.#resume(poll);
    }
    this.#compare(poll);
    return true;
  }

  /** @param led the members, if this node is their open leader */
  tick(led: Membership | undefined): void {
    if (led !== undefined && this.#clock.monotonicMs() - this.#comparedAtMs >= COMPARE_MS)
      this.#compare(this.#walls.poll(this.#options.id, led));
    if (this.#isSaveDue) this.save();
  }

  get #isSaveDue(): boolean {
    const [saved, offset] = [this.#saved, this.#offset];
    if (!saved || !offset) return saved?.offset !== offset;
    return Math.abs(offset.ms - saved.offset.ms) > TOLERANCE_MS || this.nowMs() - saved.logTimeMs >= SAVE_MS;
  }

  save(): void {
    if (!this.#isWarm) return;
    this.#saved = this.#offset && { logTimeMs: this.nowMs(), offset: this.#offset };
    this.#options.memory?.save(this.#saved);
  }

  /** The node joins another cluster epoch, which the time of its former one must not advance. */
  forget(): void {
    this.#saved = undefined;
    this.#options.memory?.save(undefined);
    this.#startAt(undefined);
  }

  #marked(offset: ClockOffset): ClockOffset {
    return { ...offset, rewoundMs: this.#rewoundMs ?? 0 };
  }

  #continueFrom(rewind: ClusterTime | undefined, backMs: number): void {
    const time = this.#upcoming?.offset.rewoundMs === this.#rewoundMs ? this.#upcoming : rewind;
    this.#upcoming = undefined;
    if (time === undefined) {
      this.forget();
      return;
    }
    // The time since the leader proposed the restore still counts.
    this.#startAt({ ...time, logTimeMs: Math.max(time.logTimeMs, this.nowMs() - backMs) }, this.#isWarm);
    this.save();
  }

  #startAt(time: ClusterTime | undefined, isWarm = false): void {
    this.#isWarm = isWarm;
    this.#offset = time?.offset;
    this.#heardMs = time?.logTimeMs ?? 0;
    this.#leaderMs = this.#heardMs;
    this.#set(this.#heardMs);
  }

  #sample(from: number, { wallMs, logTimeMs }: TimeNote): void {
    // The note was sent after the log time that it carries.
    const maxDelayMs = this.#isWarm ? this.nowMs() - logTimeMs : 0;
    // This host was suspended, so its samples are older than they look.
    if (maxDelayMs < -TOLERANCE_MS) this.#walls.clear();
    if (wallMs !== 0) this.#walls.heard(from, wallMs, Math.max(0, maxDelayMs));
  }

  /** Counts the outage after a full stop. */
  #resume(poll: Poll): void {
    const before = { logTimeMs: this.nowMs(), offset: this.#offset ?? NO_OFFSET };
    const walls = bestGuessOf(poll, before.logTimeMs - before.offset.ms);
    const errorMs = this.#offset ? undefined : this.#options.memory?.inheritedErrorMs;
    this.#isWarm = true;
    if (errorMs === undefined) this.#adopt(reconciled(before, walls, 0));
    else this.#set(Math.max(before.logTimeMs, Math.min(walls.earliestMs, this.#clock.wallMs() + errorMs)));
  }

  #compare(poll: Poll): void {
    const { status, onAdjusted } = this.#options;
    const walls = majorityOf(poll);
    const logTimeMs = this.nowMs();
    this.#comparedAtMs = this.#clock.monotonicMs();
    status.set("clocksUndecided", Number(walls?.isDecided === false));
    if (walls === undefined) return;
    const before = { logTimeMs, offset: this.#offset ?? NO_OFFSET };
    const after = this.#offset ? reconciled(caughtUp(before), walls) : withFirstOffset(logTimeMs, walls);
    if (after === undefined) return;
    this.#adopt(after);
    if (after !== before) onAdjusted?.(before, after);
  }

  #adopt({ logTimeMs, offset }: ClusterTime): void {
    this.#offset = this.#marked({ ...offset, confirmedAtMs: logTimeMs });
    if (logTimeMs > this.nowMs()) this.#set(logTimeMs);
    else this.#publish();
  }

  /**
   * Time that a node counts without a leader is as final as time that it hears, because the next leader may
   * have been down for it. @param silenceMs how much counted time shows that there is no leader
   */
  #keepCounted(silenceMs: number): void {
    const nowMs = this.nowMs();
    if (this.#isWarm && nowMs - this.#heardMs > silenceMs) this.#heardMs = nowMs;
  }

  #set(logTimeMs: number): void {
    this.#baseMs = logTimeMs;
    this.#baseAtMs = this.#clock.monotonicMs();
    this.#publish();
  }

  #publish(): void {
    const time = { logTimeMs: this.#baseMs, offset: this.#offset, isWarm: this.#isWarm };
    setLogTime(this.#options.status, this.#baseAtMs, time);
  }
}
