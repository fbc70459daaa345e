import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { freePort } from "../server/free-port.ts";
import type { PrintingProcess } from "../server/printing-process.ts";
import { DatabaseFolder, missing } from "./database-process.ts";

const ROOT = { username: "admin", password: "root-pw" };

// `influxd --version` is none of its commands, but it starts.
export const influxdbMissing = (): string | false => missing("influxd");

export class Influxdb implements AsyncDisposable {
  readonly port: number;
  readonly #folder: DatabaseFolder;
  readonly #process: PrintingProcess;

  private constructor(folder: DatabaseFolder, port: number, process: PrintingProcess) {
    this.#folder = folder;
    this.port = port;
    this.#process = process;
  }

  static async start(): Promise<Influxdb> {
    const folder = await DatabaseFolder.make("root");
    const port = await freePort();
    const config = join(folder.path, "influxdb.conf");
    writeFileSync(
      config,
      `reporting-disabled = true
bind-address = "127.0.0.1:${port + 1}"
[meta]
dir = "${folder.path}/meta"
[data]
dir = "${folder.path}/data"
wal-dir = "${folder.path}/wal"
[monitor]
store-enabled = false
[http]
bind-address = "127.0.0.1:${port}"
auth-enabled = true
`,
    );
    const started = await folder.start(port, "influxd", "-config", config);
    const server = new Influxdb(folder, port, started);
    const { username, password } = ROOT;
    await server.query(`CREATE USER ${username} WITH PASSWORD '${password}' WITH ALL PRIVILEGES`);
    return server;
  }

  get caPem(): string {
    return this.#folder.caPem;
  }

  get origin(): string {
    return `http://127.0.0.1:${this.port}`;
  }

  get config(): Record<string, string | number> {
    return { plugin_name: "influxdb-database-plugin", host: "127.0.0.1", port: this.port, ...ROOT };
  }

  /** @returns the rows of the first response */
  async query(q: string, { username, password } = ROOT): Promise<unknown[][]> {
    const login = Buffer.from(`${username}:${password}`).toString("base64");
    const response = await fetch(`${this.origin}/query`, {
      method: "POST",
      headers: { authorization: `Basic ${login}` },
      body: new URLSearchParams({ q }),
    });
    const { results = [], error = results[0]?.error } = (await response.json()) as {
      error?: string;
      results?: { error?: string; series?: { values?: unknown[][] }[] }[];
    };
    if (error) throw new Error(error);
    return results[0]?.series?.[0]?.values ?? [];
  }

  async users(): Promise<string[]> {
    const names = (await this.query("SHOW USERS")).map(([name]) => String(name));
    return names.filter((name) => name !== ROOT.username).sort();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#process.end("SIGKILL");
    this.#folder.remove();
  }
}
