// A single driver connection on Coffer's socket. The driver's client would connect to all servers.
import type { Duplex } from "node:stream";

interface QueryResponse {
  readonly rows?: readonly { get(column: number): unknown }[];
}

type Done = (error?: Error | null) => void;

/** The package declares no types for this class. Its version is pinned. */
interface Connection {
  netClient: Duplex;
  bindSocketListeners(): void;
  startup(done: Done): void;
  openAsync(): Promise<void>;
  send(request: object, options: object): Promise<QueryResponse>;
}

interface Modules {
  readonly Connection: new (endpoint: string, protocol: number | null, options: object) => Connection;
  readonly QueryRequest: new (query: string, values: null, options: object) => object;
  readonly ExecutionOptions: { empty(): object };
  readonly extend: (options: object) => object;
}

export interface Login {
  readonly username: string;
  readonly password: string;
  /** As "127.0.0.1:9042". */
  readonly address: string;
  /** The protocol's number. */
  readonly consistency: number;
}

export class DriverConnection {
  readonly #connection: Connection;
  readonly #modules: Modules;
  readonly #consistency: number;

  private constructor(connection: Connection, modules: Modules, consistency: number) {
    this.#connection = connection;
    this.#modules = modules;
    this.#consistency = consistency;
  }

  /** @param event the socket event that signals it is writable */
  static async open(
    login: Login,
    openSocket: () => Duplex,
    event: "connect" | "secureConnect",
  ): Promise<DriverConnection> {
    const { auth } = (await import("cassandra-driver")).default;
    const modules = await load();
    class PlacedConnection extends modules.Connection {
      /** Retries with older protocol versions until the server accepts one. */
      open(done: Done): void {
        const socket = openSocket();
        this.netClient = socket;
        socket.once("error", done);
        socket.once(event, () => {
          this.bindSocketListeners();
          this.startup(done);
        });
      }
    }
    const options = modules.extend({
      contactPoints: [login.address],
      localDataCenter: "any",
      authProvider: new auth.PlainTextAuthProvider(login.username, login.password),
      // The pool closes idle sessions.
      pooling: { heartBeatInterval: 0 },
      // The external call's deadline closes the socket.
      socketOptions: { readTimeout: 0 },
    });
    const connection = new PlacedConnection(login.address, null, options);
    await connection.openAsync();
    return new DriverConnection(connection, modules, login.consistency);
  }

  /** @returns the first column of all rows */
  async query(text: string): Promise<unknown[]> {
    const { QueryRequest, ExecutionOptions } = this.#modules;
    const options = Object.assign(ExecutionOptions.empty(), { getConsistency: () => this.#consistency });
    const { rows = [] } = await this.#connection.send(new QueryRequest(text, null, options), options);
    return rows.map((row) => row.get(0));
  }
}

async function load(): Promise<Modules> {
  const module = async (name: string) => (await import(`cassandra-driver/lib/${name}.js`)).default;
  const [{ ExecutionOptions }, { QueryRequest }, { extend }, Connection] = await Promise.all(
    ["execution-options", "requests", "client-options", "connection"].map(module),
  );
  return { Connection, QueryRequest, ExecutionOptions, extend };
}
