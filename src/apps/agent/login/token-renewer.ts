// Logs in and keeps the token valid: renews it at two thirds of its TTL, and replaces it when it expires.

import { formatDurationShort } from "#lib/base/duration.ts";
import type { Logger } from "#lib/base/logger.ts";
import { Secret } from "#lib/base/secret.ts";
import { RejectedLoginError, RejectedLogins } from "#lib/client/rejected-logins.ts";
import { afterFailedRenewal, isCapped, RENEWAL_FRACTION } from "#lib/client/renewal.ts";
import { ApiError } from "#lib/client/response.ts";
import { TransportError } from "#lib/client/transport.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import { Backoff, pause } from "../process/backoff.ts";
import type { LoginSettings } from "../settings/auto-auth.ts";
import {
  type ActiveToken,
  activeToken,
  expiryTime,
  isInvalidToken,
  isRejection,
  isToken,
  LEAST_WAIT_MS,
  lookedUpToken,
  NO_RENEWED_TOKEN,
  renewalTime,
  resumedToken,
  ttlText,
} from "./active-token.ts";
import { bridgeRenewals } from "./bridge-renewals.ts";
import { CredentialReader } from "./credentials.ts";
import { awaitNewCredentials, retryLogin, retryLookup } from "./login-retry.ts";
import { wrappingHeaders, wrappingText } from "./wrapping.ts";

/** For the agent's metrics, over all reloads. */
export interface LoginCount {
  successes: number;
  failures: number;
  /** Whether the last login failed without a previous token to fall back on. */
  isFailing?: boolean;
}

export interface TokenRenewerOptions {
  /** Without a token. */
  readonly client: VaultClient;
  /** Creates the client for a certificate login and its renewals. The renewer closes it. */
  readonly openClient?: () => Promise<VaultClient>;
  readonly settings: LoginSettings;
  readonly logger: Logger;
  readonly count: LoginCount;
  /** Called with the token of a new login, but not after a renewal. */
  readonly onToken: (token: string) => void;
  /** Credentials whose files may be deleted, over all reloads. */
  readonly credentials: Map<string, string>;
  /** The token from before a reload or restart, in case the first login fails. */
  readonly previousToken?: () => string | undefined;
  /** Whether the previous token is only renewed, and not passed to `onToken`. */
  readonly withholdsPrevious?: () => boolean;
}

/** Shorter than for denied logins: templates are waiting, and an unreachable server bears no load. */
const MAX_UNREACHED_MS = 30_000;
const FOREVER_MS = Number.POSITIVE_INFINITY;
/** Clients can cause any number of denials, and each check is an audited request. */
const MIN_CHECK_INTERVAL_MS = 1000;

export class TokenRenewer {
  #options: TokenRenewerOptions;
  #client: VaultClient;
  #ownClient: VaultClient | undefined;
  readonly #credentials: CredentialReader;
  readonly #backoff: Backoff;
  readonly #rejected = new RejectedLogins();
  readonly #stopLogins = new AbortController();
  #recheckTrigger = new AbortController();
  #earlierToken: string | undefined;
  /** Set after the first token: from then on the sink contains the same one. */
  #hasHadToken = false;
  /** Undefined for a wrapped login, whose token the agent never sees. */
  #token: string | undefined;
  /** The result of a login that was made while another token was valid, until `run` takes it. */
  #replacement: ActiveToken | undefined;
  /** When the current token expires, or 0 if it was never renewable. */
  #renewableUntilMs = 0;
  #nextEarlyLoginMs = 0;
  #nextCheckMs = 0;
  #hasLoggedIn = false;

  constructor(options: TokenRenewerOptions) {
    const { client, settings, logger } = options;
    this.#options = options;
    this.#client = this.#inNamespace(client);
    this.#credentials = new CredentialReader(settings, this.#client, logger, options.credentials);
    this.#backoff = new Backoff(settings.minBackoffMs, settings.maxBackoffMs);
  }

  /** False while there is no token, or only the previous one. */
  get hasLoggedIn(): boolean {
    return this.#hasLoggedIn;
  }

