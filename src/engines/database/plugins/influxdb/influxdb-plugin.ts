// InfluxDB 1.x, whose users are managed with InfluxQL (docs.influxdata.com/influxdb/v1/administration).
import { throwInvalid } from "#lib/base/vault-error.ts";
import { randomBase62 } from "#lib/crypto/random-text.ts";
import type { ApiServer } from "#sdk/framework/server-api.ts";
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { INFLUXQL } from "../../statements/sql-syntaxes.ts";
import { readPemBundle } from "../pem-bundle.ts";
import {
  type DatabasePlugin,
  type Line,
  type NewAccount,
  textIn,
  unknownOutcome,
  withoutSecrets,
} from "../plugin.ts";
import { oneByOne, StatementSession } from "../statement-session.ts";
import { basicLogin, callServer } from "../web-server.ts";

interface InfluxdbSettings {
  readonly server: ApiServer;
  readonly username: string;
}

const DEFAULT_PORT = 8086;

export const influxdbPlugin: DatabasePlugin<InfluxdbSettings> = {
  names: ["influxdb-database-plugin"],
  credentialTypes: ["password"],
  needsStatements: false,
  supportsExpiration: false,
  defaultName:
    '{{ printf "v_%s_%s_%s_%s" (.DisplayName | truncate 15) (.RoleName | truncate 15) (random 20) (unix_time) | truncate 100 | replace "-" "_" | lowercase }}',
  settingsOf(details) {
    const [host, username] = [textIn(details, "host"), textIn(details, "username")];
    const port = Number(details.port ?? DEFAULT_PORT) || DEFAULT_PORT;
    if (host === "") throwInvalid("host cannot be empty");
    if (username === "") throwInvalid("username cannot be empty");
    const bundle = readPemBundle(details);
    const url = `${details.tls === true || bundle ? "https" : "http"}://${host}:${port}`;
    if (!URL.canParse(url)) throwInvalid("host, port: expected the name of a server and its port");
    const trust = { isUnverified: details.insecure_tls === true, ...bundle };
    return { server: { product: "InfluxDB", url, ...trust }, username };
  },
  serversOf: ({ server }) => [server.url],
  async connect({ server, username }, password, line) {
    const login = { ...server, headers: basicLogin(username, password) };
    const session = new InfluxdbSession(login, line);
    await session.logIn(username);
    return session;
  },
};

const USUAL = {
  syntax: INFLUXQL,
  create: [`CREATE USER "{{username}}" WITH PASSWORD '{{password}}'`],
  drop: ['DROP USER "{{username}}"'],
  setPassword: [`SET PASSWORD FOR "{{username}}" = '{{password}}'`],
} as const;
const ABSENT = /user not found/;
/** InfluxDB has no error codes, and reports timeouts in the same field. */
const REJECTED = /not found|already exists|required|authoriz|parsing|invalid/;

interface Result {
  readonly error?: string;
  readonly series?: readonly { readonly values?: readonly (readonly unknown[])[] }[];
}

class InfluxdbSession extends StatementSession {
  readonly #server: ApiServer;
  readonly #line: Line;

  constructor(server: ApiServer, line: Line) {
    super(USUAL);
    this.#server = server;
    this.#line = line;
  }

  /** Only administrators see users. */
  async logIn(username: string): Promise<void> {
    const isAdministrator = (await this.#users()).some(([name, isOne]) => name === username && isOne);
    if (!isAdministrator)
      throw new RejectedCallError("refused", "username: the user is not an administrator of InfluxDB");
  }

  override async create(account: NewAccount): Promise<void> {
    if (await this.exists(account.username))
      throw new RejectedCallError("taken", `the user ${JSON.stringify(account.username)} already exists`);
    await super.create(account);
  }

  async exists(username: string): Promise<boolean> {
    return (await this.names()).includes(username);
  }

  async names(): Promise<readonly string[]> {
    return (await this.#users()).map(([name]) => String(name));
  }

  /** InfluxDB cannot disable a user, so it gets a password that nobody knows. */
  override async lock(username: string): Promise<boolean> {
    await this.setCredential({ username, credential: { password: randomBase62(32) }, statements: [] });
    return true;
  }

  override async drop(username: string, statements: readonly string[]): Promise<"absent" | undefined> {
    try {
      await super.drop(username, statements);
      return undefined;
    } catch (error) {
      if (!(error instanceof RejectedCallError && ABSENT.test(error.message))) throw error;
      return "absent";
    }
  }

  protected execute(field: string, statements: readonly string[], secret: string): Promise<void> {
    return oneByOne(statements, (query) => this.#query(field, query, secret));
  }

  async #users(): Promise<readonly (readonly unknown[])[]> {
    const { series = [] } = await this.#query("username", "SHOW USERS", "");
    return series.flatMap(({ values = [] }) => values);
  }

  async #query(field: string, query: string, secret: string): Promise<Result> {
    const call = { method: "POST", path: "/query", form: { q: query }, field, secret } as const;
    const { results = [] } = (await callServer(this.#server, call, this.#line)) as { results?: Result[] };
    const error = results.find((result) => result.error !== undefined)?.error;
    if (error === undefined) return results[0] ?? {};
    const report = `${field}: the database reports: ${withoutSecrets(error, [secret])}`;
    throw REJECTED.test(error) ? new RejectedCallError("refused", report) : unknownOutcome(report);
  }
}
