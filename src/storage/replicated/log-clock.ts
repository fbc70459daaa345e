// A node's log time. A leader continues from the latest time that it heard, by its own monotonic clock;
// entries and notes carry the time to the others. Every batch of messages, votes included, carries the latest
// time its sender has heard of, so a new leader's quorum knows every time that an earlier leader committed.
//
// Wall clocks count only after the whole cluster has stopped: when no responding node has kept running, a new
// leader takes the median of its quorum's wall clocks, unless that is behind the time in its state.
import type { Clock } from "#lib/base/clock.ts";
import type { TimeNote } from "../ordered-log.ts";
import { LEADER_SILENCE_MS } from "../shared/log-time.ts";

export class LogClock {
  readonly #clock: Clock;
  readonly #onSet: (logTimeMs: number) => void;
  /** Wall clocks of peers heard since the start, while none had a log time from a running cluster. */
  readonly #walls = new Map<number, number>();
  /** The latest time in an entry, in another node's note, or that this node counted without a leader. */
  #heardMs: number;
  /** The latest time in a leader's note. */
  #leaderMs: number;
  /** Log time was `#baseMs` when the monotonic clock was `#baseAtMs`. */
  #baseMs: number;
  #baseAtMs: number;
  #isWarm = false;
  #isLeader = false;

  /**
   * @param logTimeMs latest of any applied entry
   * @param onSet called when log time differs from the clock's extrapolation
   */
  constructor(clock: Clock, logTimeMs: number, onSet: (logTimeMs: number) => void) {
    this.#clock = clock;
    this.#onSet = onSet;
    this.#heardMs = logTimeMs;
    this.#leaderMs = logTimeMs;
    this.#baseMs = logTimeMs;
    this.#baseAtMs = clock.monotonicMs();
    onSet(logTimeMs);
  }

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
    const logTimeMs = this.#isLeader ? this.nowMs() : this.#heardMs;
    return { logTimeMs, isLogTimeWarm: this.#isWarm, wallMs: this.#clock.wallMs() };
  }

  /** Adopts the time of an applied entry. */
  applied(logTimeMs: number): void {
    this.#heardMs = Math.max(this.#heardMs, logTimeMs);
    if (logTimeMs > this.nowMs()) this.#set(logTimeMs);
  }

  heard(from: number, note: TimeNote, isFromLeader: boolean): void {
    // After a pause, the notes that waited in the socket are as old as the pause.
    this.#keepCounted(LEADER_SILENCE_MS);
    if (note.isLogTimeWarm) {
      this.#isWarm = true;
      this.#walls.clear();
    } else if (!this.#isWarm) {
      this.#walls.set(from, note.wallMs);
    }
    const isNews = note.logTimeMs > this.#leaderMs && note.logTimeMs >= this.#heardMs;
    if (isFromLeader) this.#leaderMs = Math.max(this.#leaderMs, note.logTimeMs);
    this.#heardMs = Math.max(this.#heardMs, note.logTimeMs);
    // A follower keeps its leader's pace, even where its own clock is faster.
    const keepsPace = isNews && isFromLeader && !this.#isLeader;
    if (keepsPace || note.logTimeMs > this.nowMs()) this.#set(note.logTimeMs);
  }

  /** The node leads, and has applied all before its term. @param voters all of them, itself included */
  lead(voters: readonly number[]): void {
    this.#isLeader = true;
    if (this.#isWarm) return;
    const walls = voters.flatMap((id) => this.#walls.get(id) ?? []);
    walls.push(this.#clock.wallMs());
    walls.sort((a, b) => a - b);
    const median = Math.floor(walls[Math.floor((walls.length - 1) / 2)] ?? 0);
    this.#isWarm = true;
    this.#walls.clear();
    if (median > this.nowMs()) this.#set(median);
  }

  /** The node's role, term or leader has changed, and it does not lead. */
  follow(): void {
    this.#keepCounted(0);
    this.#isLeader = false;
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
    this.#onSet(logTimeMs);
  }
}
