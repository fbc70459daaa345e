// A promise wrapper for a `tedious` connection.
import { once } from "node:events";
import type { Duplex } from "node:stream";
import type { Connection } from "tedious";
import { trustOnly } from "#lib/base/trust-anchors.ts";
import type { SocketPlace } from "#sdk/logical/egress.ts";
import type { ServerAddress } from "./server-address.ts";

export interface Login {
  readonly address: ServerAddress;
  readonly password: string;
  readonly caPem: string;
  readonly timeoutMs: number;
}

type Done = (error?: Error | null) => void;

export class DriverConnection {
  readonly #connection: Connection;
  readonly #driver: typeof import("tedious");

  private constructor(connection: Connection, driver: typeof import("tedious")) {
    this.#connection = connection;
    this.#driver = driver;
  }

  static async open(login: Login, open: (place: SocketPlace) => Duplex): Promise<DriverConnection> {
    const driver = await import("tedious");
    const { host, port, database, username, encryption, isUnverified, certifiedName } = login.address;
    const timeout = Math.max(1, Math.floor(login.timeoutMs));
    const connection = new driver.Connection({
      server: host,
      authentication: { type: "default", options: { userName: username, password: login.password } },
      options: {
        port,
        ...(database !== "" && { database }),
        appName: "coffer",
        encrypt: encryption === "strict" ? "strict" : encryption === "on",
        trustServerCertificate: isUnverified,
        ...(certifiedName !== "" && { serverName: certifiedName }),
        ...(login.caPem !== "" && { cryptoCredentialsDetails: trustOnly(login.caPem) }),
        connectTimeout: timeout,
        // The external call's deadline closes the socket.
        requestTimeout: 0,
        // Cloud servers may redirect clients to other servers. Then this is called again.
        connector: async (...[place]: unknown[]) => {
          const socket = open(place as SocketPlace);
          await once(socket, "connect");
          return socket as never;
        },
      },
    });
    // The socket detects the loss of an idle connection.
    connection.on("error", () => {});
    await settled((done) => connection.connect(done));
    return new DriverConnection(connection, driver);
  }

  /** @returns the values of all rows */
  async query(text: string): Promise<unknown[][]> {
    const rows: unknown[][] = [];
    await settled((done) => {
      const request = new this.#driver.Request(text, done);
      request.on("row", (columns: { value: unknown }[]) => rows.push(columns.map(({ value }) => value)));
      this.#connection.execSqlBatch(request);
    });
    return rows;
  }

  begin(): Promise<void> {
    return settled((done) => this.#connection.beginTransaction(done));
  }

  commit(): Promise<void> {
    return settled((done) => this.#connection.commitTransaction(done));
  }

  rollback(): Promise<void> {
    return settled((done) => this.#connection.rollbackTransaction(done));
  }

  /** Returns to the initial database. */
  reset(): Promise<void> {
    return settled((done) => this.#connection.reset(done));
  }
}

function settled(start: (done: Done) => void): Promise<void> {
  return new Promise((resolve, reject) => {
    start((error) => (error ? reject(error) : resolve()));
  });
}
