// Counts the memory that clients hold with open connections and unsent responses. When the budget is short,
// it takes memory back from those that make no use of it (docs/decisions/overload.md).
import { ChurnMap } from "#lib/base/churn-map.ts";
import type { QueueHost } from "#lib/queues/queue-host.ts";
import { SWEEP_MS } from "#lib/queues/waiting-line.ts";

/** A client that has just connected, or received a response, may be sending a request. */
const IDLE_MS = 2000;
/** Closing this many takes about 30 ms. */
const CLOSED_PER_SWEEP = 256;
const STALLED_MS = 5000;
/** Loads of unsent responses. Stalled ones are dropped down to `relieved`, and any down to `critical`. */
const LOAD = { relieved: 0.75, full: 1, critical: 2 };

export interface Channel {
  /** Closes an idle connection in the way of its protocol. */
  dismiss(): void;
  /** Closes it although bytes are unsent. */
  abort(): void;
}

export interface HeldConnection {
  readonly channel: Channel;
  kib: number;
  /** In progress, including those with an unsent response. */
  requests: number;
  unsent: number;
  /** When it was opened, or last took a part of a response. */
  activeMs: number;
}

export interface UnsentResponse {
  readonly connection: HeldConnection;
  readonly kib: number;
  /** When it was ready, or the client last took a part of it. */
  activeMs: number;
  abort(): void;
}

export class ClientMemory {
  readonly #host: QueueHost;
  readonly #connections = new Set<HeldConnection>();
  readonly #unsent = new ChurnMap<UnsentResponse, undefined>();
  #isSweepDue = false;

  constructor(host: QueueHost) {
    this.#host = host;
  }

  open(channel: Channel, bytes: number): HeldConnection {
    const connection = { channel, kib: 0, requests: 0, unsent: 0, activeMs: 0 };
    this.#connections.add(connection);
    this.grow(connection, bytes);
    return connection;
  }

  grow(connection: HeldConnection, bytes: number): void {
    if (!this.#connections.has(connection)) return;
    connection.kib += this.#host.budget.take("work", bytes);
    connection.activeMs = this.#host.monotonicMs();
    this.#scheduleSweep();
  }

  close(connection: HeldConnection): void {
    if (this.#connections.delete(connection)) this.#host.budget.release("work", connection.kib);
  }

  send(connection: HeldConnection, bytes: number, abort: () => void): UnsentResponse {
    const kib = this.#host.budget.take("unsent", bytes);
    const response = { connection, kib, activeMs: this.#host.monotonicMs(), abort };
    connection.unsent++;
    this.#unsent.set(response, undefined);
    this.#scheduleSweep();
    return response;
  }

  progress(response: UnsentResponse): void {
    response.activeMs = this.#host.monotonicMs();
    response.connection.activeMs = response.activeMs;
  }

  sent(response: UnsentResponse): void {
    if (!this.#unsent.delete(response)) return;
    response.connection.unsent--;
    this.#host.budget.release("unsent", response.kib);
  }

  #scheduleSweep(): void {
    if (this.#isSweepDue) return;
    this.#isSweepDue = true;
    // After a long turn, timers run before the sockets have been read and written.
    this.#host.after(SWEEP_MS, () => this.#host.nextTurn(() => this.#sweep()));
  }

  #sweep(): void {
    this.#isSweepDue = false;
    const { budget } = this.#host;
    if (budget.unsentLoad > LOAD.full) this.#dropStalled();
    const isShort = this.#connections.size > 0 && budget.shortage("idle") !== undefined;
    if (isShort) this.#closeIdle();
    // Another thread may exhaust the budget later.
    if (isShort || this.#unsent.size > 0) this.#scheduleSweep();
  }

  #dropStalled(): void {
    const { budget } = this.#host;
    const sinceMs = this.#host.monotonicMs() - STALLED_MS;
    for (const response of this.#unsent
      .entries()
      .map(([one]) => one)
      .sort(byActivity)) {
      if (budget.unsentLoad <= (response.activeMs <= sinceMs ? LOAD.relieved : LOAD.critical)) return;
      const { requests, unsent, activeMs, channel } = response.connection;
      // A socket that is not read keeps the bytes of its streams, but a proxy's may serve other clients.
      if (activeMs <= sinceMs && requests === unsent) channel.abort();
      else response.abort();
      this.sent(response);
      this.#host.observer?.refused("connection", "slow_reader");
    }
  }

  #closeIdle(): void {
    const sinceMs = this.#host.monotonicMs() - IDLE_MS;
    const idle = [...this.#connections].filter(
      ({ requests, activeMs }) => requests === 0 && activeMs <= sinceMs,
    );
    for (const connection of idle.sort(byActivity).slice(0, CLOSED_PER_SWEEP)) {
      if (this.#host.budget.shortage("idle") === undefined) return;
      this.close(connection);
      connection.channel.dismiss();
      this.#host.observer?.refused("connection", "idle");
    }
  }
}

function byActivity(one: { activeMs: number }, other: { activeMs: number }): number {
  return one.activeMs - other.activeMs;
}
