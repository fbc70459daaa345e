// Keeps a login storm from delaying other requests (docs/decisions/overload.md). Logins start a few at a
// time, between other work. The rest wait in order, and those that exceed the queue are rejected before any
// work.
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { MAX_FORWARDED_CALLS } from "./forwarding/request-forwarding.ts";

/** Starts per event loop turn: a few milliseconds of work. */
const PER_TURN = 8;
const MAX_WAITING = 1024;
/**
 * A queue that lasts this long is limited to the logins that started in that time, so that waits stay short.
 */
const WINDOW_MS = 1000;
const MAX_WAIT_MS = 3000;
/** Enough pending writes to keep replication busy. More would only delay the writes of other clients. */
const ENOUGH_WRITES = 128;
/** The rest of a standby's stream to the leader is reserved for other requests. */
const MAX_FORWARDED = MAX_FORWARDED_CALLS - 1024;

export interface LoginQueueOptions {
  /** The number of this thread's writes that are waiting to be committed. */
  pendingWrites(): number;
  monotonicMs(): number;
  /** Calls back in the next turn of the event loop. */
  nextTurn(callback: () => void): void;
  /** Calls back after a short time, in which the thread may sleep. */
  shortly(callback: () => void): void;
  onRejected(): void;
}

interface Waiting {
  readonly sinceMs: number;
  start(): void;
  reject(error: VaultError): void;
}

export class LoginQueue {
  readonly #options: LoginQueueOptions;
  readonly #waiting: Waiting[] = [];
  #startedInTurn = 0;
  #running = 0;
  #forwarded = 0;
  #isTurnDue = false;
  #maxWaiting = MAX_WAITING;
  /** Undefined: no login is waiting. */
  #window: { readonly sinceMs: number; started: number } | undefined;

  constructor(options: LoginQueueOptions) {
    this.#options = options;
  }

  /** @throws VaultError too_many_requests if the queue is full */
  requireRoom(): void {
    if (this.#waiting.length >= this.#maxWaiting)
      throw this.#rejection(`${this.#waiting.length} logins are already waiting`);
  }

  /** @throws VaultError too_many_requests without calling `login`, and what `login` throws */
  async run<T>(login: () => MaybePromise<T>): Promise<T> {
    this.requireRoom();
    this.#scheduleTurn();
    if (this.#waiting.length === 0 && this.#mayStart) return this.#start(login);
    return new Promise((resolve, reject) => {
      const start = (): void => resolve(this.#start(login));
      this.#waiting.push({ sinceMs: this.#options.monotonicMs(), start, reject });
    });
  }

  /**
   * On a standby, where logins do not wait: the leader queues them.
   * @throws VaultError too_many_requests without calling `send`, and what `send` throws
   */
  async forward<T>(send: () => Promise<T>): Promise<T> {
    if (this.#forwarded >= MAX_FORWARDED)
      throw this.#rejection(`${MAX_FORWARDED} logins are already waiting for the leader`);
    this.#forwarded++;
    try {
      return await send();
    } finally {
      this.#forwarded--;
    }
  }

  /**
   * Both conditions are needed: logins that wait for a slow LDAP server must not block other logins, and
   * neither must the writes of other clients.
   */
  get #isBacklogged(): boolean {
    return this.#running >= ENOUGH_WRITES && this.#options.pendingWrites() >= ENOUGH_WRITES;
  }

  get #mayStart(): boolean {
    return this.#startedInTurn < PER_TURN && !this.#isBacklogged;
  }

  async #start<T>(login: () => MaybePromise<T>): Promise<T> {
    this.#startedInTurn++;
    if (this.#window) this.#window.started++;
    this.#running++;
    try {
      return await login();
    } finally {
      this.#running--;
    }
  }

  #scheduleTurn(): void {
    if (this.#isTurnDue) return;
    this.#isTurnDue = true;
    this.#options[this.#isBacklogged ? "shortly" : "nextTurn"](() => this.#turn());
  }

  #turn(): void {
    this.#isTurnDue = false;
    this.#startedInTurn = 0;
    const oldestMs = this.#options.monotonicMs() - MAX_WAIT_MS;
    while ((this.#waiting[0]?.sinceMs ?? oldestMs) < oldestMs)
      this.#waiting.shift()?.reject(this.#rejection(`the login has waited for ${MAX_WAIT_MS / 1000} s`));
    while (this.#waiting.length > 0 && this.#mayStart) this.#waiting.shift()?.start();
    this.#adaptLimit();
    if (this.#waiting.length > 0 || this.#startedInTurn > 0) this.#scheduleTurn();
  }

  #adaptLimit(): void {
    if (this.#waiting.length === 0) {
      this.#window = undefined;
      this.#maxWaiting = MAX_WAITING;
      return;
    }
    const nowMs = this.#options.monotonicMs();
    this.#window ??= { sinceMs: nowMs, started: 0 };
    if (nowMs - this.#window.sinceMs < WINDOW_MS) return;
    this.#maxWaiting = Math.min(MAX_WAITING, Math.max(ENOUGH_WRITES, this.#window.started));
    this.#window = { sinceMs: nowMs, started: 0 };
  }

  #rejection(reason: string): VaultError {
    this.#options.onRejected();
    return new VaultError("too_many_requests", `the node is overloaded: ${reason}, try again later`);
  }
}
