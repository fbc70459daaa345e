// PgBouncer in front of a `Postgresql`. It looks passwords up in the database, as dynamic accounts require.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { freePort } from "../server/free-port.ts";
import type { PrintingProcess } from "../server/printing-process.ts";
import { DatabaseFolder, missing } from "./database-process.ts";
import type { Postgresql } from "./postgresql.ts";

export const pgbouncerMissing = (): string | false => missing("pgbouncer");

export class Pgbouncer implements AsyncDisposable {
  readonly port: number;
  readonly #folder: DatabaseFolder;
  #process: PrintingProcess | undefined;

  private constructor(folder: DatabaseFolder, port: number) {
    this.#folder = folder;
    this.port = port;
  }

  /** Lookups use the server's superuser, so give Coffer another account if it rotates its password. */
  static async start(
    server: Pick<Postgresql, "port" | "config">,
    mode: "session" | "transaction",
  ): Promise<Pgbouncer> {
    const folder = await DatabaseFolder.make("postgres");
    const pooler = new Pgbouncer(folder, await freePort());
    const { username, password } = server.config;
    writeFileSync(join(folder.path, "users"), `"${username}" "${password}"\n`);
    const settings = [
      "[databases]",
      `postgres = host=127.0.0.1 port=${server.port} auth_user=${username}`,
      "[pgbouncer]",
      "listen_addr = 127.0.0.1",
      `listen_port = ${pooler.port}`,
      "unix_socket_dir =",
      "auth_type = scram-sha-256",
      `auth_file = ${join(folder.path, "users")}`,
      `pool_mode = ${mode}`,
      "server_login_retry = 1",
      "server_tls_sslmode = disable",
    ];
    writeFileSync(join(folder.path, "pgbouncer.ini"), `${settings.join("\n")}\n`);
    await pooler.startAgain();
    return pooler;
  }

  get origin(): string {
    return `tcp://127.0.0.1:${this.port}`;
  }

  /** For `config/:name`, without a username and password. */
  get config(): Record<string, string> {
    return {
      plugin_name: "postgresql-database-plugin",
      connection_url: `postgresql://{{username}}:{{password}}@127.0.0.1:${this.port}/postgres?sslmode=disable`,
    };
  }

  async kill(): Promise<void> {
    await this.#process?.end("SIGKILL");
  }

  async startAgain(): Promise<void> {
    this.#process = await this.#folder.start(
      this.port,
      "pgbouncer",
      join(this.#folder.path, "pgbouncer.ini"),
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.kill();
    this.#folder.remove();
  }
}
