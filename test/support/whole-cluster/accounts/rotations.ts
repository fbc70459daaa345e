// When a static role's password must change, computed from its schedule and the changes that the database saw.
import { Violation } from "#test/simulation/world/violation.ts";
import type { Restore } from "./lifetime.ts";
import { DELAY_MS, DOUBT_MS, type Obstacles, SLACK_MS, type Span } from "./obstacles.ts";

/** An uncertain password is sent again once no statement can be late, and the next one waits another minute. */
const QUIET_MS = DOUBT_MS + 60_000;

export interface Schedule {
  /** The role's parameters that say the same. */
  readonly fields: object;
  readonly everyMs: number;
  /** It rotates at the multiples of `everyMs`, instead of that long after the last rotation. */
  readonly isCron?: true;
  readonly windowMs?: number;
}

export class Rotations {
  readonly name: string;
  /** Requests to rotate now. One that has failed may still be carried out later. */
  readonly requests: Span[] = [];
  readonly #schedule: Schedule;
  readonly #obstacles: Obstacles;
  readonly #restores: readonly Restore[];
  /** Each password that the account has had, and when it last lost it. */
  readonly #replacedMs = new Map<string, number>();
  #password = "";
  #rotatedMs = 0;
  /** Until then, the next rotation may wait for late statements. */
  #quietMs = 0;
  #lastChange: { readonly atMs: number; readonly isNew: boolean } | undefined;

  constructor(
    name: string,
    schedule: Schedule,
    { obstacles, restores }: { obstacles: Obstacles; restores: readonly Restore[] },
  ) {
    this.name = name;
    this.#schedule = schedule;
    this.#obstacles = obstacles;
    this.#restores = restores;
  }

  /** The database has set a password. @param span from the statement's arrival @throws Violation */
  applied(password: string, { begunMs, endedMs }: Span): void {
    this.#noteDoubt();
    this.#replacedMs.set(this.#password, endedMs);
    const isNew = !this.#replacedMs.has(password);
    this.#password = password;
    this.#lastChange = { atMs: endedMs, isNew };
    if (!isNew) return;
    if (!this.#mayRotate(begunMs))
      throw new Violation("passwords rotate only when due", `${this.name}, last at ${this.#rotatedMs} ms`);
    this.#rotatedMs = Math.max(this.#rotatedMs, begunMs);
  }

  /** The database changes a password a moment before Coffer can record that. */
  wasValid(password: string, { begunMs }: Span): boolean {
    return password === this.#password || (this.#replacedMs.get(password) ?? -1) > begunMs - SLACK_MS;
  }

  /** @throws Violation */
  checkOnTime(nowMs: number): void {
    const { everyMs, isCron, windowMs = Number.POSITIVE_INFINITY } = this.#schedule;
    const scheduledMs = isCron ? this.#lastScheduledMs(nowMs - DELAY_MS) : this.#rotatedMs + everyMs;
    if (scheduledMs <= this.#rotatedMs + (isCron ? SLACK_MS : 0) || nowMs > scheduledMs + windowMs) return;
    this.#noteDoubt();
    // Such a change counts as made when it is completed, which may be after the scheduled time.
    if (this.#quietMs > scheduledMs && (isCron || nowMs < this.#quietMs + everyMs + DELAY_MS)) return;
    if (this.#obstacles.isOverdue(scheduledMs))
      throw new Violation(
        "passwords rotate on time",
        `${this.name} was due at ${Math.round(scheduledMs)} ms`,
      );
  }

  /** A fault may come just after a change, so this is decided later. A pause only delays repetitions. */
  #noteDoubt(): void {
    const { atMs, isNew } = this.#lastChange ?? {};
    if (atMs !== undefined && this.#obstacles.isNear(atMs, isNew ? "pause" : undefined))
      this.#quietMs = atMs + QUIET_MS;
  }

  #mayRotate(atMs: number): boolean {
    const { everyMs, isCron, windowMs = Number.POSITIVE_INFINITY } = this.#schedule;
    if (this.requests.some(({ endedMs }) => endedMs > atMs)) return true;
    // A snapshot has an earlier time of the last rotation.
    const isRestored = this.#restores.some(({ restoring }) => restoring.endedMs > this.#rotatedMs - DELAY_MS);
    const scheduledMs = isCron ? this.#lastScheduledMs(atMs + SLACK_MS) : this.#rotatedMs + everyMs;
    if (atMs > scheduledMs + windowMs + DELAY_MS) return false;
    return isRestored || (isCron ? scheduledMs > this.#rotatedMs - SLACK_MS : atMs > scheduledMs - SLACK_MS);
  }

  #lastScheduledMs(atMs: number): number {
    return atMs - (atMs % this.#schedule.everyMs);
  }
}
