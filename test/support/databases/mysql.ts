// Oracle's MySQL, from conda-forge's mysql-server.
import { homedir } from "node:os";
import { join } from "node:path";
import { missing } from "./database-process.ts";
import { type Flavor, MysqlFamily } from "./mysql-family.ts";

/** Never the one on the path, which is MariaDB on Debian. */
export const MYSQLD = join(homedir(), ".cache/coffer-tests/mysql/bin/mysqld");

export const mysqlMissing = (): string | false => missing(MYSQLD);

// Other users cannot read root's home directory. MySQL ignores --user unless root starts it.
const PROGRAM = [MYSQLD, "--no-defaults", "--user=root", "--innodb-redo-log-capacity=32M"] as const;

const FLAVOR: Flavor = {
  user: "root",
  initialize: [...PROGRAM, "--initialize-insecure", "--innodb-flush-method=nosync"],
  serve: [...PROGRAM, "--mysqlx=OFF"],
  prepare: [],
  reloadTls: "ALTER INSTANCE RELOAD TLS",
};

export class Mysql extends MysqlFamily {
  /** @param options more of its command line */
  static async start(...options: readonly string[]): Promise<Mysql> {
    return new Mysql(await Mysql.launch(FLAVOR, options)).withAdministrator();
  }
}
