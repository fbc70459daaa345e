// Measures, on the leader, how long entries take to commit and how quickly followers respond.
import type { PeerBatch } from "#raft/node/ports.ts";

interface Appended {
  readonly lastIndex: number;
  readonly count: number;
  readonly atMs: number;
}

/** Measures the time from the leader's log to the commit, for all entries of a turn at once. */
export class CommitTimes {
  readonly #observe: (tookMs: number, count: number) => void;
  /** In order of index, those before `#settled` committed. The core limits the number of uncommitted ones. */
  #appended: Appended[] = [];
  #settled = 0;

  constructor(observe: (tookMs: number, count: number) => void) {
    this.#observe = observe;
  }

  get waiting(): number {
    return this.#appended.length - this.#settled;
  }

  appended(lastIndex: number, count: number, nowMs: number): void {
    this.#appended.push({ lastIndex, count, atMs: nowMs });
  }

  committed(index: number, nowMs: number): void {
    for (;;) {
      const first = this.#appended[this.#settled];
      if (first === undefined || first.lastIndex > index) break;
      this.#settled++;
      this.#observe(nowMs - first.atMs, first.count);
    }
    if (this.#settled * 2 < this.#appended.length) return;
    this.#appended = this.#appended.slice(this.#settled);
    this.#settled = 0;
  }

  /** The leader or its term has changed: this node cannot say what became of the entries. */
  clear(): void {
    this.#appended = [];
    this.#settled = 0;
  }
}

export interface PeerTimesOptions {
  /** The time since the peer was last heard, measured at each heartbeat. */
  readonly contactAged: (ageMs: number) => void;
  readonly appendAnswered: (peer: number, tookMs: number) => void;
}

interface Peer {
  heardAtMs: number;
  /** The oldest unacknowledged append. */
  append: { readonly lastIndex: number; readonly sentAtMs: number } | undefined;
}

/** Measures each follower's last contact and append latency. */
export class PeerTimes {
  readonly #options: PeerTimesOptions;
  readonly #peers = new Map<number, Peer>();

  constructor(options: PeerTimesOptions) {
    this.#options = options;
  }

  sent(to: number, { messages }: PeerBatch, nowMs: number): void {
    const peer = this.#peers.get(to);
    // A peer that was not heard since this node leads has no age yet.
    if (peer === undefined) return;
    for (const message of messages) {
      if (message.kind === "heartbeat") this.#options.contactAged(nowMs - peer.heardAtMs);
      if (message.kind !== "append" || message.entries.length === 0) continue;
      const lastIndex = message.previousIndex + message.entries.length;
      peer.append ??= { lastIndex, sentAtMs: nowMs };
    }
  }

  received(from: number, { messages }: PeerBatch, nowMs: number): void {
    const peer = this.#peers.get(from) ?? { heardAtMs: nowMs, append: undefined };
    peer.heardAtMs = nowMs;
    this.#peers.set(from, peer);
    for (const message of messages) {
      if (message.kind !== "append-response" || peer.append === undefined) continue;
      if (!message.rejected && message.index < peer.append.lastIndex) continue;
      // The entries of a rejected append are sent again, as another append.
      if (!message.rejected) this.#options.appendAnswered(from, nowMs - peer.append.sentAtMs);
      peer.append = undefined;
    }
  }

  /** `undefined`: not heard since this node leads. */
  heardAtMs(peer: number): number | undefined {
    return this.#peers.get(peer)?.heardAtMs;
  }

  /** The role or the term has changed. */
  clear(): void {
    this.#peers.clear();
  }
}
