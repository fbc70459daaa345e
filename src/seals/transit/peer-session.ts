// An authenticated session with the peer: a client and a token that is renewed, replaced by a new login, or
// read again when its file changes. A rejected token is read again once a call, so a new one needs no
// restart.

import { utf8Text } from "#lib/base/bytes.ts";
import type { Clock, Pause } from "#lib/base/clock.ts";
import type { Logger } from "#lib/base/logger.ts";
import type { Envelope } from "#lib/client/envelope.ts";
import { FileFingerprints } from "#lib/client/file-fingerprints.ts";
import { numberOf, objectOf, parseJson } from "#lib/client/json-text.ts";
import { type Login, RejectedLoginError, RejectedLogins } from "#lib/client/rejected-logins.ts";
import { ApiError } from "#lib/client/response.ts";
import { tlsFiles } from "#lib/client/tls-settings.ts";
import { TransportError } from "#lib/client/transport.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import { equalSecrets } from "#lib/crypto/equal.ts";
import { plainReason } from "#sdk/framework/plain-reason.ts";
import { CredentialError, pathsOf, type SecretLocation } from "#sdk/framework/secret-location.ts";
import { isUnavailable, LaggingPeerError, PeerNodes } from "./peer-nodes.ts";
import { dueStep, lifeOf, logIn, nextLook, type PeerToken } from "./peer-token.ts";
import type { TransitSettings } from "./transit-settings.ts";

/** A failure of the peer, for an operator's log. */
export function describePeerFailure(error: unknown): string {
  if (error instanceof AggregateError) return error.errors.map(describePeerFailure).join("; ");
  if (error instanceof ApiError) {
    const said = error.errors.join("; ").trim() || "no reason given";
    return plainReason(`the peer responded with ${error.status}: ${said}`);
  }
  if (error instanceof TransportError)
    return plainReason(`the peer at ${new URL(error.url).origin}: ${error.reason}`);
  return plainReason(error instanceof Error ? error.message : String(error));
}

/** What an operator can do about a failure of `send`. */
export function remedyFor(error: unknown): string | undefined {
  if (error instanceof AggregateError || isUnavailable(error))
    return "make sure that the peer is running, reachable and unsealed";
  if (error instanceof CredentialError || isRejection(error))
    return "correct the seal's credentials, or restore the peer and send SIGHUP";
  return undefined;
}

/** Judges the response of a node that serves stale reads. */
type IsOutdated = (response: Uint8Array) => boolean;

export interface PeerDependencies {
  readonly clock: Clock;
  readonly pause: Pause;
  readonly logger: Logger;
}

const CHECK_INTERVAL_MS = 1000;
const RETRY_MS = 5000;
/** During one call. Each reload restarts the call and its timeout. */
const MAX_RELOADS = 10;
/** A peer may be down for a day, so the same reason is logged only this often. */
const LOG_AGAIN_MS = 600_000;
const DAY_MS = 24 * 3600 * 1000;

export class PeerSession {
  readonly #dependencies: PeerDependencies;
  readonly #closing = new AbortController();
  readonly #looking: Promise<void>;
  readonly #rejected: RejectedLogins;
  /** The peer's cluster ID when a login was last rejected. */
  #rejectedBy: string | undefined;
  #settings: TransitSettings;
  #files: FileFingerprints;
  #nodes: PeerNodes;
  #token: PeerToken | undefined;
  #obtaining: Promise<PeerToken> | undefined;
  /** Why the token could not be kept alive, and when that was logged last. */
  #logged = { reason: "", atMs: 0 };

  constructor(settings: TransitSettings, dependencies: PeerDependencies) {
    this.#settings = settings;
    this.#dependencies = dependencies;
    this.#rejected = new RejectedLogins(dependencies.clock, "after-missing-mount");
    this.#nodes = new PeerNodes(settings);
    this.#files = new FileFingerprints(filesOf(settings));
    this.#looking = this.#check();
  }

