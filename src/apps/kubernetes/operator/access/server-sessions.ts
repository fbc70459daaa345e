// Logins that resources share. Each subscribes to its server's events, so changes sync immediately.

import { ChangeWatch, WATCHED_REFRESH_MS } from "#apps/agent/secrets/change-watch.ts";
import { MAX_TIMER_MS } from "#lib/base/duration.ts";
import type { Logger } from "#lib/base/logger.ts";
import { LoginSession } from "#lib/client/login-session.ts";
import { RejectedLogins } from "#lib/client/rejected-logins.ts";
import { type SavedSecret, SecretCache } from "#lib/client/secret-cache.ts";
import { VaultClient } from "#lib/client/vault-client.ts";
import type { VaultDependency } from "#lib/templates/vault/dependency.ts";
import type { SavedSessions } from "./saved-sessions.ts";
import type { ServerAccess } from "./server-access.ts";

export type Concerns = (need: VaultDependency) => boolean;

/** A resource that uses a session. */
export interface SessionUser {
  /** Of the resource. */
  readonly uid: string;
  readonly onChanged: (concerns: Concerns) => void;
}

const TIMEOUT_MS = 30_000;
const MIN_RENEWAL_MS = 1000;
const RETRY_MS = 10_000;
/** For servers and tokens without events. */
const POLL_MS = 60_000;

export class ServerSession implements Disposable {
  readonly login: LoginSession;
  readonly users = new Set<SessionUser>();
  readonly #connection: VaultClient;
  readonly #watch: ChangeWatch;
  readonly #saved: SavedSessions;
  readonly #key: string;
  readonly #cache = new Map<string, SecretCache>();
  readonly #resumed: Promise<VaultClient | undefined>;
  /** The previous operator's credentials, keyed by the UIDs of resources that have not read them yet. */
  readonly #savedAccounts = new Map<string, readonly SavedSecret[]>();
  #lastSaved = "";
  #saving: Promise<unknown> = Promise.resolve();
  #watching: VaultClient | undefined;
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;

