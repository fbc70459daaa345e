// Sends the store's statements to one of the servers in `connection_url`: the next one after a failure.
import { Socket } from "node:net";
import type { Client, QueryResult } from "pg";
import { FileFingerprints } from "#lib/client/file-fingerprints.ts";
import { DEADLINE_MS } from "../deadline.ts";
import { SqlConnections } from "../sql-connections.ts";
import type { ConnectionChecks } from "./restrictions.ts";
import type { ServerLogin } from "./server-login.ts";

export interface PostgresqlServersOptions {
  /** Reads the certificate files each time. */
  readonly readLogin: () => ServerLogin;
  readonly checks: ConnectionChecks;
  /** An index into the login's `tls`. */
  readonly tlsChoice: number;
  readonly maxConnections: number;
}

/** Shorter than the deadline, so that a start soon reaches the next server. */
const CONNECT_MS = 3000;
/** The server is a standby. */
const READ_ONLY = "25006";
/** Under a default isolation level above READ COMMITTED, concurrent conditional writes fail with these. */
const CONFLICTS = ["40001", "40P01"];
/** The server's `statement_timeout` or `lock_timeout` has rolled the statement back. */
const CUT_SHORT = ["57014", "55P03"];

export class PostgresqlServers {
  readonly #options: PostgresqlServersOptions;
  readonly #connections: SqlConnections<Client>;
  readonly #tlsFiles: FileFingerprints;
  readonly #crlFile: FileFingerprints;
  /** Replaced as a whole, so that concurrent failures move on only once. */
  #target: { readonly login: ServerLogin; readonly place: number };

  constructor(options: PostgresqlServersOptions) {
    const login = options.readLogin();
    this.#options = options;
    this.#target = { login, place: 0 };
    this.#tlsFiles = new FileFingerprints(login.tlsFiles);
    this.#crlFile = new FileFingerprints(login.crlFile === undefined ? [] : [login.crlFile]);
    this.#connections = new SqlConnections<Client>(
      {
        connect: (signal, lost) => this.#connect(signal, lost),
        end: (client) => client.end(),
        isConflict: (error) => CONFLICTS.includes(Object(error).code),
      },
      options.maxConnections,
    );
  }

  get count(): number {
    return this.#target.login.places.length;
  }

  async query(text: string, values: unknown[]): Promise<QueryResult> {
    // An outdated CRL causes no error that would prompt a reload.
    if (this.#crlFile.haveChanged()) this.#reconnect(this.#target.place);
    const target = this.#target;
    try {
      return await this.#connections.run((client) => queryUntilDeadline(client, text, values));
    } catch (error) {
      if (this.#target === target) this.#moveOn(error);
      throw error;
    }
  }

  close(): Promise<void> {
    return this.#connections.close();
  }

  async #connect(signal: AbortSignal, lost: () => void): Promise<Client> {
    const { places, user, password, database, tls } = this.#target.login;
    const { checks, tlsChoice } = this.#options;
    const client = new checks.Client({
      ...places[this.#target.place],
      user,
      password,
      database,
      ssl: tls[tlsChoice] ?? false,
      enableChannelBinding: checks.enableChannelBinding,
      stream: () => new Socket({ signal }),
      application_name: "coffer",
      connectionTimeoutMillis: CONNECT_MS,
      keepAlive: true,
    });
    client.on("error", lost);
    await client.connect();
    await checks.onConnect(client);
    return client;
  }

  /** Switches to the next server, since only one is the primary. Reads changed certificates again. */
  #moveOn(error: unknown): void {
    const code = (error as { readonly code?: string }).code ?? "";
    const isResponse = /^[0-9A-Z]{5}$/.test(code) && !code.startsWith("57P") && !code.startsWith("08");
    const isElsewhere = this.count > 1 && (!isResponse || code === READ_ONLY);
    if (!this.#tlsFiles.haveChanged() && !isElsewhere) return;
    this.#reconnect((this.#target.place + (isElsewhere ? 1 : 0)) % this.count);
  }

  #reconnect(place: number): void {
    try {
      this.#target = { login: this.#options.readLogin(), place };
    } catch {
      // A file is missing while it is replaced: the former certificates stay until it has changed once more.
      return;
    }
    this.#connections.renew();
  }
}

/** Overrides shorter timeouts for one transaction, because a pooler would pass a session's to others. */
async function queryUntilDeadline(client: Client, text: string, values: unknown[]): Promise<QueryResult> {
  try {
    return await client.query(text, values);
  } catch (error) {
    if (!CUT_SHORT.includes(Object(error).code)) throw error;
  }
  await client.query(
    `BEGIN ISOLATION LEVEL READ COMMITTED; SET LOCAL statement_timeout = ${DEADLINE_MS}; SET LOCAL lock_timeout = 0`,
  );
  const result = await client.query(text, values).catch(async (error) => {
    await client.query("ROLLBACK");
    throw error;
  });
  await client.query("COMMIT");
  return result;
}
