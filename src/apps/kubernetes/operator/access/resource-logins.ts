// The logins of one resource. Most resources have one; some read from several stores.
import type { SecretCache } from "#lib/client/secret-cache.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import type { ServerAccess } from "./server-access.ts";
import type { ServerSession, ServerSessions, SessionUser } from "./server-sessions.ts";

/** How a resource calls one server. */
export interface ServerCall {
  /** Runs a task with the login; a denied token is replaced once. */
  readonly withClient: <T>(task: (client: VaultClient) => Promise<T>) => Promise<T>;
  /** Dynamic credentials of this resource. */
  readonly cache: SecretCache;
  readonly kvRefreshMs: number;
}

interface Login {
  readonly user: SessionUser;
  readonly session: ServerSession;
  readonly renewalFraction: number;
  readonly cache: SecretCache;
}

export class ResourceLogins implements Disposable {
  readonly #sessions: ServerSessions;
  /** Of the resource. */
  readonly #uid: string;
  readonly #onChanged: SessionUser["onChanged"];
  readonly #logins = new Map<string, Login>();
  readonly #used = new Set<string>();

  constructor(sessions: ServerSessions, uid: string, onChanged: SessionUser["onChanged"]) {
    this.#sessions = sessions;
    this.#uid = uid;
    this.#onChanged = onChanged;
  }

  /** @param renewalFraction of a credential's lifetime. A new fraction or login creates new credentials */
  async open(access: ServerAccess, renewalFraction: number): Promise<ServerCall> {
    this.#used.add(access.key);
    const known = this.#logins.get(access.key);
    const user = known?.user ?? { uid: this.#uid, onChanged: this.#onChanged };
    const session = this.#sessions.join(access, user);
    const isSame = known?.session === session && known.renewalFraction === renewalFraction;
    const cache = isSame ? known.cache : await session.cacheFor(this.#uid, renewalFraction);
    this.#logins.set(access.key, { user, session, renewalFraction, cache });
    await session.follow();
    return { withClient: (task) => session.login.with(task), cache, kvRefreshMs: session.kvRefreshMs };
  }

  /** After a sync: closes those that it did not open. */
  closeUnused(): void {
    for (const [key, { user, session }] of this.#logins) {
      if (this.#used.has(key)) {
        void session.save();
        continue;
      }
      this.#sessions.leave(user);
      this.#logins.delete(key);
    }
    this.#used.clear();
  }

  [Symbol.dispose](): void {
    this.#used.clear();
    this.closeUnused();
  }
}
