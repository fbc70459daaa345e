// A MongoDB whose only member with data is the primary. Its arbiter knows that one, and has no accounts.
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { MongoClient } from "mongodb";
import { until } from "#test/until.ts";
import { freePort } from "../server/free-port.ts";
import type { PrintingProcess } from "../server/printing-process.ts";
import { DatabaseFolder, missing } from "./database-process.ts";

const ROOT = { username: "admin", password: "root-pw" };

/** Where the gate installs it; else the one of the path. */
const INSTALLED = join(homedir(), ".cache/coffer-tests/mongodb/bin/mongod");
const MONGOD = existsSync(INSTALLED) ? INSTALLED : "mongod";

export const mongodbMissing = (): string | false => missing(MONGOD);

type Document = Record<string, unknown>;

export class Mongodb implements AsyncDisposable {
  readonly port: number;
  readonly #folder: DatabaseFolder;
  readonly #processes: PrintingProcess[];

  private constructor(folder: DatabaseFolder, port: number, processes: PrintingProcess[]) {
    this.#folder = folder;
    this.port = port;
    this.#processes = processes;
  }

  static async start(): Promise<Mongodb> {
    const folder = await DatabaseFolder.make("root");
    const { path } = folder;
    const port = await freePort();
    writeFileSync(join(path, "members.key"), "members".repeat(8), { mode: 0o600 });
    const pair = readFileSync(join(path, "tls.pem"), "utf8") + readFileSync(join(path, "tls.key"), "utf8");
    writeFileSync(join(path, "pair.pem"), pair, { mode: 0o600 });
    const member = (at: number) => {
      mkdirSync(join(path, `data${at}`));
      return folder.start(
        port + at,
        MONGOD,
        ...["--port", String(port + at), "--bind_ip", "127.0.0.1", "--dbpath", join(path, `data${at}`)],
        ...["--replSet", "test", "--auth", "--keyFile", join(path, "members.key"), "--nounixsocket"],
        ...["--tlsMode", "allowTLS", "--tlsCertificateKeyFile", join(path, "pair.pem")],
        ...["--tlsCAFile", join(path, "tls.pem"), "--tlsAllowConnectionsWithoutCertificates"],
        ...["--wiredTigerCacheSizeGB", "0.25"],
        ...["diagnosticDataCollectionEnabled=false", "scramSHA256IterationCount=5000"].flatMap(
          (parameter) => ["--setParameter", parameter],
        ),
      );
    };
    const server = new Mongodb(folder, port, await Promise.all([member(0), member(1)]));
    // Until an account exists, any local client may create it.
    const first = { _id: 0, host: `127.0.0.1:${port}` };
    await server.#run({ replSetInitiate: { _id: "test", members: [first] } }, "admin", undefined);
    const { username, password } = ROOT;
    const root = { createUser: username, pwd: password, roles: ["root"] };
    await until("MongoDB has a primary", () =>
      server.#run(root, "admin", undefined).catch((error: Error & { code?: number }) => {
        if (error.code !== 10_107) throw error;
        return undefined;
      }),
    );
    await server.run({ setDefaultRWConcern: 1, defaultWriteConcern: { w: 1 } });
    const members = [first, { _id: 1, host: `127.0.0.1:${port + 1}`, arbiterOnly: true }];
    await server.run({ replSetReconfig: { _id: "test", version: 2, members } });
    return server;
  }

  get caPem(): string {
    return this.#folder.caPem;
  }

  /** The server's own certificate and key, which it also accepts from a client. */
  get pairPem(): string {
    return readFileSync(join(this.#folder.path, "pair.pem"), "utf8");
  }

  get origins(): string[] {
    return [0, 1].map((at) => `tcp://127.0.0.1:${this.port + at}`);
  }

  get config(): Record<string, string> {
    return {
      plugin_name: "mongodb-database-plugin",
      connection_url: `mongodb://{{username}}:{{password}}@127.0.0.1:${this.port}/admin`,
      ...ROOT,
    };
  }

  run(
    command: Document,
    database = "admin",
    login: { username: string; password: string } = ROOT,
  ): Promise<Document> {
    return this.#run(command, database, login);
  }

  async users(): Promise<string[]> {
    const { users } = await this.run({ usersInfo: { forAllDBs: true } });
    const names = (users as { user: string }[]).map(({ user }) => user);
    return names.filter((name) => name !== ROOT.username).sort();
  }

  async #run(
    command: Document,
    database: string,
    login: { username: string; password: string } | undefined,
  ): Promise<Document> {
    const client = new MongoClient(`mongodb://127.0.0.1:${this.port}/?directConnection=true`, {
      ...(login && { auth: login, authSource: login === ROOT ? "admin" : database }),
    });
    try {
      return await client.db(database).command(command);
    } finally {
      await client.close();
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#processes.map((each) => each.end("SIGKILL")));
    this.#folder.remove();
  }
}
