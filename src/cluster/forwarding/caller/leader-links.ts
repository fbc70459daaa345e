// The links to the leader and to the members that may lead next. Decides what happens to the requests on a
// link when another member leads.
import type { Duplex } from "node:stream";
import type { Clock } from "#lib/base/clock.ts";
import { alignedInterval } from "#raft/grpc/aligned-interval.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { HandshakeIdentities, Prove } from "../handshake.ts";
import { ForwardError, type Leader, type RelayedResponse } from "../outcome.ts";
import { encodeRequest } from "../wire/forwarded-request.ts";
import { LeaderLink, type LeaderLinkOptions } from "./leader-link.ts";

export interface LeaderLinksOptions {
  readonly leader: () => Leader | undefined;
  /** Possible next leaders. Their links stay open, so no request waits for a dial after an election. */
  readonly successors: () => readonly Leader[];
  /** How to dial `leader`, and what both ends have to prove. */
  readonly connect: (leader: Leader) => {
    readonly dial: () => Promise<Duplex>;
    readonly ends: HandshakeIdentities;
  };
  readonly prove: Prove;
  readonly limits: LeaderLinkOptions["limits"];
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly silence?: Partial<SilenceLimits>;
  /** Added to timeouts while the cluster is slow. */
  readonly slackMs?: () => number;
  readonly onEcho: LeaderLinkOptions["onEcho"];
  /** A connection to `leader` is unresponsive, so another is tried. Called once per connection. */
  readonly silent: (leader: Leader, silentMs: number) => void;
  /** A link closed, or could not be opened. */
  readonly lost: (leader: Leader, reason: string) => void;
}

interface SilenceLimits {
  readonly pingMs: number;
  /** After this time a second connection is tried, because only this one may be blocked. */
  readonly suspectMs: number;
  /** After this time a connection without requests is closed. */
  readonly idleMs: number;
  /** After this time a connection with requests is closed. One large request blocks the leader for less. */
  readonly busyMs: number;
  /** After this time without a responsive connection, a member counts as unreachable. */
  readonly unreachableMs: number;
}

const DEFAULT_SILENCE: SilenceLimits = {
  pingMs: 500,
  suspectMs: 1500,
  idleMs: 3000,
  busyMs: 5000,
  unreachableMs: 3000,
};

interface Held {
  readonly leader: Leader;
  readonly link: LeaderLink;
  /** When another member was first seen to lead. */
  replacedAtMs: number | undefined;
  /** The link gets no new requests, but completes those in flight. */
  isRetired: boolean;
  isSuspected: boolean;
}

/** Time for a former leader to complete its in-flight requests. */
const GRACE_MS = 1000;
/** A running process responds to a ping within this time, unless the cluster is slow. */
const HANG_MS = 400;
/** Interval of the checks while requests are in flight. */
const CHECK_INTERVAL_MS = 100;
const REST_MS = 250;
const OPENING_MS = 2000;
/** When to dial a successor again after a failure. No request waits for it. */
const SUCCESSOR_AGAIN_MS = 1000;
/** When to dial the leader again after a failure. */
const AGAIN_MS = 20;

export class LeaderLinks {
  readonly #options: LeaderLinksOptions;
  readonly #silence: SilenceLimits;
  #held: Held[] = [];
  readonly #failedAtMs = new Map<number, number>();
  /** By member: when its last responsive connection was lost. */
  readonly #withoutMs = new Map<number, number>();
  readonly #stop: () => void;
  /** Runs only while requests are in flight. */
  #busy: NodeJS.Timeout | undefined;

