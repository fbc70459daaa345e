// The MySQL side of the application test: its setup, and the checks of its accounts.
import type { JsonObject } from "#lib/client/json-text.ts";
import type { Mysql } from "#test/databases/mysql.ts";
import { type Check, Violation } from "./judge.ts";

/** Access denied, to the server, the database or the table, and a locked account. */
const REJECTED = [1045, 1044, 1142, 3118];
/** Coffer logs in as the first, which a rotation of the second alone would leave unchanged. */
const MANAGERS = ["manager@'127.0.0.1'", "manager@'%'"];
const TYPED = { username: "manager", password: "first" };

export async function prepareMysql(mysql: Mysql): Promise<void> {
  const statements = [
    "CREATE DATABASE shop",
    "CREATE TABLE shop.orders (id int)",
    "CREATE ROLE readers",
    "GRANT SELECT ON shop.* TO readers",
    "CREATE USER reports IDENTIFIED BY 'unknown' DEFAULT ROLE readers",
    `CREATE USER ${MANAGERS.map((account) => `${account} IDENTIFIED BY '${TYPED.password}'`).join()}`,
    `GRANT ALL ON *.* TO ${MANAGERS.join()} WITH GRANT OPTION`,
  ];
  for (const statement of statements) await mysql.query(statement);
}

export function mysqlRequests(mysql: Mysql, ttls: JsonObject): [path: string, body: JsonObject][] {
  const account = {
    db_name: "shop",
    creation_statements: "CREATE USER '{{name}}'@'%' IDENTIFIED BY '{{password}}' DEFAULT ROLE readers",
  };
  return [
    ["database/config/shop", { ...mysql.config, ...TYPED, allowed_roles: "*", rotation_period: 25 }],
    ["database/roles/shop", { ...account, ...ttls }],
    ["database/roles/shop-job", { ...account, default_ttl: 10 }],
    ["database/static-roles/shop-reports", { db_name: "shop", username: "reports", rotation_period: 40 }],
  ];
}

/** @param account the name and the password. @throws Violation if MySQL rejects it and `mustWork` is set */
export async function queryMysql(mysql: Mysql, account: string, mustWork: boolean): Promise<void> {
  const [username = "", password = ""] = account.split(" ");
  try {
    await mysql.query("SELECT count(*) FROM shop.orders", { username, password });
  } catch (error) {
    const { errno = 0, message } = error as Error & { errno?: number };
    throw mustWork && REJECTED.includes(errno) ? new Violation(message) : error;
  }
}

/** The account that Coffer logs in with must rotate, and not only the one at `%`. */
export function mysqlRootPasswords(mysql: Mysql): Check {
  const hash =
    "SELECT hex(authentication_string) FROM mysql.user WHERE user = 'manager' AND host = '127.0.0.1'";
  const run = async (): Promise<string> => JSON.stringify(await mysql.query(hash));
  return { name: "MySQL root password", run, minDistinct: 2, intervalMs: 3000 };
}

/** MySQL stores no expiration time, so an account's age counts from when it was first seen. */
export function mysqlAccountExpiry(mysql: Mysql, maxSeconds: { job: number; other: number }): Check {
  let seenAtMs = new Map<string, number>();
  const run = async (): Promise<string> => {
    const names = (await mysql.users()).filter((name) => name.startsWith("v-"));
    seenAtMs = new Map(names.map((name) => [name, seenAtMs.get(name) ?? performance.now()]));
    for (const [name, atMs] of seenAtMs) {
      const seconds = Math.floor((performance.now() - atMs) / 1000);
      if (seconds > (name.includes("-shop-job-") ? maxSeconds.job : maxSeconds.other))
        throw new Violation(`${name} still exists after ${seconds} s`);
    }
    return names.join();
  };
  return { name: "MySQL account expiry", run, minDistinct: 10, intervalMs: 2000 };
}
