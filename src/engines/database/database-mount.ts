// Per-thread mount state: database sessions, and name and password generation.

import { utf8Text } from "#lib/base/bytes.ts";
import { parseDurationMs } from "#lib/base/duration.ts";
import { sha256Text } from "#lib/crypto/sha256.ts";
import type { LoginOutcome } from "#sdk/logical/effects/credential-kind.ts";
import type { Credential, ReadCredentials } from "#sdk/logical/effects/credentials.ts";
import { valuesToTry } from "#sdk/logical/effects/credentials.ts";
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import type { MountContext } from "#sdk/logical/mount-context.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import {
  type ConnectionRecord,
  ROOT,
  readConnection,
  requireKnown,
  widthOf,
} from "./config/connection-record.ts";
import { pluginOf } from "./plugins/all.ts";
import { type DatabasePlugin, type Line, LoginRejected, type Session } from "./plugins/plugin.ts";
import { type ExternalCallTime, SessionPool } from "./plugins/session-pool.ts";

export type DatabaseContext = Pick<
  MountContext,
  "databases" | "egress" | "logger" | "makePassword" | "pause" | "wallMs" | "keyWork" | "limits"
>;

interface Views {
  readonly cachedStorage: ReadStorageView;
  readonly credentials: ReadCredentials;
}

interface OpenServer {
  readonly generation: string;
  readonly pool: SessionPool;
  readonly warned: Set<string>;
  /** As of the most recent call. */
  login: Login;
}

interface Login {
  /** To be tried in this order. */
  readonly passwords: readonly string[];
  onSuccess?(accepted: string, session: Session): void;
}

export class DatabaseMount {
  readonly context: DatabaseContext;
  readonly #servers = new Map<string, OpenServer>();

  constructor(context: DatabaseContext) {
    this.context = context;
  }

  /** Also works for a deleted connection. @throws RejectedCallError, EgressError, VaultError */
  withDatabase<T>(
    name: string,
    externalCall: ExternalCallTime & Views,
    work: (session: Session, connection: ConnectionRecord) => Promise<T>,
  ): Promise<T> {
    const connection = requireKnown(externalCall.cachedStorage, name);
    const root = externalCall.credentials.find(ROOT, name);
    // A pooler opens server connections with the password of the last login, so a rotation needs a new one.
    const login = root?.current && sha256Text(root.current.reveal());
    const server = this.#serverOf(name, connection, `${connection.generation}/${login}`);
    const { credentials } = externalCall;
    // The account of a deleted connection may have a new owner, whose password Coffer must not change.
    const isDeleted = readConnection(externalCall.cachedStorage, name) === undefined;
    const passwords = passwordsOf(root);
    server.login = {
      // A rotation may take effect between the tries of the new and the old password.
      passwords: root?.next && passwords.length > 1 ? [...passwords, ...passwords.slice(0, 1)] : passwords,
      onSuccess: (accepted, { warnings = [] }) => {
        if (!isDeleted) credentials.reportLogin?.(ROOT, name, accepted);
        for (const reason of warnings.filter((one) => !server.warned.has(one))) {
          server.warned.add(reason);
          this.context.logger.warn("a setting of a database connection is ignored", {
            connection: name,
            reason,
          });
        }
      },
    };
    return server.pool.use(externalCall, (session) => work(session, connection));
  }

  /** Logs in once, with unsaved settings. */
  async useOnce<T>(
    { connection, passwords }: { connection: ConnectionRecord; passwords: readonly string[] },
    time: ExternalCallTime,
    work: (session: Session) => Promise<T>,
  ): Promise<T> {
    const pool = this.#poolOf(connection, () => ({ passwords }));
    try {
      return await pool.use(time, work);
    } finally {
      pool.close();
    }
  }

  /**
   * Tries one password on a new connection.
   * @param rotation the statements of a static role. A login to an account that they skip shows nothing
   * @throws if the server gives no verdict
   */
  async tryLogin(
    connection: ConnectionRecord,
    password: string,
    time: ExternalCallTime,
    rotation?: readonly string[],
  ): Promise<LoginOutcome> {
    const username = String(connection.details.username);
    try {
      return await this.useOnce({ connection, passwords: [password] }, time, async (session) => {
        // The login has succeeded, even if the account may run no query.
        if (rotation && (await session.isOtherAccount?.(username, rotation).catch(() => false)))
          return "failed";
        return (await session.isRelayed?.().catch(() => true)) ? "relayed" : "accepted";
      });
    } catch (error) {
      if (error instanceof LoginRejected) return "rejected";
      throw error;
    }
  }

  /** Closes this thread's sessions; other threads notice the new generation. */
  forget(name: string): void {
    this.#servers.get(name)?.pool.close();
    this.#servers.delete(name);
  }

  #serverOf(name: string, connection: ConnectionRecord, generation: string): OpenServer {
    const known = this.#servers.get(name);
    if (known?.generation === generation) return known;
    known?.pool.close();
    const server: OpenServer = {
      generation,
      pool: this.#poolOf(connection, () => server.login),
      warned: new Set(),
      login: { passwords: [] },
    };
    this.#servers.set(name, server);
    return server;
  }

  #poolOf(connection: ConnectionRecord, login: () => Login): SessionPool {
    const plugin = pluginOf(connection.plugin);
    const settings = plugin.settingsOf(connection.details);
    const { max_idle_connections: idle = 0, max_connection_lifetime: lifetime = 0 } = connection.details;
    const lifetimeMs = parseDurationMs(lifetime as string | number);
    return new SessionPool({
      egress: this.context.egress,
      clock: this.context,
      programs: this.context.databases,
      maxIdle: Math.min(Number(idle) || widthOf(connection), widthOf(connection)),
      maxLifetimeMs: typeof lifetimeMs === "number" ? lifetimeMs : 0,
      connect: (line) => logIn(plugin, settings, login(), line),
    });
  }
}

/** Tries the passwords in order until the server accepts one. */
async function logIn(
  plugin: DatabasePlugin,
  settings: unknown,
  { passwords, onSuccess }: Login,
  line: Line,
): Promise<Session> {
  const [first = "", ...others] = passwords;
  try {
    const session = await plugin.connect(settings, first, line);
    onSuccess?.(first, session);
    return session;
  } catch (error) {
    // A proxy may report a wrong password with any code.
    if (!(error instanceof RejectedCallError) || others.length === 0) throw error;
    return logIn(plugin, settings, { passwords: others, ...(onSuccess && { onSuccess }) }, line).catch(
      (later: unknown) => {
        throw later instanceof LoginRejected ? error : later;
      },
    );
  }
}

export function passwordsOf(credential: Credential | undefined): string[] {
  return [...new Set(credential && valuesToTry(credential).map((value) => utf8Text(value.reveal())))];
}
