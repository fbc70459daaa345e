// The members' wall clocks, and what a majority of them proves about the time.
import type { Clock } from "#lib/base/clock.ts";
import { allMembers, allVoters, type Membership } from "#raft/core/confchange/membership.ts";
import { SKEW_MS } from "../shared/log-time.ts";

/** Bounds of a wall clock's current time. */
export interface Reading {
  readonly earliestMs: number;
  readonly latestMs: number;
}

export interface Majority extends Reading {
  /** Whether a majority shows the same time. Otherwise, the members that are missing could move it. */
  readonly isDecided: boolean;
}

export interface Poll {
  /** Of this node, and of the members that it has heard recently. */
  readonly readings: readonly Reading[];
  /** The number of members whose clocks count. */
  readonly members: number;
}

interface Sample {
  readonly wallMs: number;
  readonly maxDelayMs: number;
  readonly heardAtMs: number;
}

/** A clock may have been set since an older sample. */
const FRESH_MS = 3000;
/** Long enough for a site to follow a DR failover. The lost site must not prevent a majority forever. */
const ABSENT_MS = 600_000;
/** Fewer voters cannot outvote one wrong clock. */
const ENOUGH_VOTERS = 3;

export class WallClocks {
  readonly #clock: Clock;
  readonly #samples = new Map<number, Sample>();
  #listeningSinceMs: number;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#listeningSinceMs = clock.monotonicMs();
  }

  heard(from: number, wallMs: number, maxDelayMs: number): void {
    this.#samples.set(from, { wallMs, maxDelayMs, heardAtMs: this.#clock.monotonicMs() });
  }

  /** Only a leader hears all members, so their silence counts from its election. */
  listen(): void {
    this.#listeningSinceMs = this.#clock.monotonicMs();
  }

  get listenedMs(): number {
    return this.#clock.monotonicMs() - this.#listeningSinceMs;
  }

  clear(): void {
    this.#samples.clear();
    this.listen();
  }

  poll(ownId: number, membership: Membership): Poll {
    const nowMs = this.#clock.monotonicMs();
    const voters = allVoters(membership);
    const isPresent = (id: number): boolean =>
      nowMs - Math.max(this.#listeningSinceMs, this.#samples.get(id)?.heardAtMs ?? 0) < ABSENT_MS;
    const others = allMembers(membership).filter(
      (id) => id !== ownId && (voters.includes(id) || (voters.length < ENOUGH_VOTERS && isPresent(id))),
    );
    const ownMs = this.#clock.wallMs();
    const readings = [{ earliestMs: ownMs, latestMs: ownMs }];
    for (const id of others) {
      const sample = this.#samples.get(id);
      if (sample === undefined || nowMs - sample.heardAtMs > FRESH_MS) continue;
      const earliestMs = sample.wallMs + nowMs - sample.heardAtMs;
      readings.push({ earliestMs, latestMs: earliestMs + sample.maxDelayMs });
    }
    return { readings, members: others.length + 1 };
  }
}

/**
 * The time that a majority has reached, and the time that a majority has not passed. Whatever a minority
 * shows, the right time is between them. `undefined`: too few members were heard.
 */
export function majorityOf({ readings, members }: Poll): Majority | undefined {
  const quorum = Math.floor(members / 2) + 1;
  const earliest = readings.map(({ earliestMs }) => earliestMs).sort((a, b) => b - a)[quorum - 1];
  const latest = readings.map(({ latestMs }) => latestMs).sort((a, b) => a - b)[quorum - 1];
  if (earliest === undefined || latest === undefined) return undefined;
  const agreeingAt = (ms: number): number =>
    readings.filter(({ earliestMs, latestMs }) => earliestMs <= ms && ms <= latestMs + SKEW_MS).length;
  return {
    earliestMs: Math.floor(earliest),
    latestMs: Math.floor(latest),
    isDecided: readings.some(({ earliestMs }) => agreeingAt(earliestMs) >= quorum),
  };
}

/**
 * The time after a full stop, when some choice is needed. Unless a majority has decided, it comes from the
 * clocks that were heard and have not fallen behind `knownMs`, as one without a battery does.
 */
export function bestGuessOf(poll: Poll, knownMs: number): Reading {
  const majority = majorityOf(poll);
  if (majority?.isDecided) return majority;
  const among = (readings: readonly Reading[]) => majorityOf({ readings, members: readings.length });
  const possible = poll.readings.filter(({ latestMs }) => latestMs + SKEW_MS >= knownMs);
  const behind = poll.readings.length - possible.length;
  // One wrong clock must not decide, even where it is half of all.
  const areIgnored = behind === 1 || 2 * behind < poll.members;
  return (
    (areIgnored && among(possible)) || among(poll.readings) || { earliestMs: knownMs, latestMs: knownMs }
  );
}
