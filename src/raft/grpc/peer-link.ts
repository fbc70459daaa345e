// One stream to one peer over a dedicated connection, kept up while the peer is a member: dials, sends the
// greeting and then messages, pings, and redials when the connection breaks.

import type { Duplex } from "node:stream";
import { type Backoff, backoffMs } from "#lib/base/backoff.ts";
import type { Clock } from "#lib/base/clock.ts";
import { whyTooOld } from "#lib/base/version.ts";
import { alignedInterval } from "./aligned-interval.ts";
import { decodeResponse, encodeFacts, encodeGreeting } from "./codec/frame-codec.ts";
import { LANE_PATHS, type Lane } from "./lanes.ts";
import type { LinkLimits } from "./link-limits.ts";
import { DialError, type DialFailure, type PeerDialer } from "./peer-dialer.ts";
import type { Greeting, PeerDescription } from "./peer-protocol.ts";
import {
  GRPC_ALREADY_EXISTS,
  GRPC_UNIMPLEMENTED,
  type GrpcCall,
  GrpcSession,
  type GrpcStatus,
} from "./wire/grpc-session.ts";

const MIN_DELAY_MS = 20;
const REDIAL: Backoff = { firstMs: 50, maxMs: 1000 };
/** Attempts that wait about `REDIAL.firstMs`. Redialing faster would slow the concurrent election. */
const SHORT_ATTEMPTS = 6;

/**
 * The delay before redialing: short at first, since a killed process may restart immediately, then longer. A
 * restarted peer also dials in, which cuts the wait short.
 */
export class BackOff {
  readonly #random: (bound: number) => number;
  #attempts = 0;

  /** @param random a number in [0, bound) */
  constructor(random: (bound: number) => number) {
    this.#random = random;
  }

  nextMs(): number {
    this.#attempts++;
    const longestMs = backoffMs(this.#attempts - SHORT_ATTEMPTS, REDIAL);
    return MIN_DELAY_MS + this.#random(longestMs - MIN_DELAY_MS);
  }

  reset(): void {
    this.#attempts = 0;
  }
}

/** Sites that share a quorum are closer than this. */
const FAR_MS = 10;
/** Pings (one per second) needed to judge distance: several in a row can be slow on a busy machine. */
const MIN_PINGS = 10;

/** Uses only the fastest ping: others are slow when a machine is busy, and compression would add load. */
export class Distance {
  #fastestMs = Number.POSITIVE_INFINITY;
  #pings = 0;

  /** In another region, where the link may be slow and paid for by the byte. */
  get isFar(): boolean {
    return this.#pings >= MIN_PINGS && this.#fastestMs >= FAR_MS;
  }

  responded(roundTripMs: number): void {
    this.#pings++;
    this.#fastestMs = Math.min(roundTripMs, this.#fastestMs);
  }
}

export type LinkFailure =
  | DialFailure
  /** The peer responds, but does not accept this node as a member of its cluster. */
  | "not-admitted"
  /** The peer is connected to another process that claims to be this member. */
  | "duplicate"
  /** The connection broke or fell silent. */
  | "broken";

export interface LinkEvents {
  /** The peer has accepted the stream. */
  up(lane: Lane, facts: PeerDescription | undefined): void;
  /** Another connection has replaced this one, so messages in flight may be lost. */
  replaced(): void;
  /** @param wasUp whether an accepted stream closed, rather than an attempt failed */
  down(lane: Lane, failure: LinkFailure, detail: { readonly reason: string; readonly wasUp: boolean }): void;
  roundTrip(ms: number): void;
}

export interface PeerLinkOptions {
  readonly peer: number;
  readonly lane: Lane;
  readonly dialer: PeerDialer;
  /** The greeting for this peer; `undefined` while the node belongs to no cluster. */
  readonly hello: () => Greeting | undefined;
  readonly facts: () => PeerDescription;
  /** How often the peer has sent its facts on its own streams. */
  readonly announcements: () => number;
  readonly events: LinkEvents;
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly random: (bound: number) => number;
  readonly limits: LinkLimits;
  /** Added to timeouts while the cluster is slow. */
  readonly slackMs: () => number;
}

interface Connection {
  readonly session: GrpcSession;
  call: GrpcCall | undefined;
  isUp: boolean;
  readonly distance: Distance;
  heardAtMs: number;
  /** From the peer's greeting, once it has accepted the stream. */
  process: number;
  /** The peer's announcements before this connection's greeting. */
  readonly announcements: number;
}

/** The process at the other end. */
export type Responding = Readonly<Pick<Connection, "process" | "heardAtMs">>;

export class PeerLink {
  readonly #options: PeerLinkOptions;
  readonly #backOff: BackOff;
  #connection: Connection | undefined;
  /** Replaces the connection in use once the peer has accepted it. */
  #successor: Connection | undefined;
  /** Whether the last event reported the link as up. */
  #isSaidToBeUp = false;
  #timer: NodeJS.Timeout | undefined;
  /** Consecutive greetings that timed out. Each lengthens the timeout of the next. */
  #lateHellos = 0;
  #isDialling = false;
  #isClosed = false;