  constructor(
    { address, namespace, headers, tls, timeoutMs = TIMEOUT_MS, logIn, key }: ServerAccess,
    saved: SavedSessions,
    logger: Logger,
    rejected: RejectedLogins = new RejectedLogins(),
  ) {
    this.#connection = new VaultClient({ address, namespace, headers, tls, timeoutMs });
    this.login = new LoginSession(this.#connection, (client) => logIn(client, { rejected, namespace }));
    this.#saved = saved;
    this.#key = key;
    this.#resumed = this.#resume();
    this.#watch = new ChangeWatch({
      logger,
      onChanged: (concerns) => {
        for (const user of this.users) user.onChanged(concerns);
      },
      onDenied: () => {
        this.login.forget();
        void this.#keepFollowing();
      },
    });
  }

  /** How often to read a KV secret whose resource sets no interval. */
  get kvRefreshMs(): number {
    return this.#watch.isActive ? WATCHED_REFRESH_MS : POLL_MS;
  }

  /** Events are followed before a secret is read, so that no change is missed in between. */
  async follow(): Promise<void> {
    await this.#resumed;
    const client = await this.login.client();
    if (client === this.#watching || this.#isClosed) return;
    this.#watching = client;
    this.#schedule();
    await this.#watch.use(client);
  }

  /** A resource's dynamic credentials, including those from before a restart. */
  async cacheFor(uid: string, renewalFraction: number): Promise<SecretCache> {
    const client = await this.#resumed;
    const cache = new SecretCache(this.login, renewalFraction);
    if (client) cache.resume(this.#savedAccounts.get(uid) ?? [], client);
    this.#savedAccounts.delete(uid);
    this.#cache.set(uid, cache);
    return cache;
  }

  forget(uid: string): void {
    if (this.#cache.delete(uid)) void this.save();
  }

  /** For the next operator process. What could not be saved is tried again at the next call. */
  async save(): Promise<void> {
    const { saved: login } = this.login;
    const now = [...this.#cache].map(([uid, cache]) => [uid, cache.saved] as const);
    const isLasting = ({ envelope, dueAtMs = 0 }: SavedSecret) =>
      envelope.leaseId !== "" && dueAtMs > Date.now();
    const leased = [...this.#savedAccounts, ...now].map(
      ([uid, all]) => [uid, all.filter(isLasting)] as const,
    );
    const accounts = Object.fromEntries(leased.filter(([, all]) => all.length > 0));
    const session = login && Object.keys(accounts).length > 0 ? { login, accounts } : undefined;
    const text = session ? JSON.stringify(session) : "";
    if (text === this.#lastSaved || this.#isClosed) return;
    const before = this.#lastSaved;
    this.#lastSaved = text;
    // Serialized, so that the latest state wins.
    const saving = this.#saving.then(() => this.#saved.save(this.#key, session));
    this.#saving = saving;
    if (!(await saving) && this.#lastSaved === text) this.#lastSaved = before;
  }

  /** Resolves when its last state is saved, or could not be. */
  async allSaved(): Promise<void> {
    await this.save();
    await this.#saving;
  }

  [Symbol.dispose](): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    this.#watch[Symbol.dispose]();
    this.#connection.close();
  }

  async #resume(): Promise<VaultClient | undefined> {
    const session = await this.#saved.load(this.#key);
    const client = session && (await this.login.resume(session.login));
    if (client) for (const [uid, all] of Object.entries(session.accounts)) this.#savedAccounts.set(uid, all);
    return client;
  }

  /** Leases and subscriptions expire with the token, so it is renewed while a resource uses it. */
  #schedule(waitMs = (this.login.renewAtMs ?? 0) - Date.now()): void {
    clearTimeout(this.#timer);
    if (this.#isClosed || waitMs === Number.POSITIVE_INFINITY) return;
    const ms = Math.min(Math.max(waitMs, MIN_RENEWAL_MS), MAX_TIMER_MS);
    this.#timer = setTimeout(() => void this.#keepFollowing(), ms);
  }

  async #keepFollowing(): Promise<void> {
    try {
      await this.follow();
      this.#schedule();
      await this.save();
    } catch {
      // Each resource that needs the login reports the failure.
      this.#schedule(RETRY_MS);
    }
  }
}

export class ServerSessions implements Disposable {
  readonly #sessions = new Map<string, ServerSession>();
  /** The key of the session that each one uses. */
  readonly #keys = new Map<SessionUser, string>();
  readonly #saved: SavedSessions;
  readonly #rejected = new RejectedLogins();
  readonly #logger: Logger;

  constructor(saved: SavedSessions, logger: Logger) {
    this.#saved = saved;
    this.#logger = logger;
  }

  /** @param user leaves the session that it used before, if it was another one */
  join(access: ServerAccess, user: SessionUser): ServerSession {
    const { key } = access;
    if (this.#keys.get(user) !== key) this.leave(user);
    const session =
      this.#sessions.get(key) ?? new ServerSession(access, this.#saved, this.#logger, this.#rejected);
    this.#sessions.set(key, session);
    this.#keys.set(user, key);
    session.users.add(user);
    return session;
  }

  /** A session without users is closed. */
  leave(user: SessionUser): void {
    const key = this.#keys.get(user) ?? "";
    const session = this.#sessions.get(key);
    this.#keys.delete(user);
    session?.users.delete(user);
    session?.forget(user.uid);
    if (!session || session.users.size > 0) return;
    session[Symbol.dispose]();
    this.#sessions.delete(key);
  }

  async allSaved(): Promise<void> {
    await Promise.all(this.#sessions.values().map((session) => session.allSaved()));
  }

  [Symbol.dispose](): void {
    for (const session of this.#sessions.values()) session[Symbol.dispose]();
    this.#sessions.clear();
    this.#keys.clear();
    this.#saved[Symbol.dispose]();
  }
}
