import { join } from "node:path";
import { createConnection, type RowDataPacket } from "mysql2/promise";
import type { CertificateOptions, NewCertificate } from "#lib/crypto/self-signed-certificate.ts";
import { until } from "#test/until.ts";
import { freePort } from "../server/free-port.ts";
import type { PrintingProcess } from "../server/printing-process.ts";
import { DatabaseFolder, missing } from "./database-process.ts";

const ROOT = { username: "admin", password: "root-pw" };

export const mariadbMissing = (): string | false => missing("mariadbd");

export class Mariadb implements AsyncDisposable {
  readonly port: number;
  readonly #folder: DatabaseFolder;
  readonly #run: () => Promise<PrintingProcess>;
  #process: PrintingProcess;

  private constructor(
    folder: DatabaseFolder,
    port: number,
    { run, process }: { readonly run: () => Promise<PrintingProcess>; readonly process: PrintingProcess },
  ) {
    this.#folder = folder;
    this.port = port;
    this.#run = run;
    this.#process = process;
  }

  /** @param options more of its command line */
  static async start(...options: readonly string[]): Promise<Mariadb> {
    const folder = await DatabaseFolder.make("mysql");
    const data = join(folder.path, "data");
    folder.run(
      "mariadb-install-db",
      "--no-defaults",
      `--datadir=${data}`,
      "--auth-root-authentication-method=normal",
    );
    const port = await freePort();
    const run = () =>
      folder.start(
        port,
        "mariadbd",
        "--no-defaults",
        `--datadir=${data}`,
        `--socket=${join(folder.path, "socket")}`,
        `--port=${port}`,
        "--bind-address=127.0.0.1",
        "--skip-name-resolve",
        "--innodb-flush-log-at-trx-commit=0",
        `--ssl-cert=${join(folder.path, "tls.pem")}`,
        `--ssl-key=${join(folder.path, "tls.key")}`,
        ...options,
      );
    const server = new Mariadb(folder, port, { run, process: await run() });
    const first = { username: "root", password: "", socketPath: join(folder.path, "socket") };
    // Its port is open a little before its socket is.
    await until("MariaDB answers", () => server.query("SELECT 1", first));
    await server.query("DELETE FROM mysql.global_priv WHERE user = ''", first);
    await server.query("FLUSH PRIVILEGES", first);
    await server.query(
      `GRANT ALL ON *.* TO '${ROOT.username}'@'%' IDENTIFIED BY '${ROOT.password}' WITH GRANT OPTION`,
      first,
    );
    return server;
  }

  /** Makes it a replica that applies what `primary` does so much later. Its administrator may change no accounts there. */
  async follow(primary: Mariadb, lagSeconds: number): Promise<void> {
    const { username, password } = ROOT;
    const [state] = await primary.query("SHOW MASTER STATUS");
    await this.query(
      `CHANGE MASTER TO MASTER_HOST = '127.0.0.1', MASTER_PORT = ${primary.port}, MASTER_USER = '${username}',
        MASTER_PASSWORD = '${password}', MASTER_LOG_FILE = '${state?.File}', MASTER_LOG_POS = ${state?.Position},
        MASTER_DELAY = ${lagSeconds}`,
    );
    await this.query("START SLAVE");
    await this.query("SET GLOBAL read_only = ON");
    await this.query(`REVOKE READ_ONLY ADMIN ON *.* FROM '${username}'@'%'`);
  }

  get caPem(): string {
    return this.#folder.caPem;
  }

  /** Gives the server another certificate. @returns it */
  async certify(options: CertificateOptions | Omit<NewCertificate, "der">): Promise<string> {
    const pem = await this.#folder.certify(options);
    await this.query("FLUSH SSL");
    return pem;
  }

  get origin(): string {
    return `tcp://127.0.0.1:${this.port}`;
  }

  get config(): Record<string, string> {
    return {
      plugin_name: "mysql-database-plugin",
      connection_url: `{{username}}:{{password}}@tcp(127.0.0.1:${this.port})/`,
      ...ROOT,
    };
  }

  async query(
    text: string,
    login: { username: string; password: string; socketPath?: string } = ROOT,
  ): Promise<RowDataPacket[]> {
    const { username: user, password, socketPath } = login;
    const place = socketPath ? { socketPath } : { host: "127.0.0.1", port: this.port };
    const connection = await createConnection({ user, password, ...place, disableEval: true });
    try {
      return (await connection.query<RowDataPacket[]>(text))[0];
    } finally {
      connection.destroy();
    }
  }

  /** Accounts, but those of this class and of the server. */
  async users(): Promise<string[]> {
    const rows = await this.query(
      `SELECT user FROM mysql.user WHERE user NOT IN ('PUBLIC', 'root', 'mariadb.sys', 'mysql', '${ROOT.username}') ORDER BY 1`,
    );
    return rows.map((row) => String(row.user ?? row.User));
  }

  get hasEnded(): boolean {
    return this.#process.hasEnded;
  }

  async kill(): Promise<void> {
    await this.#process.end("SIGKILL");
  }

  async startAgain(): Promise<void> {
    this.#process = await this.#run();
    await until("MariaDB answers", () => this.query("SELECT 1"));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.kill();
    this.#folder.remove();
  }
}
