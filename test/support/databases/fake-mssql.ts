// An SQL Server of logins and users, which reads the few statements about them. No real one can run beside the tests.
import { createServer, type Server, type Socket } from "node:net";
import type { Duplex } from "node:stream";
import { makeSelfSignedCertificate } from "#lib/crypto/self-signed-certificate.ts";
import { freePort } from "../server/free-port.ts";
import * as tds from "./tds.ts";

const ROOT = { username: "sa", password: "root-pw" };
const NAME = String.raw`\[((?:[^\]]|\]\])+)\]`;
const TEXT = "N?'((?:[^']|'')*)'";

interface Client {
  readonly id: number;
  readonly name: string;
  readonly socket: Socket;
  database: string;
}

interface State {
  readonly logins: Map<string, { password: string; isDisabled: boolean }>;
  /** `database/name` of the user, and its login; "": it has a password of its own. */
  readonly users: Map<string, { login: string; password: string }>;
}

class Rejected extends Error {
  readonly number: number;
  constructor(number: number, message: string) {
    super(message);
    this.number = number;
  }
}

type Run = (server: FakeMssql, client: Client, ...parts: string[]) => string[][] | undefined;

const STATEMENTS: readonly [string, Run][] = [
  [
    `USE ${NAME}; DROP USER IF EXISTS ${NAME}`,
    ({ state }, _, database, name) => void state.users.delete(`${database}/${name}`),
  ],
  [`USE ${NAME}`, (_, client, database = "") => void Object.assign(client, { database })],
  [
    `CREATE LOGIN ${NAME} WITH PASSWORD = ${TEXT}`,
    ({ state }, _, name = "", password = "") => {
      if (state.logins.has(name))
        throw new Rejected(15_025, `The server principal '${name}' already exists.`);
      state.logins.set(name, { password, isDisabled: false });
    },
  ],
  [
    `CREATE USER ${NAME} FOR LOGIN ${NAME}`,
    ({ state }, { database }, name, login = "") => {
      if (!state.logins.has(login))
        throw new Rejected(15_007, `'${login}' is not a valid login or you do not have permission.`);
      state.users.set(`${database}/${name}`, { login, password: "" });
    },
  ],
  [
    `CREATE USER ${NAME} WITH PASSWORD = ${TEXT}`,
    ({ state }, { database }, name, password = "") =>
      void state.users.set(`${database}/${name}`, { login: "", password }),
  ],
  [
    `ALTER LOGIN ${NAME} DISABLE`,
    ({ state }, _, name = "") => void Object.assign(state.logins.get(name) ?? {}, { isDisabled: true }),
  ],
  [
    `ALTER LOGIN ${NAME} WITH PASSWORD = ${TEXT}`,
    ({ state }, _, name = "", password) => {
      const login = state.logins.get(name);
      if (!login)
        throw new Rejected(
          15_151,
          `Cannot alter the login '${name}', because it does not exist or you do not have permission.`,
        );
      login.password = password ?? "";
    },
  ],
  [
    `ALTER USER ${NAME} WITH PASSWORD = ${TEXT}`,
    ({ state }, { database }, name, password) =>
      void Object.assign(state.users.get(`${database}/${name}`) ?? {}, { password }),
  ],
  [
    `DROP USER IF EXISTS ${NAME}`,
    ({ state }, { database }, name) => void state.users.delete(`${database}/${name}`),
  ],
  [
    `DROP LOGIN ${NAME}`,
    (server, _, name = "") => {
      const { state, clients } = server;
      if (!state.logins.has(name))
        throw new Rejected(
          15_151,
          `Cannot drop the login '${name}', because it does not exist or you do not have permission.`,
        );
      if ([...clients].some((client) => client.name === name))
        throw new Rejected(15_434, `Could not drop login '${name}' as the user is currently logged in.`);
      state.logins.delete(name);
    },
  ],
  [
    `SELECT name FROM master\\.sys\\.server_principals WHERE name = ${TEXT}`,
    ({ state }, _, name = "") => (state.logins.has(name) ? [[name]] : []),
  ],
  [
    "SELECT name FROM master\\.sys\\.server_principals",
    ({ state }) => [...state.logins.keys()].map((name) => [name]),
  ],
  [
    `SELECT name FROM sys\\.database_principals WHERE name = ${TEXT}`,
    ({ state }, { database }, name = "") => (state.users.has(`${database}/${name}`) ? [[name]] : []),
  ],
  [
    `SELECT session_id FROM sys\\.dm_exec_sessions WHERE login_name = ${TEXT}`,
    ({ clients }, _, name) =>
      [...clients].filter((client) => client.name === name).map(({ id }) => [String(id)]),
  ],
  [
    `EXEC master\\.dbo\\.sp_msloginmappings ${TEXT}`,
    ({ state }, _, login = "") =>
      [...state.users]
        .filter(([, user]) => user.login === login)
        .map(([path]) => [login, ...divided(path), ""]),
  ],
  [
    "KILL (\\d+)",
    ({ clients }, _, id) => {
      for (const client of clients) {
        if (client.id !== Number(id)) continue;
        clients.delete(client);
        client.socket.destroy();
      }
    },
  ],
  ["SELECT SUSER_NAME\\(\\)", (_, { name }) => [[name]]],
  ["(?:GRANT|set|select) [^]*", () => {}],
];

