// Opens the store's connections to MySQL or MariaDB.
import { readFileSync } from "node:fs";
import { connect } from "node:net";
import type { Connection, ConnectionOptions } from "mysql2/promise";
import { trustAnchors } from "#lib/base/trust-anchors.ts";
import { mysqlAuthPlugins } from "#lib/crypto/mysql-auth-plugins.ts";
import { MYSQL_OPTIONS, namedForMysql } from "#lib/sql/mysql-driver.ts";
import { DEADLINE_MS } from "../deadline.ts";
import type { SqlDriver } from "../sql-connections.ts";
import { setUpSession } from "./mysql-session-state.ts";

export interface MysqlLogin {
  readonly server: { readonly host: string; readonly port: number };
  readonly username: string;
  readonly password: string;
  /** PEM file with the CA of the server; `undefined`: no TLS. */
  readonly tlsCaFile: string | undefined;
}

type CreateConnection = (options: ConnectionOptions) => Promise<Connection>;

/** Galera and Group Replication report a conflict between members as a deadlock too. */
const DEADLOCK = 1213;
export const DUPLICATE = 1062;

export class MysqlDriver implements SqlDriver<Connection> {
  /** The variables that new sessions leave as the server has them. */
  readonly inherited = new Set<string>();
  readonly #login: MysqlLogin;
  readonly #createConnection: CreateConnection;
  #tls: Pick<ConnectionOptions, "ssl">;

  /** @throws the system's error if the CA file cannot be read */
  constructor(login: MysqlLogin, createConnection: CreateConnection) {
    this.#login = login;
    this.#createConnection = createConnection;
    this.#tls = tlsOf(login);
  }

  async connect(signal: AbortSignal, lost: () => void): Promise<Connection> {
    const { server, username, password } = this.#login;
    const connection = await this.#createConnection({
      ...server,
      ...MYSQL_OPTIONS,
      ...this.#tls,
      stream: () =>
        namedForMysql(connect({ ...server, keepAlive: true, noDelay: true, signal }), server.host),
      user: username,
      password,
      authPlugins: mysqlAuthPlugins(password),
      connectTimeout: DEADLINE_MS,
    });
    connection.on("error", lost).on("end", lost);
    await setUpSession(connection, this.inherited);
    return connection;
  }

  end(connection: Connection): Promise<void> {
    return connection.end();
  }

  isConflict(error: unknown): boolean {
    return Object(error).errno === DEADLOCK;
  }

  isUsableAfter(error: unknown): boolean {
    return Object(error).errno === DUPLICATE;
  }

  /** @returns false while the file is missing, as when it is being replaced: the old CA stays */
  reloadTls(): boolean {
    try {
      this.#tls = tlsOf(this.#login);
      return true;
    } catch {
      return false;
    }
  }
}

function tlsOf({ tlsCaFile }: MysqlLogin): Pick<ConnectionOptions, "ssl"> {
  if (tlsCaFile === undefined) return {};
  return { ssl: { ca: trustAnchors(readFileSync(tlsCaFile)), verifyIdentity: true } };
}