  constructor(options: PeerLinkOptions) {
    this.#options = options;
    this.#backOff = new BackOff(options.random);
    this.#dial();
  }

  get isUp(): boolean {
    return this.#connection?.isUp === true;
  }

  /** `undefined` while the link is down. */
  get responding(): Responding | undefined {
    return this.#connection?.isUp === true ? this.#connection : undefined;
  }

  /** False: it was dropped. */
  send(frame: Uint8Array): boolean {
    const connection = this.#connection;
    if (connection?.isUp !== true || connection.call === undefined) return false;
    if (connection.call.bufferedBytes + frame.length > this.#options.limits.maxBufferedBytes) return false;
    connection.call.send(frame, connection.distance.isFar);
    return true;
  }

  /** This node's facts have changed. */
  announce(): void {
    if (this.isUp) this.#connection?.call?.send(encodeFacts(this.#options.facts()));
  }

  /** The peer is known to be running: skips the backoff. */
  hurry(): void {
    if (this.#connection !== undefined || this.#isClosed) return;
    this.#backOff.reset();
    if (this.#isDialling) return;
    clearTimeout(this.#timer);
    this.#dial();
  }

  /** This node's certificate has changed: reconnects, and uses the old connection until then. */
  renew(): void {
    if (this.isUp) this.#dial();
    else this.restart();
  }

  /** Reconnects after a change of the peer's address or this node's cluster epoch. */
  restart(): void {
    this.#backOff.reset();
    this.#successor?.session.destroy();
    if (this.#connection === undefined) this.hurry();
    else this.#connection.session.destroy();
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    this.#successor?.session.destroy();
    this.#connection?.session.destroy();
  }

  #dial(): void {
    this.#isDialling = true;
    this.#options.dialer.dial(this.#options.peer).then(
      (socket) => {
        this.#isDialling = false;
        if (this.#isClosed) socket.destroy();
        else this.#open(socket);
      },
      (error: unknown) => {
        this.#isDialling = false;
        const failure = error instanceof DialError ? error.failure : "unreachable";
        this.#failed(failure, error instanceof Error ? error.message : String(error));
      },
    );
  }

  #open(socket: Duplex): void {
    const { limits, clock, hello, facts, lane } = this.#options;
    let failure: Failure | undefined;
    const end = (why: Failure): void => {
      failure ??= why;
      session.destroy();
    };
    const session = new GrpcSession({
      socket,
      maxMessageBytes: limits.frameBytes,
      onClose: () => {
        stopPings();
        if (this.#forget(connection))
          this.#failed(failure?.kind ?? "broken", failure?.reason ?? "the connection broke");
      },
    });
    const connection: Connection = {
      session,
      call: undefined,
      isUp: false,
      distance: new Distance(),
      heardAtMs: clock.monotonicMs(),
      process: 0,
      announcements: this.#options.announcements(),
    };
    if (this.#connection === undefined) this.#connection = connection;
    else {
      this.#successor?.session.destroy();
      this.#successor = connection;
    }
    const stopPings = alignedInterval(Math.min(limits.pingMs, limits.helloMs), () => this.#watch(connection));
    const greeting = hello();
    if (greeting === undefined) {
      session.destroy();
      return;
    }
    connection.call = session.call(LANE_PATHS[lane], {
      onMessage: (message) => {
        const response = decodeResponse(message);
        const reason = whyTooOld(response.facts?.version);
        if (reason === undefined) this.#agreed(connection, greeting, response);
        else end({ kind: "broken", reason });
      },
      onEnd: (status) => end(describe(status)),
    });
    connection.call.send(encodeGreeting(greeting, facts()));
  }

  #agreed(
    connection: Connection,
    greeting: Greeting,
    { hello, facts }: ReturnType<typeof decodeResponse>,
  ): void {
    const { events, lane, clock } = this.#options;
    const isPeer =
      hello?.from === greeting.to &&
      hello.to === greeting.from &&
      hello.clusterId === greeting.clusterId &&
      hello.lineageId === greeting.lineageId;
    if (!isPeer) {
      connection.session.destroy();
      return;
    }
    connection.heardAtMs = clock.monotonicMs();
    if (connection.isUp) return;
    connection.isUp = true;
    connection.process = hello.process;
    this.#lateHellos = 0;
    this.#backOff.reset();
    clearTimeout(this.#timer);
    if (connection === this.#successor) {
      const former = this.#connection;
      this.#connection = connection;
      this.#successor = undefined;
      former?.session.destroy();
      events.replaced();
    }
    this.#isSaidToBeUp = true;
    // This node's facts may have changed since the greeting.
    this.announce();
    // An announcement can overtake the response, and nothing would correct the response's older facts.
    events.up(lane, connection.announcements === this.#options.announcements() ? facts : undefined);
  }

  /** @returns whether to redial: false if another connection replaces this one */
  #forget(connection: Connection): boolean {
    const successor = this.#successor;
    if (connection !== this.#connection && connection !== successor) return false;
    this.#successor = undefined;
    if (connection === successor) return true;
    this.#connection = successor;
    return successor === undefined;
  }

  /** A stall of this process looks like a silent peer, so pending responses are read before closing. */
  #watch(connection: Connection): void {
    const { clock, limits, events, slackMs } = this.#options;
    const silentMs = clock.monotonicMs() - connection.heardAtMs;
    const helloMs = backoffMs(this.#lateHellos + 1, { firstMs: limits.helloMs, maxMs: limits.maxHelloMs });
    if (silentMs > (connection.isUp ? limits.silenceMs : helloMs) + slackMs()) {
      setImmediate(() => {
        const isStillSilent = clock.monotonicMs() - connection.heardAtMs >= silentMs;
        if (!isStillSilent) return;
        if (!connection.isUp) this.#lateHellos++;
        connection.session.destroy();
      });
      return;
    }
    connection.session.ping((roundTripMs) => {
      if (roundTripMs === undefined) return;
      if (connection.isUp) connection.heardAtMs = clock.monotonicMs();
      connection.distance.responded(roundTripMs);
      events.roundTrip(roundTripMs);
    });
  }

  #failed(failure: LinkFailure, reason: string): void {
    if (this.#isClosed) return;
    const wasUp = this.#isSaidToBeUp && !this.isUp;
    if (!this.isUp) {
      this.#isSaidToBeUp = false;
      this.#options.events.down(this.#options.lane, failure, { reason, wasUp });
    }
    // Peers detect a killed process by a refused connection, so the first attempt does not wait.
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#dial(), wasUp ? 0 : this.#backOff.nextMs());
  }
}

interface Failure {
  readonly kind: LinkFailure;
  readonly reason: string;
}

function describe({ code, message }: GrpcStatus): Failure {
  if (code === GRPC_UNIMPLEMENTED) return { kind: "not-admitted", reason: "it has no such service for us" };
  if (code === GRPC_ALREADY_EXISTS) return { kind: "duplicate", reason: message };
  return { kind: "broken", reason: message === "" ? `the stream ended with status ${code}` : message };
}