function divided(path: string): string[] {
  const at = path.indexOf("/");
  return [path.slice(0, at), path.slice(at + 1)];
}

export class FakeMssql implements AsyncDisposable {
  readonly port: number;
  readonly caPem: string;
  readonly clients = new Set<Client>();
  readonly statements: string[] = [];
  state: State = {
    logins: new Map([[ROOT.username, { password: ROOT.password, isDisabled: false }]]),
    users: new Map(),
  };
  readonly #server: Server;
  readonly #pair: { cert: string; key: string };
  #lastId = 50;

  private constructor(
    port: number,
    { certificatePem: cert, keyPem: key }: { certificatePem: string; keyPem: string },
  ) {
    this.port = port;
    this.caPem = cert;
    this.#pair = { cert, key };
    this.#server = createServer((socket) => {
      socket.on("error", () => {});
      void this.#greet(socket).catch(() => socket.destroy());
    });
  }

  static async start(): Promise<FakeMssql> {
    const pair = await makeSelfSignedCertificate({ names: ["localhost"], addresses: ["127.0.0.1"] });
    const server = new FakeMssql(await freePort(), pair);
    await new Promise<void>((resolve) => server.#server.listen(server.port, "127.0.0.1", resolve));
    return server;
  }

  get config(): Record<string, string> {
    const connection_url = `sqlserver://{{username}}:{{password}}@127.0.0.1:${this.port}`;
    return { plugin_name: "mssql-database-plugin", connection_url, ...ROOT };
  }

  async users(): Promise<string[]> {
    return [...this.state.logins.keys()].filter((name) => name !== ROOT.username).sort();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const { socket } of this.clients) socket.destroy();
    await new Promise((resolve) => this.#server.close(resolve));
  }

  async #greet(socket: Socket): Promise<void> {
    const first = await new Promise<Buffer>((resolve) => socket.once("data", resolve));
    if (first.readUInt8(0) !== tds.PRELOGIN) throw new Error("expected a PRELOGIN");
    const stream = tds.secured(socket, this.#pair);
    stream.on("error", () => socket.destroy());
    socket.write(tds.preloginResponse(true));
    await this.#serve(socket, stream);
  }

  async #serve(socket: Socket, stream: Duplex): Promise<void> {
    let client: Client | undefined;
    let before: State | undefined;
    socket.once("close", () => {
      if (client) this.clients.delete(client);
      if (before) this.state = before;
    });
    for await (const { type, payload } of tds.messagesOf(stream)) {
      if (type === tds.LOGIN) {
        client = this.#logIn(socket, payload);
        if (client) tds.respond(stream, tds.loginAccepted(client.database));
        else
          tds.respond(
            stream,
            tds.rejection(18_456, `Login failed for user '${tds.readLogin(payload).username}'.`),
          );
      } else if (type === tds.TRANSACTION) {
        const kind = tds.afterHeaders(payload).readUInt16LE(0);
        const isBegin = kind === tds.BEGIN;
        if (kind === tds.ROLLBACK && before) this.state = before;
        before = isBegin ? structuredClone(this.state) : undefined;
        tds.respond(stream, tds.transactionChanged(isBegin));
      } else if (type === tds.BATCH && client) {
        tds.respond(stream, this.#run(client, tds.afterHeaders(payload).toString("utf16le")));
      }
    }
  }

  #logIn(socket: Socket, payload: Buffer): Client | undefined {
    const { username: name, password, database } = tds.readLogin(payload);
    const login = this.state.logins.get(name);
    const user = this.state.users.get(`${database}/${name}`);
    const isKnown = login
      ? !login.isDisabled && login.password === password
      : user?.password === password && password !== "";
    if (!isKnown) return undefined;
    const client = { id: ++this.#lastId, name, socket, database: database || "master" };
    this.clients.add(client);
    return client;
  }

  #run(client: Client, text: string): Buffer {
    this.statements.push(text);
    for (const [pattern, run] of STATEMENTS) {
      const found = new RegExp(`^${pattern}$`).exec(text.trim());
      if (!found) continue;
      const parts = found.slice(1).map((part) => part.replaceAll("]]", "]").replaceAll("''", "'"));
      try {
        const rows = run(this, client, ...parts);
        return rows ? tds.table(rows[0]?.map((_, at) => `c${at}`) ?? ["c0"], rows) : Buffer.alloc(0);
      } catch (error) {
        if (error instanceof Rejected) return tds.rejection(error.number, error.message);
        throw error;
      }
    }
    return tds.rejection(102, "Incorrect syntax near the beginning.");
  }
}
