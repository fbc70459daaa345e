// Detects a leader whose heartbeats arrive while its entries are lost (on a path that drops large packets,
// for instance): it would keep its place and commit nothing. Others may reach each other, so it steps down.
import { backoffMs } from "#lib/base/backoff.ts";
import { jointVote } from "#raft/core/quorum.ts";
import type { Status } from "#raft/core/status.ts";

export interface CommitWatchOptions {
  /** Whether `peer` reports that it is fit to lead, which rules out its disk as the cause. */
  readonly isEligible: (peer: number) => boolean;
  /** Bytes that must reach a member before it can acknowledge anything. */
  readonly nextBytes: (status: Status) => number;
}

/** The leader steps down after this many election timeouts without progress. */
const ELECTION_TIMEOUTS = 6;
/** A slower connection than this counts as broken. */
const LEAST_BYTES_PER_MS = 256;
/** Each futile step-down doubles the wait, up to this factor: if all links are bad, no leader does better. */
const MAX_FACTOR = 16;
const FORGET_MS = 120_000;

export class CommitWatch {
  readonly #options: CommitWatchOptions;
  #progress = -1;
  #sinceMs = 0;
  #resignations = 0;
  #resignedAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: CommitWatchOptions) {
    this.#options = options;
  }

  /**
   * Leader: call a few times an election timeout.
   * @returns for how long no entry was acknowledged, if that is reason to step down
   */
  check(status: Status, electionMs: number, nowMs: number): number | undefined {
    const others = status.members.filter(({ id }) => id !== status.id);
    const progress = others.reduce((sum, { match }) => sum + match, status.committed);
    if (progress !== this.#progress || status.committed === status.lastIndex) {
      this.#progress = progress;
      this.#sinceMs = nowMs;
      return undefined;
    }
    if (nowMs - this.#resignedAtMs >= FORGET_MS) this.#resignations = 0;
    const stillMs = nowMs - this.#sinceMs;
    const timeoutMs = ELECTION_TIMEOUTS * electionMs + this.#options.nextBytes(status) / LEAST_BYTES_PER_MS;
    const waitMs = backoffMs(this.#resignations + 1, { firstMs: timeoutMs, maxMs: MAX_FACTOR * timeoutMs });
    if (stillMs < waitMs || !this.#othersCanLead(status)) return undefined;
    this.#resignations++;
    this.#resignedAtMs = nowMs;
    return stillMs;
  }

  /** Call when the role or term changes. */
  reset(): void {
    this.#progress = -1;
  }

  /** Counts without this node, which has entries that the others lack and so would not vote for them. */
  #othersCanLead({ id, membership, members }: Status): boolean {
    const fit = members.filter(
      (member) =>
        member.id !== id &&
        member.recentlyActive &&
        member.state !== "snapshot" &&
        this.#options.isEligible(member.id),
    );
    return jointVote(membership, new Map(fit.map((member) => [member.id, true]))) === "won";
  }
}

/**
 * The voter to transfer leadership to: eligible, heard lately, with the longest log; `undefined` when there
 * is none. Among equals the next one by ID, so that repeated transfers reach every voter.
 */
export function successor(
  { id, membership, members }: Status,
  isEligible: (peer: number) => boolean,
): number | undefined {
  let best: { id: number; match: number } | undefined;
  const inTurn = [
    ...members.filter((member) => member.id > id),
    ...members.filter((member) => member.id < id),
  ];
  for (const member of inTurn) {
    if (!membership.voters.includes(member.id) || !isEligible(member.id)) continue;
    if (!member.recentlyActive || member.state !== "replicate") continue;
    if (best === undefined || member.match > best.match) best = member;
  }
  return best?.id;
}
