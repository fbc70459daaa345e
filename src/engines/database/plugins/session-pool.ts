// A session pool for one database. It has no queue: the core limits concurrent external calls per server.
import type { Duplex } from "node:stream";
import { VaultError } from "#lib/base/vault-error.ts";
import type { DatabasePrograms } from "#sdk/logical/database-programs.ts";
import { type ExternalCall, RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { type Egress, EgressError } from "#sdk/logical/egress.ts";
import type { Line, Session } from "./plugin.ts";

/** Shorter than the time after which firewalls drop idle connections. */
const IDLE_MS = 60_000;
/** Drivers time out this much before the external call, since their error names the address. */
const SPARE_MS = 500;

/** A login or a lookup that takes longer means a dead server, however much time the statements have. */
const RESPONSE_MS = 30_000;

/** @throws EgressError if the server does not respond. Use it only before anything is changed. */
export function promptly<T>(step: Promise<T>): Promise<T> {
  const { promise: late, reject } = Promise.withResolvers<never>();
  const reason = `the database did not respond within ${RESPONSE_MS / 1000} s`;
  const timer = setTimeout(() => reject(new EgressError("unreachable", reason)), RESPONSE_MS).unref();
  return Promise.race([step, late]).finally(() => clearTimeout(timer));
}

export type ExternalCallTime = Pick<ExternalCall, "signal" | "remainingMs">;

export interface PoolOptions {
  readonly egress: Pick<Egress, "exchange" | "openSocket">;
  readonly clock: Line["clock"];
  readonly programs?: DatabasePrograms | undefined;
  connect(line: Line): Promise<Session>;
  readonly maxIdle: number;
  /** 0: as long as it is used. */
  readonly maxLifetimeMs: number;
}

interface Kept {
  readonly session: Session;
  readonly sockets: ReadonlySet<Duplex>;
  readonly openedAtMs: number;
  idleTimer?: NodeJS.Timeout;
}

export class SessionPool {
  readonly #options: PoolOptions;
  readonly #idle: Kept[] = [];
  #isClosed = false;

  constructor(options: PoolOptions) {
    this.#options = options;
  }

  async use<T>(time: ExternalCallTime, work: (session: Session) => Promise<T>): Promise<T> {
    const idle = this.#takeIdle();
    try {
      return await this.#useOne(idle, time, work);
    } catch (error) {
      if (!idle || !(error instanceof EgressError)) throw error;
      // The server is gone or has become a standby, so all pooled sessions are useless.
      for (const kept of this.#idle.splice(0)) discard(kept);
      // Nothing was executed, and another server may have taken its place.
      if (error.failure === "busy") return this.#useOne(undefined, time, work);
      throw error;
    }
  }

  /** A session is used again only after work that succeeded. */
  async #useOne<T>(
    idle: Kept | undefined,
    time: ExternalCallTime,
    work: (session: Session) => Promise<T>,
  ): Promise<T> {
    const sockets = idle?.sockets ?? new Set<Duplex>();
    const end = () => destroyAll(sockets);
    time.signal.addEventListener("abort", end);
    let hasSession = false;
    try {
      time.signal.throwIfAborted();
      const kept = idle ?? (await this.#open(time, sockets as Set<Duplex>));
      hasSession = true;
      const result = await work(kept.session);
      this.#keep(kept);
      return result;
    } catch (error) {
      end();
      throw failureOf(error, time, hasSession);
    } finally {
      time.signal.removeEventListener("abort", end);
    }
  }

  /** Sessions in use are closed when their call finishes. */
  close(): void {
    this.#isClosed = true;
    for (const kept of this.#idle.splice(0)) discard(kept);
  }

  async #open({ signal, remainingMs }: ExternalCallTime, sockets: Set<Duplex>): Promise<Kept> {
    let fault: Error | undefined;
    let loginEndsAtMs = performance.now() + RESPONSE_MS;
    const line: Line = {
      programs: this.#options.programs,
      web: this.#options.egress,
      clock: this.#options.clock,
      signal,
      remainingMs: () => Math.max(1, Math.min(remainingMs(), loginEndsAtMs - performance.now()) - SPARE_MS),
      get fault() {
        return fault;
      },
      open: (place) => {
        // Stops a driver that tries several addresses in turn.
        signal.throwIfAborted();
        if (performance.now() > loginEndsAtMs - SPARE_MS)
          throw new EgressError("unreachable", "the login timed out");
        const socket = this.#options.egress.openSocket(place, () => this.close()) as Duplex;
        socket.on("error", (error) => {
          fault ??= error;
        });
        sockets.add(socket);
        return socket;
      },
    };
    const session = await promptly(this.#options.connect(line));
    loginEndsAtMs = Number.POSITIVE_INFINITY;
    return { session, sockets, openedAtMs: performance.now() };
  }

  #takeIdle(): Kept | undefined {
    for (let kept = this.#idle.pop(); kept; kept = this.#idle.pop()) {
      clearTimeout(kept.idleTimer);
      if (this.#isUsable(kept)) return kept;
      destroyAll(kept.sockets);
    }
    return undefined;
  }

  #isUsable({ sockets, openedAtMs }: Kept): boolean {
    const { maxLifetimeMs } = this.#options;
    const isYoung = maxLifetimeMs === 0 || performance.now() - openedAtMs < maxLifetimeMs;
    // Uses the last socket: the first may have been rejected for lacking TLS.
    const socket = [...sockets].at(-1);
    return isYoung && socket !== undefined && !socket.destroyed && socket.writable;
  }

  #keep(kept: Kept): void {
    const isFull = this.#idle.length >= this.#options.maxIdle;
    if (this.#isClosed || isFull || kept.sockets.size === 0) {
      destroyAll(kept.sockets);
      return;
    }
    const idleTimer = setTimeout(() => {
      const at = this.#idle.indexOf(kept);
      if (at >= 0) this.#idle.splice(at, 1);
      destroyAll(kept.sockets);
    }, IDLE_MS);
    idleTimer.unref();
    kept.idleTimer = idleTimer;
    this.#idle.push(kept);
  }
}

/** @param hasSession something may have been sent, and may have been executed */
function failureOf(error: unknown, { signal }: ExternalCallTime, hasSession: boolean): unknown {
  if (signal.aborted) {
    const failure = hasSession ? "timed out" : "unreachable";
    return new EgressError(failure, "the database did not respond in time", { cause: error });
  }
  const isKnown =
    error instanceof RejectedCallError || error instanceof EgressError || error instanceof VaultError;
  if (isKnown) return error;
  const reason = error instanceof Error ? error.message : "no answer";
  return new EgressError("unusable answer", `no usable response from the database: ${reason}`, {
    cause: error,
  });
}

function discard(kept: Kept): void {
  clearTimeout(kept.idleTimer);
  destroyAll(kept.sockets);
}

function destroyAll(sockets: ReadonlySet<Duplex>): void {
  for (const socket of sockets) socket.destroy();
}
