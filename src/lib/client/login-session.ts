// A workload's login. Its token is renewed while in use, and replaced by a new login before it expires.
import { utf8Text } from "#lib/base/bytes.ts";
import { Secret } from "#lib/base/secret.ts";
import type { AuthInfo, Envelope } from "./envelope.ts";
import { afterFailedRenewal, isCapped, RENEWAL_FRACTION } from "./renewal.ts";
import { ApiError } from "./response.ts";
import type { VaultClient } from "./vault-client.ts";

/** What a program needs to continue with a login after a restart. */
export interface SavedLogin {
  readonly token: string;
  readonly lifeSeconds: number;
  readonly isRenewable: boolean;
  /** `null`: never. */
  readonly renewAtMs: number | null;
  readonly endsAtMs: number | null;
}

interface SessionToken {
  readonly client: VaultClient;
  readonly token: Secret;
  readonly lifeSeconds: number;
  readonly isRenewable: boolean;
  readonly renewAtMs: number;
  readonly endsAtMs: number;
}

export class LoginSession {
  readonly #unauthenticated: VaultClient;
  readonly #logIn: (client: VaultClient) => Promise<AuthInfo>;
  #current: SessionToken | undefined;
  #pending: Promise<VaultClient> | undefined;

  /** @param unauthenticated a client without a token. @param logIn returns a new token */
  constructor(unauthenticated: VaultClient, logIn: (client: VaultClient) => Promise<AuthInfo>) {
    this.#unauthenticated = unauthenticated;
    this.#logIn = logIn;
  }

  /** When the token should be renewed, which `client` does; `undefined` before the first login. */
  get renewAtMs(): number | undefined {
    return this.#current?.renewAtMs;
  }

  get saved(): SavedLogin | undefined {
    if (!this.#current) return undefined;
    const { client: _client, token, ...facts } = this.#current;
    return { token: utf8Text(token.reveal()), ...facts };
  }

  /** Resumes with an earlier process's token. @returns its client; `undefined` if it is rejected */
  async resume({ token, renewAtMs, endsAtMs, ...facts }: SavedLogin): Promise<VaultClient | undefined> {
    const secret = Secret.ofText(token);
    const client = this.#unauthenticated.with({ token: secret });
    try {
      await client.read("auth/token/lookup-self");
    } catch (error) {
      if (error instanceof ApiError && !error.isTemporary) return undefined;
    }
    this.#current = {
      ...facts,
      token: secret,
      client,
      renewAtMs: renewAtMs ?? Number.POSITIVE_INFINITY,
      endsAtMs: endsAtMs ?? Number.POSITIVE_INFINITY,
    };
    return client;
  }

  /** The same object as long as the token is the same. @throws ApiError, TransportError */
  async client(): Promise<VaultClient> {
    if (this.#current && Date.now() < this.#current.renewAtMs) return this.#current.client;
    this.#pending ??= this.#refresh().finally(() => {
      this.#pending = undefined;
    });
    return this.#pending;
  }

  /** The token was revoked: the next call logs in again. */
  forget(): void {
    this.#current = undefined;
  }

  /** Runs `task` again with a new token if an older one is rejected: it may have been revoked. */
  async with<T>(task: (client: VaultClient) => Promise<T>): Promise<T> {
    const before = this.#current;
    const client = await this.client();
    try {
      return await task(client);
    } catch (error) {
      const wasInUse = before !== undefined && before.client === client;
      if (!(error instanceof ApiError) || error.status !== 403 || !wasInUse) throw error;
      if (this.#current?.client === client) this.#current = undefined;
      return task(await this.client());
    }
  }

  async #refresh(): Promise<VaultClient> {
    const kept = this.#current;
    if (kept && Date.now() < kept.endsAtMs && kept.isRenewable) {
      const renewed = await this.#renewed(kept);
      if (renewed) return this.#use(kept, renewed);
    }
    const auth = await this.#logIn(this.#unauthenticated);
    const token = Secret.ofText(auth.clientToken);
    return this.#use({ token, client: this.#unauthenticated.with({ token }) }, auth);
  }

  /** @returns undefined if a new login is needed */
  async #renewed({ client, lifeSeconds, endsAtMs }: SessionToken): Promise<AuthInfo | undefined> {
    try {
      const auth = (await client.post("auth/token/renew-self", {}))?.auth;
      return auth && !isCapped(auth.leaseDurationSeconds, lifeSeconds) ? auth : undefined;
    } catch (error) {
      const elapsedFraction = 1 - (endsAtMs - Date.now()) / (lifeSeconds * 1000);
      if (afterFailedRenewal(error, elapsedFraction) === "retry") throw error;
      return undefined;
    }
  }

  #use(
    { client, token }: Pick<SessionToken, "client" | "token">,
    { leaseDurationSeconds: seconds, renewable }: AuthInfo,
  ): VaultClient {
    // Only root tokens never expire.
    const lifeMs = seconds === 0 ? Number.POSITIVE_INFINITY : seconds * 1000;
    const nowMs = Date.now();
    this.#current = {
      client,
      token,
      lifeSeconds: seconds,
      isRenewable: renewable,
      renewAtMs: nowMs + lifeMs * RENEWAL_FRACTION,
      endsAtMs: nowMs + lifeMs,
    };
    return client;
  }
}

/** @throws Error when the response holds no token */
export function tokenIn(response: Envelope | undefined, path: string): AuthInfo {
  const auth = response?.auth;
  if (auth && auth.clientToken !== "") return auth;
  const reason = auth?.mfaRequirement
    ? "requires MFA, which an unattended client cannot provide"
    : "returned no token";
  throw new Error(`the login at ${path} ${reason}`);
}
