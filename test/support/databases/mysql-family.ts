// What Oracle's MySQL and MariaDB have in common as servers of a test.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { createConnection, type RowDataPacket } from "mysql2/promise";
import type { CertificateOptions, NewCertificate } from "#lib/crypto/self-signed-certificate.ts";
import { until } from "#test/until.ts";
import { freePort } from "../server/free-port.ts";
import type { PrintingProcess } from "../server/printing-process.ts";
import { DatabaseFolder } from "./database-process.ts";

export const ROOT = { username: "admin", password: "root-pw" };

export interface Flavor {
  /** The system user that runs the server. */
  readonly user: string;
  /** The program that creates a data directory, and its first options. */
  readonly initialize: readonly [string, ...string[]];
  readonly serve: readonly [string, ...string[]];
  /** Statements that run once, as root. */
  readonly prepare: readonly string[];
  readonly reloadTls: string;
}

interface Launched {
  readonly flavor: Flavor;
  readonly folder: DatabaseFolder;
  readonly port: number;
  readonly run: () => Promise<PrintingProcess>;
  readonly process: PrintingProcess;
}

export abstract class MysqlFamily implements AsyncDisposable {
  readonly port: number;
  readonly #flavor: Flavor;
  readonly #folder: DatabaseFolder;
  readonly #run: () => Promise<PrintingProcess>;
  #process: PrintingProcess;

  protected constructor({ flavor, folder, port, run, process }: Launched) {
    this.#flavor = flavor;
    this.#folder = folder;
    this.port = port;
    this.#run = run;
    this.#process = process;
  }

  protected static async launch(flavor: Flavor, options: readonly string[]): Promise<Launched> {
    const folder = await DatabaseFolder.make(flavor.user);
    const data = `--datadir=${join(folder.path, "data")}`;
    folder.run(...flavor.initialize, data);
    const port = await freePort();
    const run = () =>
      folder.start(
        port,
        ...flavor.serve,
        data,
        `--socket=${join(folder.path, "socket")}`,
        `--port=${port}`,
        "--bind-address=127.0.0.1",
        "--skip-name-resolve",
        // Commits survive the end of the process without a wait for the disk.
        "--innodb-flush-log-at-trx-commit=2",
        "--sync-binlog=0",
        `--ssl-cert=${join(folder.path, "tls.pem")}`,
        `--ssl-key=${join(folder.path, "tls.key")}`,
        ...options,
      );
    return { flavor, folder, port, run, process: await run() };
  }

  protected async withAdministrator(): Promise<this> {
    const first = { username: "root", password: "", socketPath: join(this.#folder.path, "socket") };
    const account = `'${ROOT.username}'@'%'`;
    // Its port is open a little before its socket is.
    await until("the server answers", () => this.query("SELECT 1", first));
    for (const statement of this.#flavor.prepare) await this.query(statement, first);
    await this.query(`CREATE USER ${account} IDENTIFIED BY '${ROOT.password}'`, first);
    await this.query(`GRANT ALL ON *.* TO ${account} WITH GRANT OPTION`, first);
    return this;
  }

  get caPem(): string {
    return this.#folder.caPem;
  }

  /** Gives the server another certificate. @returns it */
  async certify(options: CertificateOptions | Omit<NewCertificate, "der">): Promise<string> {
    const pem = await this.#folder.certify(options);
    await this.query(this.#flavor.reloadTls);
    return pem;
  }

  /** MySQL verifies its own certificate when it loads it, and sends these with it. Call before `certify`. */
  async setIssuers(pem: string): Promise<void> {
    const file = join(this.#folder.path, "issuers.pem");
    writeFileSync(file, pem);
    await this.query(`SET GLOBAL ssl_ca = '${file}'`);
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
    const options = { user, password, ...place, disableEval: true, allowPublicKeyRetrieval: true };
    const connection = await createConnection(options);
    try {
      return (await connection.query<RowDataPacket[]>(text))[0];
    } finally {
      connection.destroy();
    }
  }

  /** Accounts, but those of this class and of the server. */
  async users(): Promise<string[]> {
    const rows = await this.query(
      `SELECT user FROM mysql.user WHERE user NOT IN ('PUBLIC', 'root', 'mariadb.sys', 'mysql', '${ROOT.username}')
        AND user NOT LIKE 'mysql.%' ORDER BY 1`,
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
    await until("the server answers", () => this.query("SELECT 1"));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.kill();
    this.#folder.remove();
  }
}
