// Snapshots that a leader offers. The offer only names a log prefix. The core sees it once the content has
// arrived and is verified; until then this node votes and responds to heartbeats as usual.
import type { Snapshot } from "#raft/core/log-storage.ts";
import type { MessageOf } from "#raft/core/message.ts";
import type { SnapshotPort, StagedSnapshot } from "../ports.ts";

type Offer = MessageOf<"snapshot">;

export interface SnapshotPullsOptions {
  readonly port: SnapshotPort;
  /** The content of `offer` is staged: tell the core. */
  readonly step: (offer: Offer) => void;
}

export class SnapshotPulls {
  readonly #options: SnapshotPullsOptions;
  #underWay: Offer | undefined;
  /** Newer than the pull in progress, which the leader has given up. */
  #next: Offer | undefined;
  #staged: StagedSnapshot | undefined;

  constructor(options: SnapshotPullsOptions) {
    this.#options = options;
  }

  /**
   * A leader offers a snapshot beyond the end of the log. Content comes from that leader only: everything it
   * has applied is also in its log, so an acknowledgement of it is true, however much newer it is.
   */
  offer(message: Offer): void {
    const { snapshot, from, term } = message;
    // Committed state is part of every later leader's log, so content from an earlier leader serves as well.
    if (this.#staged !== undefined && this.#staged.snapshot.index >= snapshot.index) {
      this.#notify(message, this.#staged);
      return;
    }
    if (this.#underWay === undefined) this.#pull(message);
    else if (term > this.#underWay.term) {
      this.#next = message;
      if (from !== this.#underWay.from) this.#options.port.cancel();
    }
  }

  /** The core wants this snapshot installed: returns its content. */
  take(snapshot: Snapshot): StagedSnapshot | undefined {
    const staged = this.#staged;
    if (staged?.snapshot.index !== snapshot.index) return undefined;
    this.#staged = undefined;
    return staged;
  }

  /** The log has passed the staged snapshot. */
  discardThrough(committed: number): void {
    if (this.#staged === undefined || this.#staged.snapshot.index > committed) return;
    this.#staged.discard();
    this.#staged = undefined;
  }

  #pull(offer: Offer): void {
    this.#underWay = offer;
    this.#options.port.pull(offer.from, offer.snapshot.index, (staged) => {
      this.#underWay = undefined;
      if (staged !== undefined) {
        this.#staged?.discard();
        this.#staged = staged;
      }
      const next = this.#next;
      this.#next = undefined;
      if (next !== undefined) this.offer(next);
      else if (staged !== undefined) this.#notify(offer, staged);
    });
  }

  #notify(offer: Offer, { snapshot }: StagedSnapshot): void {
    // Content from a later term means that the offer is stale: keep it for the next leader's offer.
    if (snapshot.term <= offer.term) this.#options.step({ ...offer, snapshot });
  }
}
