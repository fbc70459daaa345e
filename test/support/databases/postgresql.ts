import { execFileSync } from "node:child_process";
import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Client } from "pg";
import type { CertificateOptions } from "#lib/crypto/self-signed-certificate.ts";
import { until } from "#test/until.ts";
import { freePort } from "../server/free-port.ts";
import type { PrintingProcess } from "../server/printing-process.ts";
import { DatabaseFolder, missing } from "./database-process.ts";

const VERSIONS = "/usr/lib/postgresql";
const ROOT = { username: "postgres", password: "root-pw" };

function binaries(): string {
  try {
    const newest = readdirSync(VERSIONS)
      .sort((a, b) => Number(a) - Number(b))
      .at(-1);
    return join(VERSIONS, newest ?? "none", "bin");
  } catch {
    return "/nonexistent";
  }
}

export const postgresqlMissing = (): string | false => missing(join(binaries(), "postgres"));

type Settings = Readonly<Record<string, string>>;

export class Postgresql implements AsyncDisposable {
  readonly port: number;
  readonly #folder: DatabaseFolder;
  readonly #settings: Settings;
  #process: PrintingProcess;

  private constructor(
    folder: DatabaseFolder,
    port: number,
    { settings, process }: { settings: Settings; process: PrintingProcess },
  ) {
    this.#folder = folder;
    this.port = port;
    this.#settings = settings;
    this.#process = process;
  }

  /** @param settings as of postgresql.conf */
  static async start(settings: Settings = {}): Promise<Postgresql> {
    const folder = await DatabaseFolder.make("postgres");
    const password = join(folder.path, "password");
    writeFileSync(password, ROOT.password);
    const data = join(folder.path, "data");
    const login = ["-U", ROOT.username, `--pwfile=${password}`, "--auth=scram-sha-256"];
    folder.run(
      join(binaries(), "initdb"),
      "-D",
      data,
      ...login,
      "--no-sync",
      "-E",
      "UTF8",
      "--locale=C.UTF-8",
    );
    const port = await freePort();
    const server = new Postgresql(folder, port, {
      settings,
      process: await run(folder, port, settings),
    });
    await server.#responses();
    return server;
  }

  /** A standby that applies what `primary` does so much later. */
  static async standbyOf(primary: Postgresql, lag: string): Promise<Postgresql> {
    const folder = await DatabaseFolder.make("postgres");
    const source = `host=127.0.0.1 port=${primary.port} user=${ROOT.username} password=${ROOT.password}`;
    const data = join(folder.path, "data");
    folder.run(join(binaries(), "pg_basebackup"), "-R", "-c", "fast", "-d", source, "-D", data);
    const port = await freePort();
    const settings = { recovery_min_apply_delay: lag };
    const server = new Postgresql(folder, port, { settings, process: await run(folder, port, settings) });
    await server.#responses();
    return server;
  }

  /** It listens some time before it lets anybody in. */
  async #responses(): Promise<void> {
    await until("PostgreSQL answers", () => this.query("SELECT 1"));
  }

  get caPem(): string {
    return this.#folder.caPem;
  }

  /** Gives the server another certificate. @returns it */
  async certify(options: CertificateOptions): Promise<string> {
    const pem = await this.#folder.certify(options);
    await this.query("SELECT pg_reload_conf()");
    return pem;
  }

  get origin(): string {
    return `tcp://127.0.0.1:${this.port}`;
  }

  /** As an operator gives it to `config/:name`. */
  get config(): Record<string, string> {
    return {
      plugin_name: "postgresql-database-plugin",
      connection_url: `postgresql://{{username}}:{{password}}@127.0.0.1:${this.port}/postgres`,
      ...ROOT,
    };
  }

  /** Of the superuser. */
  urlOf(database: string): string {
    return `postgres://${ROOT.username}:${ROOT.password}@127.0.0.1:${this.port}/${database}`;
  }

  dump(database: string): Buffer {
    return execFileSync(join(binaries(), "pg_dump"), [this.urlOf(database)], { maxBuffer: 2 ** 28 });
  }

  /** Creates a database from a dump. */
  async load(database: string, dump: Uint8Array): Promise<void> {
    await this.query(`CREATE DATABASE ${database}`);
    execFileSync(join(binaries(), "psql"), ["--set=ON_ERROR_STOP=1", this.urlOf(database)], { input: dump });
  }

  /** Rows of a query, as the superuser unless `login` says otherwise. */
  async query(
    text: string,
    login: { username: string; password: string } = ROOT,
  ): Promise<Record<string, unknown>[]> {
    const { username: user, password } = login;
    const client = new Client({
      host: "127.0.0.1",
      port: this.port,
      database: "postgres",
      user,
      password,
      ssl: false,
    });
    // If the server is killed, the pending call gets the same error.
    client.on("error", () => undefined);
    await client.connect();
    try {
      return (await client.query(text)).rows ?? [];
    } finally {
      await client.end();
    }
  }

  /** Accounts, but the superuser and those that come with the server. */
  async users(): Promise<string[]> {
    const rows = await this.query(
      "SELECT rolname FROM pg_roles WHERE rolname !~ '^pg_' AND rolname <> 'postgres' ORDER BY 1",
    );
    return rows.map(({ rolname }) => String(rolname));
  }

  /** Sets who may log in and how, after the superuser over TCP without TLS. @param lines as of pg_hba.conf */
  async admit(...lines: readonly string[]): Promise<void> {
    const all = [`hostnossl all ${ROOT.username} 127.0.0.1/32 scram-sha-256`, ...lines];
    writeFileSync(join(this.#folder.path, "data", "pg_hba.conf"), `${all.join("\n")}\n`);
    const loadedAt = async () => String((await this.query("SELECT pg_conf_load_time()::text AS at"))[0]?.at);
    const before = await loadedAt();
    await this.query("SELECT pg_reload_conf()");
    await until("it has read who may log in", async () => (await loadedAt()) !== before || undefined);
  }

  /** Its sessions then meet what they would meet on a standby. */
  async setReadOnly(isReadOnly: boolean): Promise<void> {
    const wanted = isReadOnly ? "on" : "off";
    await this.query(`ALTER SYSTEM SET default_transaction_read_only = ${wanted}`);
    await this.query("SELECT pg_reload_conf()");
    await until("it has read its settings", async () => {
      const [row] = await this.query("SHOW default_transaction_read_only");
      return row?.default_transaction_read_only === wanted || undefined;
    });
  }

  get hasEnded(): boolean {
    return this.#process.hasEnded;
  }

  async kill(): Promise<void> {
    await this.#process.end("SIGQUIT");
  }

  async startAgain(): Promise<void> {
    this.#process = await run(this.#folder, this.port, this.#settings);
    await this.#responses();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.kill();
    this.#folder.remove();
  }
}

function run(folder: DatabaseFolder, port: number, more: Settings): Promise<PrintingProcess> {
  const settings = {
    listen_addresses: "127.0.0.1",
    unix_socket_directories: folder.path,
    fsync: "off",
    ssl: "on",
    ssl_cert_file: join(folder.path, "tls.pem"),
    ssl_key_file: join(folder.path, "tls.key"),
    ...more,
  };
  const options = Object.entries(settings).flatMap(([name, value]) => ["-c", `${name}=${value}`]);
  const data = join(folder.path, "data");
  return folder.start(port, join(binaries(), "postgres"), "-D", data, "-p", String(port), ...options);
}