  constructor(options: LeaderLinksOptions) {
    this.#options = options;
    this.#silence = { ...DEFAULT_SILENCE, ...options.silence };
    const { pingMs } = this.#silence;
    this.#stop = alignedInterval(Math.max(CHECK_INTERVAL_MS, Math.min(REST_MS, pingMs / 2)), () =>
      this.#check(),
    );
  }

  /** @throws ForwardError in its promise */
  forward(leader: Leader, request: Request): Promise<RelayedResponse> {
    const { remainingMs = () => Number.POSITIVE_INFINITY, ticket, rawBody } = request;
    const call = { bytes: encodeRequest(request), remainingMs, hasTicket: ticket !== undefined, rawBody };
    return this.use(leader, (link) => link.call(call));
  }

  /** Starts `call` on the link to a member, which is opened if needed. @throws ForwardError in its promise */
  use<T>(member: Leader, call: (link: LeaderLink) => Promise<T>): Promise<T> {
    this.#busy ??= setInterval(() => this.#check(), CHECK_INTERVAL_MS).unref();
    const link = this.#linkTo(member) ?? (this.#hasJustFailed(member) ? undefined : this.#open(member));
    if (link !== undefined) return call(link);
    return Promise.reject(new ForwardError("not-executed", "the leader could not be reached a moment ago"));
  }

  /** Whether member `id` has proved since `sinceMs` that it holds the barrier's keys. */
  hasProvedSince(id: number, sinceMs: number): boolean {
    return this.#held.some(({ leader, link }) => leader.id === id && (link.provedAtMs ?? -1) >= sinceMs);
  }

  /** False once no connection to member `id` has responded for a while. */
  reaches(id: number): boolean {
    const sinceMs = this.#withoutMs.get(id);
    return (
      sinceMs === undefined ||
      this.#options.clock.monotonicMs() - sinceMs < this.#silence.unreachableMs + this.#slackMs
    );
  }

  /** Whether a connection to member `id` has responded to a recent ping. */
  responds(id: number): boolean {
    return this.#held.some(
      ({ leader, link }) =>
        leader.id === id && link.provedAtMs !== undefined && link.lastSilentMs <= this.#silence.suspectMs,
    );
  }

  /** After a new certificate or root key, further requests use connections that are opened with it. */
  renew(): void {
    for (const held of this.#held) held.isRetired = true;
  }

  close(): void {
    this.#stop();
    clearInterval(this.#busy);
    for (const { link } of this.#held) link.close("this node is shutting down");
  }

  get #slackMs(): number {
    return this.#options.slackMs?.() ?? 0;
  }

  #linkTo({ id }: Leader): LeaderLink | undefined {
    return this.#held.find(({ leader, link, isRetired }) => leader.id === id && !isRetired && !link.isClosed)
      ?.link;
  }

  /** Tries another connection, because only this one may be blocked. The new one then replaces it. */
  #suspect(held: Held, silentMs: number): void {
    const { id } = held.leader;
    if (!held.isSuspected) this.#options.silent(held.leader, silentMs);
    held.isSuspected = true;
    const hasOther = this.#held.some((one) => one !== held && one.leader.id === id && !one.isRetired);
    if (!hasOther && !held.isRetired && !this.#failedAtMs.has(id)) this.#open(held.leader);
  }

  /** Whether a newer connection to the same leader is ready for requests. */
  #isReplaced({ leader, link }: Held): boolean {
    const newest = this.#held.findLast(
      (one) => one.leader.id === leader.id && one.link.provedAtMs !== undefined,
    );
    return newest !== undefined && newest.link !== link && link.provedAtMs !== undefined;
  }

  #open(leader: Leader): LeaderLink {
    const { connect, prove, limits, clock, onEcho, lost } = this.#options;
    const link = new LeaderLink({
      ...connect(leader),
      prove,
      limits,
      clock,
      openingMs: OPENING_MS + this.#slackMs,
      pingMs: this.#silence.pingMs,
      silenceMs: this.#silence.busyMs,
      slackMs: () => this.#slackMs,
      onEcho,
      onClosed: (reason) => {
        if (!held.isRetired) this.#failedAtMs.set(leader.id, clock.monotonicMs());
        this.#held = this.#held.filter((one) => one.link !== link);
        lost(leader, reason);
      },
    });
    const held: Held = {
      leader,
      link,
      replacedAtMs: undefined,
      isRetired: false,
      isSuspected: false,
    };
    this.#held.push(held);
    return link;
  }

  #noteUnreachable(wanted: readonly Leader[], nowMs: number): void {
    const before = new Map(this.#withoutMs);
    this.#withoutMs.clear();
    for (const { id } of wanted) {
      const responds = this.#held.some(({ leader, link }) => {
        return (
          leader.id === id &&
          link.provedAtMs !== undefined &&
          link.lastSilentMs <= this.#silence.suspectMs + link.slackMs
        );
      });
      if (!responds) this.#withoutMs.set(id, before.get(id) ?? nowMs);
    }
  }

  #hasJustFailed({ id }: Leader): boolean {
    const failedAtMs = this.#failedAtMs.get(id) ?? Number.NEGATIVE_INFINITY;
    return this.#options.clock.monotonicMs() - failedAtMs < AGAIN_MS;
  }

  /** Checks less often while no requests are in flight. */
  #rest(): void {
    if (this.#held.some(({ link }) => link.calls > 0)) return;
    clearInterval(this.#busy);
    this.#busy = undefined;
  }

  #judge(held: Held, now: { leader: number | undefined; isWanted: boolean; nowMs: number }): void {
    const { link } = held;
    const silentMs = link.silentMs(now.nowMs);
    if (silentMs > this.#silence.suspectMs + link.slackMs) this.#suspect(held, silentMs);
    if (this.#isReplaced(held)) held.isRetired = true;
    if (silentMs > (link.calls > 0 ? this.#silence.busyMs : this.#silence.idleMs) + link.slackMs) {
      link.close("it does not respond");
    } else if (link.hasRequests) {
      watchBusy(held, { isLeading: held.leader.id === now.leader, nowMs: now.nowMs });
    } else if (link.calls === 0) watchIdle(held, now.isWanted);
  }

  #check(): void {
    const { leader, successors, clock } = this.#options;
    const nowMs = clock.monotonicMs();
    const current = leader();
    const next = successors();
    const wanted = new Set([current, ...next].map((one) => one?.id));
    for (const held of [...this.#held]) {
      held.link.expire();
      this.#judge(held, { leader: current?.id, isWanted: wanted.has(held.leader.id), nowMs });
    }
    this.#noteUnreachable(next, nowMs);
    this.#rest();
    for (const [id, atMs] of this.#failedAtMs) {
      if (nowMs - atMs >= SUCCESSOR_AGAIN_MS) this.#failedAtMs.delete(id);
    }
    for (const successor of next) {
      if (!this.#linkTo(successor) && !this.#failedAtMs.has(successor.id)) this.#open(successor);
    }
  }
}

function watchIdle(held: Held, isWanted: boolean): void {
  held.replacedAtMs = undefined;
  if (isWanted && !held.isRetired) return;
  const reason = isWanted ? "another connection has replaced it" : "it will not lead";
  if (held.isSuspected) held.link.close(reason);
  else held.link.release(reason);
}

function watchBusy(held: Held, { isLeading, nowMs }: { isLeading: boolean; nowMs: number }): void {
  held.replacedAtMs = isLeading ? undefined : (held.replacedAtMs ?? nowMs);
  if (held.replacedAtMs === undefined) return;
  const { link } = held;
  const waitedMs = nowMs - held.replacedAtMs;
  // The silence that caused the election counts toward the slack, or a lost host would be awaited twice.
  const isOver = link.isAliveSince(held.replacedAtMs, nowMs)
    ? waitedMs > GRACE_MS + link.slackMs
    : waitedMs > HANG_MS && link.lastSilentMs >= link.slackMs;
  if (isOver) link.close("another node is the leader now");
}