  /** `undefined`: it never expires, or its expiry is unknown. */
  get tokenTtlSeconds(): number | undefined {
    const endsAtMs = this.#token?.life?.endsAtMs;
    return endsAtMs === undefined ? undefined : Math.max(0, (endsAtMs - this.#nowMs) / 1000);
  }

  /** Posts JSON. The caller must wipe the result. @throws CredentialError, ApiError, TransportError */
  async send(path: string, body: Uint8Array, isOutdated?: IsOutdated): Promise<Uint8Array> {
    for (let reloads = 0; reloads < MAX_RELOADS; reloads++) {
      const nodes = this.#nodes;
      try {
        return await this.#sendWithToken(path, body, isOutdated);
      } catch (error) {
        if (nodes === this.#nodes) throw error;
      }
    }
    throw new Error(`the seal was reloaded ${MAX_RELOADS} times before its peer responded`);
  }

  async #sendWithToken(path: string, body: Uint8Array, isOutdated?: IsOutdated): Promise<Uint8Array> {
    const token = this.#token ?? (await this.#obtain());
    try {
      return await this.#post(path, body, token, isOutdated);
    } catch (error) {
      if (!isRejection(error)) throw error;
      const next = this.#token === token ? await this.#obtain() : (this.#token ?? (await this.#obtain()));
      if (sameToken(next, token)) throw error;
      return await this.#post(path, body, next, isOutdated);
    }
  }

  /** Other credentials or certificates, or the same settings with files to be read again. */
  reload(settings: TransitSettings): void {
    this.#rejected.clear();
    this.#reconnect(settings);
  }

  #reconnect(settings: TransitSettings): void {
    if (this.#closing.signal.aborted) return;
    const before = this.#nodes;
    this.#settings = settings;
    this.#files = new FileFingerprints(filesOf(settings));
    this.#nodes = new PeerNodes(settings);
    this.#token?.secret.wipe();
    this.#token = undefined;
    this.#obtaining = undefined;
    // Calls in flight fail with the old connections, and `send` repeats them.
    before.close();
  }

  async close(): Promise<void> {
    this.#closing.abort();
    this.#rejected.clear();
    this.#nodes.close();
    this.#token?.secret.wipe();
    this.#token = undefined;
    await this.#looking;
  }

  get #nowMs(): number {
    return this.#dependencies.clock.monotonicMs();
  }

  async #post(
    path: string,
    body: Uint8Array,
    token: PeerToken,
    isOutdated?: IsOutdated,
  ): Promise<Uint8Array> {
    const headers = [["Content-Type", "application/json"]] as const;
    const request = { method: "POST", path, body, headers, repeatable: true };
    return await this.#callAs(token, async (client) => {
      const response = await client.call(request);
      if (response.isStale && isOutdated?.(response.bytes)) throw new LaggingPeerError();
      return response.bytes;
    });
  }

  #callAs<T>({ secret }: PeerToken, request: (client: VaultClient) => Promise<T>): Promise<T> {
    return this.#nodes.call((client) => request(client.with({ token: secret })));
  }

  /** One login serves all calls that need it at the same time. */
  #obtain(): Promise<PeerToken> {
    if (this.#obtaining) return this.#obtaining;
    const obtaining = this.#logIn();
    this.#obtaining = obtaining;
    const done = (): void => {
      if (this.#obtaining === obtaining) this.#obtaining = undefined;
    };
    obtaining.then(done, done);
    return obtaining;
  }

  async #logIn(): Promise<PeerToken> {
    const settings = this.#settings;
    const { secret, grant } = await logIn(settings.login, (login) => this.#sendLogin(login));
    const isFromLogin = grant !== undefined;
    const life = grant && lifeOf(grant.seconds, grant.isRenewable, this.#nowMs);
    const token: PeerToken = {
      secret,
      isFromLogin,
      firstGrantMs: life?.grantedMs ?? 0,
      life,
      nextMs: isFromLogin ? nextLook(life, this.#nowMs) : 0,
    };
    if (this.#closing.signal.aborted) secret.wipe();
    else if (settings === this.#settings) this.#token = token;
    if (isFromLogin)
      this.#dependencies.logger.info("logged in to the seal's peer", { method: settings.login.method });
    return token;
  }

  async #sendLogin(login: Login): Promise<Envelope | undefined> {
    const send = (body: Login["body"]) => this.#nodes.call((client) => client.write(login.path, body));
    try {
      const response = await this.#rejected.attempt(login, send);
      this.#rejectedBy = undefined;
      return response;
    } catch (error) {
      if (error instanceof RejectedLoginError) await this.#endWaitIfRestored();
      // As an ApiError, a login's 400 would be mistaken for a wrong key.
      if (!(error instanceof ApiError) || error.isTemporary) throw error;
      throw new CredentialError(`login failed: ${describePeerFailure(error)}`);
    }
  }

  /** A restore changes the peer's cluster ID, and reading that does not count toward a lockout. */
  async #endWaitIfRestored(): Promise<void> {
    const id = await this.#nodes.call(clusterIdOf).catch(() => undefined);
    if (id === undefined) return;
    if (id !== (this.#rejectedBy ?? id)) this.#rejected.clear();
    this.#rejectedBy = id;
  }

  async #check(): Promise<void> {
    const { signal } = this.#closing;
    while (!signal.aborted) {
      await this.#dependencies.pause(CHECK_INTERVAL_MS, signal);
      if (signal.aborted) return;
      if (this.#files.haveChanged()) {
        this.#dependencies.logger.info("the seal's credentials or certificates have changed: reloading them");
        this.#reconnect(this.#settings);
      }
      const token = this.#token;
      const isOwn = this.#settings.login.method !== "none";
      if (token && isOwn && this.#nowMs >= token.nextMs) await this.#attend(token);
    }
  }

  async #attend(token: PeerToken): Promise<void> {
    const nodes = this.#nodes;
    try {
      await this.#take(token);
    } catch (error) {
      if (this.#closing.signal.aborted || nodes !== this.#nodes) return;
      this.#report(describePeerFailure(error), isRejection(error) && !token.isFromLogin);
      this.#keep(token, { ...token, nextMs: this.#nowMs + RETRY_MS });
    }
  }

  #report(reason: string, hasEnded: boolean): void {
    if (reason === this.#logged.reason && this.#nowMs - this.#logged.atMs < LOG_AGAIN_MS) return;
    this.#logged = { reason, atMs: this.#nowMs };
    this.#dependencies.logger.warn(
      hasEnded
        ? "the seal's peer denied the token: replace it, or grant it auth/token/renew-self"
        : "the token for the seal's peer could not be renewed",
      { reason, ttl_seconds: this.#ttlForLog() },
    );
  }

  async #take(token: PeerToken): Promise<void> {
    switch (dueStep(token, this.#settings.renewsToken)) {
      case "look up":
        return await this.#lookUp(token).catch((error) => {
          // A policy may allow only renewals, which also report the lifetime.
          if (!isRejection(error) || !this.#settings.renewsToken) throw error;
          return this.#renew(token);
        });
      case "renew":
        return await this.#renew(token);
      case "replace":
        await this.#obtain();
        return;
      case "warn":
        this.#warnOfTheEnd(token);
        return await this.#lookUp(token);
      case "nothing":
        return this.#keep(token, { ...token, nextMs: this.#nowMs + DAY_MS });
    }
  }

  async #lookUp(token: PeerToken): Promise<void> {
    const response = await this.#callAs(token, (client) => client.read("auth/token/lookup-self"));
    const seconds = numberOf(response?.data?.ttl) ?? 0;
    this.#grant(token, seconds, response?.data?.renewable === true);
  }

  async #renew(token: PeerToken): Promise<void> {
    const response = await this.#callAs(token, (client) => client.write("auth/token/renew-self", {}));
    this.#grant(token, response?.auth?.leaseDurationSeconds ?? 0, response?.auth?.renewable === true);
    this.#dependencies.logger.debug("the token for the seal's peer was renewed", {
      ttl_seconds: this.#ttlForLog(),
    });
  }

  #grant(token: PeerToken, seconds: number, isRenewable: boolean): void {
    // In its last second, a token has a TTL of 0, like one that never expires.
    const leastSeconds = token.life?.endsAtMs === undefined ? 0 : 1;
    const life = lifeOf(Math.max(seconds, leastSeconds), isRenewable, this.#nowMs);
    const firstGrantMs = token.firstGrantMs || life.grantedMs;
    this.#logged = { reason: "", atMs: 0 };
    const nextMs = nextLook(life, this.#nowMs);
    this.#keep(token, { ...token, life, firstGrantMs, nextMs });
    const isShort = life.endsAtMs !== undefined && !token.isFromLogin && !isRenewable;
    if (isShort && token.life === undefined) this.#warnOfTheEnd({ ...token, life });
  }

  /** Stores the updated token, unless it was replaced meanwhile. */
  #keep(before: PeerToken, after: PeerToken): void {
    if (this.#token === before) this.#token = after;
  }

  #warnOfTheEnd({ life }: PeerToken): void {
    this.#dependencies.logger.warn(
      "the token for the seal's peer is not renewable: replace it before it expires",
      { ttl_seconds: life?.endsAtMs === undefined ? 0 : Math.round((life.endsAtMs - this.#nowMs) / 1000) },
    );
  }

  #ttlForLog(): number | undefined {
    const seconds = this.tokenTtlSeconds;
    return seconds === undefined ? undefined : Math.round(seconds);
  }
}

async function clusterIdOf(client: VaultClient): Promise<string | undefined> {
  const { bytes } = await client.with({ namespace: "" }).call({ method: "GET", path: "sys/seal-status" });
  const id = objectOf(parseJson(utf8Text(bytes) ?? "")).cluster_id;
  return typeof id === "string" ? id : undefined;
}

function isRejection(error: unknown): boolean {
  return error instanceof ApiError && error.status === 403;
}

function sameToken(a: PeerToken, b: PeerToken): boolean {
  return equalSecrets(a.secret.reveal(), b.secret.reveal());
}

/** Every file that holds a seal's credentials and certificates. */
function filesOf({ login, tls }: TransitSettings): string[] {
  return [...tlsFiles(tls), ...pathsOf(placesOf(login))];
}

function placesOf(login: TransitSettings["login"]): (SecretLocation | undefined)[] {
  switch (login.method) {
    case "none":
      return [];
    case "token":
      return [login.token];
    case "approle":
      return [login.roleId, login.secretId];
    case "userpass":
      return [login.password];
  }
}
