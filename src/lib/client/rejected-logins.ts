// Keeps an unattended client from locking out its own login. By default, five failures lock a user or role
// for all its clients, and the count resets only after 15 minutes without a failure from any of them.
import type { Clock } from "#lib/base/clock.ts";
import type { JsonObject } from "./json-text.ts";
import { ApiError } from "./response.ts";

export interface Login {
  readonly path: string;
  readonly body: JsonObject;
}

/** Failed logins with these fields count toward user lockout, at the server or in a directory. */
export const GUESSABLE_FIELDS: readonly string[] = ["secret_id", "password"];
/** By message, because Vault also responds with 400 if a directory is down. */
const WRONG_CREDENTIALS = /invalid (?:role|secret|username|credentials)|failed to bind as user/i;
const MIN_WAIT_MS = 16 * 60_000;
/** All clients retry at multiples of this wall time, so that the count resets between their attempts. */
const SLOT_MS = 20 * 60_000;
/** Long enough for a setup script to create the role or user. */
const EARLY_RETRY_MS = 15_000;
/** Above the longest wait, so that credentials in use get only one early retry. */
const REMEMBER_MS = 60 * 60_000;
/** A login at an auth mount that does not exist yet. */
const NO_MOUNT = [403, 404];

/** When a first rejection is retried early. Three clients of one role cannot always afford that. */
type EarlyRetry = "always" | "after-missing-mount";

interface History {
  readonly state: "mount-missing" | "rejected";
  /** Monotonic. */
  readonly endsMs: number;
}

type Send<T> = (body: JsonObject) => Promise<T>;

type LoginClock = Pick<Clock, "wallMs" | "monotonicMs">;

const SYSTEM_CLOCK: LoginClock = { wallMs: () => Date.now(), monotonicMs: () => performance.now() };

export class RejectedLoginError extends ApiError {
  /** Monotonic. */
  readonly retryAtMs: number;

  constructor(rejection: ApiError, clock: LoginClock, retriesEarly: boolean) {
    const nowMs = clock.wallMs();
    const slotMs = retriesEarly
      ? nowMs + EARLY_RETRY_MS
      : Math.ceil((nowMs + MIN_WAIT_MS) / SLOT_MS) * SLOT_MS;
    const note = `to avoid a lockout, these credentials are not sent again before ${new Date(slotMs).toISOString()}`;
    super({ ...rejection, errors: [...rejection.errors, note] });
    this.retryAtMs = clock.monotonicMs() + slotMs - nowMs;
  }
}

export class RejectedLogins {
  readonly #clock: LoginClock;
  readonly #rejected = new Map<string, RejectedLoginError>();
  readonly #pending = new Map<string, Promise<unknown>>();
  readonly #history = new Map<string, History>();
  readonly #earlyRetry: EarlyRetry;

  constructor(clock: LoginClock = SYSTEM_CLOCK, earlyRetry: EarlyRetry = "always") {
    this.#earlyRetry = earlyRetry;
    this.#clock = clock;
  }

  /** Calls `send`, unless the same login was rejected recently. @throws RejectedLoginError, or as `send` */
  async attempt<T>({ path, body }: Login, send: Send<T>): Promise<T> {
    if (!GUESSABLE_FIELDS.some((field) => field in body)) return await send(body);
    const key = JSON.stringify([path, body]);
    // Concurrent attempts would all count, so they take turns and share a failure.
    while (this.#pending.has(key)) await this.#pending.get(key);
    this.#expire();
    const rejected = this.#rejected.get(key);
    if (rejected) throw rejected;
    const sent = send(body)
      .catch(async (error: unknown) => {
        if (isAppRoleRejection(error) && (await isUnknownRole(body, send))) throw error;
        throw this.#note(key, error);
      })
      .finally(() => this.#pending.delete(key));
    this.#pending.set(key, sent);
    const response = await sent;
    this.#history.delete(key);
    return response;
  }

  /** Whether `error` is a rejection that `attempt` would still repeat. */
  isWaiting(error: unknown): boolean {
    this.#expire();
    return this.#rejected.values().some((rejected) => rejected === error);
  }

  /** Allows another attempt, since an operator may have corrected the server. */
  clear(): void {
    this.#rejected.clear();
    this.#pending.clear();
  }

  #note(key: string, error: unknown): unknown {
    if (!(error instanceof ApiError)) return error;
    const before = this.#history.get(key)?.state;
    const endsMs = this.#clock.monotonicMs() + REMEMBER_MS;
    if (!WRONG_CREDENTIALS.test(error.errors.join())) {
      if (NO_MOUNT.includes(error.status))
        this.#history.set(key, { state: before ?? "mount-missing", endsMs });
      return error;
    }
    this.#history.set(key, { state: "rejected", endsMs });
    const retriesEarly = before ? before === "mount-missing" : this.#earlyRetry === "always";
    const rejected = new RejectedLoginError(error, this.#clock, retriesEarly);
    this.#rejected.set(key, rejected);
    return rejected;
  }

  #expire(): void {
    for (const [key, { endsMs }] of this.#history)
      if (endsMs <= this.#clock.monotonicMs()) this.#history.delete(key);
    for (const [key, { retryAtMs }] of this.#rejected)
      if (retryAtMs <= this.#clock.monotonicMs()) this.#rejected.delete(key);
  }
}

function isAppRoleRejection(error: unknown): boolean {
  return error instanceof ApiError && error.errors.includes("invalid role or secret ID");
}

/**
 * Vault does not count an unknown role ID, and rejects it even without a secret ID. For a known role, and
 * always in Coffer, that login fails with "missing secret_id", which does not count either.
 */
async function isUnknownRole({ role_id }: JsonObject, send: Send<unknown>): Promise<boolean> {
  return role_id !== undefined && (await send({ role_id }).then(() => false, isAppRoleRejection));
}
