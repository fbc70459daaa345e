// What a node knows about the leader, from the lease in the store and from the leader's notes, which arrive
// earlier. The notes only reduce the number of requests to the store: the lease alone decides who leads.
import type { LogRole } from "../ordered-log.ts";
import type { LeaseHolder } from "./lease-holder.ts";
import type { Opening } from "./lease-record.ts";
import type { PeerNotes } from "./peer-notes.ts";

/** A leader sends notes more often than this. */
const SILENT_MS = 600;

export interface LeaderViewOptions {
  readonly holder: LeaseHolder;
  readonly notes: PeerNotes;
  readonly nowMs: () => number;
}

export class LeaderView {
  readonly #options: LeaderViewOptions;

  constructor(options: LeaderViewOptions) {
    this.#options = options;
  }

  /** Whether a live leader has reported that there are no entries after `committed`. */
  hasNothingAfter(committed: number): boolean {
    const { notes, nowMs } = this.#options;
    const now = nowMs();
    const news = notes.leader(now);
    return news !== undefined && now - news.atMs < SILENT_MS && news.applied <= committed;
  }

  /**
   * The last entry that a standby may apply. It must be visible on the leader too, so that a client that
   * switches nodes does not see data disappear. Without a leader there is no limit.
   */
  get visible(): number {
    const { holder, notes, nowMs } = this.#options;
    const { lease, term } = holder;
    const now = nowMs();
    if (term !== undefined || lease.leaderAt(now) === 0) return Number.POSITIVE_INFINITY;
    return Math.max(lease.record?.applied ?? 0, notes.leader(now)?.applied ?? 0);
  }

  /**
   * Whether this node has entries that the leader's log lacks because the store lost them. A leader starts
   * its term after all entries that it knows. @param last this node's last entry
   */
  lacks(last: Opening): boolean {
    const { holder, notes, nowMs } = this.#options;
    const news = notes.leader(nowMs());
    const known = [holder.lease.record?.opened, news && { term: news.term, index: news.applied }];
    return known.some((opening) => opening && opening.term > last.term && opening.index <= last.index);
  }

  /**
   * The role of a node that does not lead. @param term of this node. @returns `undefined` if the leader is
   * unknown, or this node is about to lead
   */
  roleAfter(term: number): LogRole | undefined {
    const { holder, notes, nowMs } = this.#options;
    const { record } = holder.lease;
    if (holder.term !== undefined || record === undefined) return undefined;
    const now = nowMs();
    const news = notes.leader(now);
    const isNewer = news !== undefined && news.term >= record.term;
    const leader = isNewer ? news.id : holder.lease.leaderAt(now);
    return { role: "follower", term: Math.max(term, isNewer ? news.term : record.term), leader };
  }
}
