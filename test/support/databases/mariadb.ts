import { missing } from "./database-process.ts";
import { type Flavor, MysqlFamily, ROOT } from "./mysql-family.ts";

export const mariadbMissing = (): string | false => missing("mariadbd");

const FLAVOR: Flavor = {
  user: "mysql",
  initialize: ["mariadb-install-db", "--no-defaults", "--auth-root-authentication-method=normal"],
  serve: ["mariadbd", "--no-defaults"],
  prepare: ["DELETE FROM mysql.global_priv WHERE user = ''", "FLUSH PRIVILEGES"],
  reloadTls: "FLUSH SSL",
};

export class Mariadb extends MysqlFamily {
  /** @param options more of its command line */
  static async start(...options: readonly string[]): Promise<Mariadb> {
    return new Mariadb(await Mariadb.launch(FLAVOR, options)).withAdministrator();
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
}