  /**
   * Runs until `signal` aborts.
   * @param earlierToken of the previous agent: used instead of a login while it is valid
   * @throws the error of a login with exit_on_err
   */
  async run(signal: AbortSignal, earlierToken?: string): Promise<void> {
    // The sink of a wrapped login must never get an unwrapped token.
    if (this.#options.settings.wrapMs === undefined && isToken(earlierToken))
      this.#earlierToken = earlierToken;
    // A request in progress would keep the process alive until it times out.
    signal.addEventListener("abort", () => this.#ownClient?.close(), { once: true });
    let replacedAtMs = Number.NEGATIVE_INFINITY;
    const loginSignal = AbortSignal.any([signal, this.#stopLogins.signal]);
    try {
      while (!loginSignal.aborted) {
        const active = this.#replacement ?? (await this.#nextToken(loginSignal));
        this.#replacement = undefined;
        if (active === undefined) continue;
        this.#options.count.isFailing = false;
        if (this.#options.settings.wrapMs === undefined) this.#token = active.token;
        const { loginFailure } = active;
        this.#hasLoggedIn = loginFailure === undefined;
        if (this.#hasLoggedIn || !this.#options.withholdsPrevious?.()) this.#options.onToken(active.token);
        if (loginFailure === undefined) await this.#keep(active, signal);
        else await this.#keepUntilLogin(active, loginFailure, signal);
        // Tokens that are unusable at once, such as with too few uses, must not cause a flood of logins.
        const waitMs = replacedAtMs + LEAST_WAIT_MS - performance.now();
        if (waitMs > 0) await pause(waitMs, signal);
        replacedAtMs = performance.now();
      }
    } finally {
      this.#token = undefined;
      this.#ownClient?.close();
    }
  }

  /** @param settings may differ only in the backoff and `exit_on_err` */
  use(settings: LoginSettings): void {
    this.#options = { ...this.#options, settings };
    this.#rejected.clear();
    this.#backoff.useLimits(settings.minBackoffMs, settings.maxBackoffMs);
  }

  /** `run` then returns when the current token can no longer be renewed. */
  stopLogins(): void {
    this.#stopLogins.abort();
  }

  /** Instead of `run`: renews a token without ever logging in. @throws if the server rejects it */
  async renewOnly(token: string, signal: AbortSignal): Promise<void> {
    this.stopLogins();
    signal.addEventListener("abort", () => this.#ownClient?.close(), { once: true });
    try {
      await this.#openClient();
      await this.#keep(await retryLookup(() => resumedToken(token, this.#as(token)), signal), signal);
    } finally {
      this.#ownClient?.close();
    }
  }

  async #openClient(): Promise<void> {
    const { openClient } = this.#options;
    if (openClient === undefined) return;
    const opened = await openClient();
    this.#ownClient?.close();
    this.#ownClient = opened;
    this.#client = this.#inNamespace(this.#ownClient);
  }

  #inNamespace(client: VaultClient): VaultClient {
    const { namespace } = this.#options.settings;
    return namespace === undefined ? client : client.with({ namespace });
  }

  /** Called when the server has denied the token, which may have expired or been revoked. */
  recheck(): void {
    this.#recheckTrigger.abort();
  }

  /**
   * Logs in again if the server reports the token as invalid. Any other denial is ignored: the token may lack
   * the `default` policy, and clients must not be able to force logins. Never rejects.
   */
  async checkRevocation(): Promise<void> {
    if (this.#token === undefined || performance.now() < this.#nextCheckMs) return;
    this.#nextCheckMs = FOREVER_MS;
    try {
      await this.#lookUp(this.#token);
    } catch (error) {
      if (isInvalidToken(error)) this.recheck();
    }
    this.#nextCheckMs = performance.now() + MIN_CHECK_INTERVAL_MS;
  }

  async #obtainToken(signal: AbortSignal): Promise<ActiveToken> {
    const { settings, logger, count } = this.#options;
    await this.#openClient();
    signal.throwIfAborted();
    const earlier = await this.#takeOver();
    const active = earlier ?? (await this.#logIn(signal));
    const life = ttlText(active);
    if (earlier === undefined) logger.info("logged in", { method: settings.type, token_ttl: life });
    else logger.info("using the previous agent's token", { token_ttl: life });
    this.#backoff.reset();
    this.#hasHadToken = true;
    if (earlier === undefined) count.successes++;
    return active;
  }

  /**
   * A failure must not stop the renewals: the credentials may be used up, and the server may recover before
   * the current token expires.
   */
  async #tryToReplace(signal: AbortSignal): Promise<boolean> {
    if (this.#stopLogins.signal.aborted || performance.now() < this.#nextEarlyLoginMs) return false;
    try {
      this.#replacement = await this.#obtainToken(signal);
      return true;
    } catch (error) {
      if (signal.aborted) return false;
      // Frequent failed logins can lock the user out.
      this.#nextEarlyLoginMs = performance.now() + this.#options.settings.minBackoffMs;
      this.#options.count.failures++;
      this.#options.logger.warn(`login failed; still renewing the token: ${(error as Error).message}`);
      return false;
    }
  }

  /** @returns undefined if aborted */
  async #nextToken(signal: AbortSignal): Promise<ActiveToken | undefined> {
    const [token, done] = [this.#token, new AbortController()];
    const bridge = { logger: this.#options.logger, expiresAtMs: this.#renewableUntilMs };
    if (token !== undefined) void bridgeRenewals({ ...bridge, client: () => this.#as(token) }, done.signal);
    try {
      let active: ActiveToken | undefined;
      while (active === undefined && !signal.aborted) active = await this.#tryToLogIn(signal);
      return active;
    } finally {
      done.abort();
    }
  }

  async #tryToLogIn(signal: AbortSignal): Promise<ActiveToken | undefined> {
    const { settings, logger, count } = this.#options;
    try {
      return await this.#obtainToken(signal);
    } catch (error) {
      // A reload or shutdown closed the connection, which must not trigger exit_on_err.
      if (signal.aborted) return undefined;
      count.failures++;
      const left = await this.#fallBack(error as Error);
      if (left !== undefined || signal.aborted) return left;
      count.isFailing = true;
      if (settings.exitsOnError) throw error;
      const isWaiting = (): boolean => this.#rejected.isWaiting(error) && this.#credentials.mayLockOut();
      if (error instanceof RejectedLoginError)
        return await awaitNewCredentials(error, { isWaiting, logger }, signal);
      const hasResponse = error instanceof ApiError;
      const waitMs = Math.min(this.#backoff.next(), hasResponse ? FOREVER_MS : MAX_UNREACHED_MS);
      logger.error(`login failed: ${(error as Error).message}`, {
        next_try_in: formatDurationShort(Math.round(waitMs)),
      });
      this.#recheckTrigger = new AbortController();
      // A denial of the old token shows that the server is available again.
      await pause(waitMs, hasResponse ? signal : AbortSignal.any([signal, this.#recheckTrigger.signal]));
      return undefined;
    }
  }

  /** @returns undefined unless the token of the previous agent is valid. @throws temporary errors */
  async #takeOver(): Promise<ActiveToken | undefined> {
    const token = this.#earlierToken;
    if (token === undefined) return undefined;
    try {
      const active = await resumedToken(token, this.#as(token));
      this.#earlierToken = undefined;
      return active;
    } catch (error) {
      if (!isRejection(error)) throw error;
      this.#earlierToken = undefined;
      this.#options.logger.info("the previous agent's token is no longer valid: logging in");
      return undefined;
    }
  }

  /**
   * After a restart or reload the credentials may be used up, since a secret ID may work only once, but the
   * previous token is often still valid. A login is tried first, because it applies the current policies of
   * the role.
   */
  async #fallBack(failure: Error): Promise<ActiveToken | undefined> {
    const { settings, logger, previousToken, withholdsPrevious } = this.#options;
    if (this.#hasHadToken || settings.wrapMs !== undefined || failure instanceof TransportError)
      return undefined;
    const token = previousToken?.();
    if (!isToken(token)) return undefined;
    const active = await resumedToken(token, this.#as(token)).catch(() => undefined);
    if (active === undefined) return undefined;
    const action = withholdsPrevious?.()
      ? "renewing the replaced login's token without using it"
      : "still using the previous token, which is valid";
    logger.warn(`login failed; ${action}: ${failure.message}`, { token_ttl: ttlText(active) });
    this.#backoff.reset();
    this.#hasHadToken = true;
    return { ...active, loginFailure: failure };
  }

  /** Renewals and logins run concurrently, so that a login that hangs does not let the token expire. */
  async #keepUntilLogin(previous: ActiveToken, failure: Error, signal: AbortSignal): Promise<void> {
    const done = new AbortController();
    const untilDone = AbortSignal.any([signal, done.signal]);
    const kept = this.#keep(previous, untilDone).then(() => done.abort());
    const logIn = this.#obtainToken.bind(this);
    const retry = { ...this.#options, backoff: this.#backoff, credentials: this.#credentials, logIn };
    const untilStopped = AbortSignal.any([untilDone, this.#stopLogins.signal]);
    const replacement = await retryLogin(retry, failure, untilStopped);
    if (replacement !== undefined) {
      this.#replacement = replacement;
      done.abort();
    }
    await kept;
  }

  async #logIn(signal: AbortSignal): Promise<ActiveToken> {
    const credentials = await this.#credentials.read();
    // The credentials may work only once, and the next session needs them.
    signal.throwIfAborted();
    if (credentials.kind === "token") return await this.#lookUp(credentials.token);
    const { wrapMs } = this.#options.settings;
    const request = { method: "PUT", path: credentials.path };
    const headers = wrapMs === undefined ? [] : wrappingHeaders(wrapMs);
    const response = await this.#rejected.attempt(credentials, (json) =>
      this.#client.envelope({ ...request, json, headers }),
    );
    // The agent never sees this token. The program that unwraps it must renew it.
    if (wrapMs !== undefined) return { token: wrappingText(response), ttlMs: 0, isRenewable: false };
    if (response?.auth?.mfaRequirement !== undefined)
      throw new Error("the login requires MFA, which an agent cannot provide");
    return activeToken(response, "the server's response contains no token");
  }

  async #lookUp(token: string): Promise<ActiveToken> {
    return lookedUpToken(token, await this.#as(token).read("auth/token/lookup-self"));
  }

  #as(token: string): VaultClient {
    return this.#client.with({ token: Secret.ofText(token) });
  }

  /** Returns when a new login is due. */
  async #keep(first: ActiveToken, signal: AbortSignal): Promise<void> {
    let active = first;
    let renewalMs = renewalTime(first);
    this.#renewableUntilMs = first.isRenewable ? expiryTime(first) : 0;
    this.#recheckTrigger = new AbortController();
    while (!signal.aborted) {
      const waitMs = Math.max(renewalMs - performance.now(), 0);
      await pause(waitMs, AbortSignal.any([signal, this.#recheckTrigger.signal]));
      if (signal.aborted) return;
      if (this.#recheckTrigger.signal.aborted) {
        // Reset before the request: another denial may arrive while the response is in flight.
        this.#recheckTrigger = new AbortController();
        const leftMs = await this.#confirm(active);
        if (leftMs === undefined) return;
        // Never later than planned: denials may recur constantly.
        renewalMs = Math.min(renewalMs, renewalTime({ ttlMs: leftMs }));
      } else if (active.ttlMs > 0) {
        // A token without a TTL is skipped: it reaches this point only because timers have a maximum.
        const renewed = await this.#renew(active, signal);
        if (renewed === undefined) return;
        active = renewed;
        this.#renewableUntilMs = expiryTime(active);
        renewalMs = renewalTime(active);
      }
    }
  }

  /** @returns how long the token is valid; 0 if it does not expire, undefined if it is no longer valid */
  async #confirm({ token, ttlMs }: ActiveToken): Promise<number | undefined> {
    try {
      return (await this.#lookUp(token)).ttlMs;
    } catch (error) {
      if (!isRejection(error)) return ttlMs;
      if (!isInvalidToken(error) && (await this.#isAccepted(token))) return ttlMs;
      this.#options.logger.warn("the token is no longer valid: logging in again");
      return undefined;
    }
  }

  /**
   * A token without the `default` policy cannot look itself up, and OpenBao denies a revoked token with the
   * same message. Listing the visible mounts needs a valid token, but no policy.
   */
  async #isAccepted(token: string): Promise<boolean> {
    try {
      await this.#as(token).read("sys/internal/ui/mounts");
      return true;
    } catch (error) {
      return !isRejection(error);
    }
  }

  async #renew(active: ActiveToken, signal: AbortSignal): Promise<ActiveToken | undefined> {
    if (!active.isRenewable) return undefined;
    const endMs = performance.now() + active.ttlMs * (1 - RENEWAL_FRACTION);
    const backoff = new Backoff(LEAST_WAIT_MS, active.ttlMs / 10 + LEAST_WAIT_MS);
    while (performance.now() < endMs && !signal.aborted) {
      try {
        const response = await this.#as(active.token).write("auth/token/renew-self", {});
        const renewed = activeToken(response, NO_RENEWED_TOKEN);
        // The max TTL is less than a second away.
        if (renewed.ttlMs === 0) return undefined;
        this.#options.logger.info("renewed the token", { token_ttl: formatDurationShort(renewed.ttlMs) });
        const isRenewable = renewed.isRenewable && !isCapped(renewed.ttlMs, active.ttlMs);
        return { ...renewed, token: active.token, isRenewable };
      } catch (error) {
        if (signal.aborted) return undefined;
        this.#options.logger.warn(`could not renew the token: ${(error as Error).message}`);
        if (isRejection(error)) return undefined;
        const action = afterFailedRenewal(error, 1 - (endMs - performance.now()) / active.ttlMs);
        if (action !== "retry" && (await this.#tryToReplace(signal))) return undefined;
        await pause(Math.max(Math.min(backoff.next(), endMs - performance.now()), 0), signal);
      }
    }
    return undefined;
  }
}
