import type { Socket } from "node:net";
import type { TLSSocket } from "node:tls";
import type { Caller } from "#raft/grpc/caller.ts";

/** Limits of a cluster listener, which accepts connections from any host that reaches its port. */
export interface ListenerLimits {
  /** A handshake that takes longer is aborted. */
  readonly handshakeMs: number;
  /** Concurrent handshakes. One more aborts the oldest, so that idle ones do not keep members out. */
  readonly maxHandshakes: number;
  /** New handshakes per second from addresses where no member has connected. */
  readonly unknownPerSecond: number;
  /** Connections of non-members. One more closes the oldest. */
  readonly maxUnknown: number;
  /** A connection of a non-member is closed after this time. */
  readonly unknownMs: number;
  /** Connections per member. One more closes the oldest. */
  readonly maxPerMember: number;
}

export const DEFAULT_LISTENER_LIMITS: ListenerLimits = {
  handshakeMs: 40_000,
  maxHandshakes: 256,
  unknownPerSecond: 100,
  maxUnknown: 32,
  unknownMs: 10_000,
  maxPerMember: 16,
};

/** How many recent member addresses are remembered. */
const MAX_KNOWN = 256;

/**
 * Limits TLS handshakes. Each one costs a signature on the thread that also runs Raft, so addresses where no
 * member has connected get a limited number per second (CVE-2026-15972).
 */
export class HandshakeLimiter {
  readonly #limits: ListenerLimits;
  readonly #nowMs: () => number;
  /** By remote address and port, which a socket and its TLS socket have in common. Oldest first. */
  readonly #underWay = new Map<string, Socket>();
  readonly #known = new Set<string>();
  #tokens: number;
  #isClosed = false;
  #filledAtMs: number;

  constructor(limits: ListenerLimits, nowMs: () => number) {
    this.#limits = limits;
    this.#nowMs = nowMs;
    this.#tokens = limits.unknownPerSecond;
    this.#filledAtMs = nowMs();
  }

  get underWay(): number {
    return this.#underWay.size;
  }

  /** @returns false when the connection must be closed */
  admit(socket: Socket): boolean {
    if (this.#isClosed) return false;
    if (!this.#known.has(socket.remoteAddress ?? "") && !this.#takeToken()) return false;
    const name = nameOf(socket);
    this.#underWay.set(name, socket);
    socket.once("close", () => this.#underWay.delete(name));
    if (this.#underWay.size > this.#limits.maxHandshakes) this.#endOldest();
    return true;
  }

  /** Called when the handshake has succeeded or failed. */
  done(socket: Pick<Socket, "remoteAddress" | "remotePort">): void {
    this.#underWay.delete(nameOf(socket));
  }

  /** Records that a member has connected from the address. */
  memberAt(address: string): void {
    this.#known.delete(address);
    this.#known.add(address);
    if (this.#known.size <= MAX_KNOWN) return;
    const [oldest] = this.#known;
    if (oldest !== undefined) this.#known.delete(oldest);
  }

  /** Admits no more handshakes, and aborts those in progress. */
  close(): void {
    this.#isClosed = true;
    for (const socket of this.#underWay.values()) socket.destroy();
  }

  #endOldest(): void {
    const [oldest] = this.#underWay;
    if (oldest === undefined) return;
    this.#underWay.delete(oldest[0]);
    oldest[1].destroy();
  }

  #takeToken(): boolean {
    const { unknownPerSecond } = this.#limits;
    const nowMs = this.#nowMs();
    const filled = this.#tokens + ((nowMs - this.#filledAtMs) / 1000) * unknownPerSecond;
    this.#tokens = Math.min(unknownPerSecond, filled);
    this.#filledAtMs = nowMs;
    if (this.#tokens < 1) return false;
    this.#tokens--;
    return true;
  }
}

function nameOf({ remoteAddress, remotePort }: Pick<Socket, "remoteAddress" | "remotePort">): string {
  return `${remoteAddress}/${remotePort}`;
}

export class AcceptedConnections {
  readonly #limits: ListenerLimits;
  /** Oldest first. */
  readonly #callers = new Map<TLSSocket, Caller>();

  constructor(limits: ListenerLimits) {
    this.#limits = limits;
  }

  get counts(): { readonly members: number; readonly strangers: number } {
    const strangers = this.#of(undefined).length;
    return { members: this.#callers.size - strangers, strangers };
  }

  add(socket: TLSSocket, caller: Caller): void {
    this.#callers.set(socket, caller);
    socket.once("close", () => this.#callers.delete(socket));
    const { maxUnknown, maxPerMember, unknownMs } = this.#limits;
    const same = this.#of(caller.member);
    const most = caller.member === undefined ? maxUnknown : maxPerMember;
    if (same.length > most) same[0]?.destroy();
    if (caller.member !== undefined) return;
    const late = setTimeout(() => socket.destroy(), unknownMs);
    socket.once("close", () => clearTimeout(late));
  }

  /** Closes connections immediately, with their streams. */
  cut(isDue: (caller: Caller) => boolean): void {
    for (const [socket, caller] of this.#callers) if (isDue(caller)) socket.destroy();
  }

  #of(member: number | undefined): TLSSocket[] {
    return [...this.#callers].filter(([, caller]) => caller.member === member).map(([socket]) => socket);
  }
}
