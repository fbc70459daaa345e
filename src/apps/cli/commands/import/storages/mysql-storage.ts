// `storage "mysql"`: https://developer.hashicorp.com/vault/docs/configuration/storage/mysql
import { connect } from "node:net";
import type { Connection, QueryOptions, RowDataPacket } from "mysql2/promise";
import { utf8Text } from "#lib/base/bytes.ts";
import { trustAnchors } from "#lib/base/trust-anchors.ts";
import { mysqlAuthPlugins } from "#lib/crypto/mysql-auth-plugins.ts";
import { MYSQL_OPTIONS, namedForMysql } from "#lib/sql/mysql-driver.ts";
import type { VaultEntry } from "#vault-import/reader/snapshot-entries.ts";
import { fileIn, PAGE_ENTRIES, type StorageAccess } from "./storage-settings.ts";

interface Row extends RowDataPacket {
  readonly vault_key: Uint8Array;
  readonly vault_value: Uint8Array;
}

/** A table lock would otherwise block a query indefinitely. */
const QUERY_TIMEOUT_MS = 45_000;

/** Reads a consistent snapshot. */
export async function* mysqlEntries(access: StorageAccess): AsyncGenerator<VaultEntry> {
  const { settings } = access;
  const table = [settings.get("database") ?? "vault", settings.get("table") ?? "vault"].map(quoted).join(".");
  const connection = await open(access);
  const timed = (sql: string): QueryOptions => ({ sql, timeout: QUERY_TIMEOUT_MS });
  try {
    await connection.query(timed("SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ"));
    await connection.query(timed("START TRANSACTION WITH CONSISTENT SNAPSHOT, READ ONLY"));
    const text = `SELECT vault_key, vault_value FROM ${table} WHERE vault_key > ? ORDER BY vault_key LIMIT ${PAGE_ENTRIES}`;
    let last: Uint8Array | undefined = Buffer.alloc(0);
    while (last) {
      const [rows]: [Row[], unknown] = await connection.query<Row[]>(timed(text), [last]);
      for (const row of rows) yield { key: utf8Text(row.vault_key), value: row.vault_value };
      last = rows.at(-1)?.vault_key;
    }
  } finally {
    connection.destroy();
  }
}

async function open({ settings, environment }: StorageAccess): Promise<Connection> {
  const { createConnection } = await import("mysql2/promise");
  const { host, port } =
    /^(?<host>\[[^\]]*\]|[^:]*)(?::(?<port>\d+))?$/.exec(settings.get("address") ?? "")?.groups ?? {};
  const place = { host: host?.replace(/^\[|\]$/g, "") || "127.0.0.1", port: Number(port ?? 3306) };
  const ca = await fileIn(settings, "tls_ca_file");
  const password = environment.VAULT_MYSQL_PASSWORD || (settings.get("password") ?? "");
  const connection = await createConnection({
    ...place,
    user: environment.VAULT_MYSQL_USERNAME || (settings.get("username") ?? ""),
    password,
    authPlugins: mysqlAuthPlugins(password),
    ...MYSQL_OPTIONS,
    // The driver only half-closes the socket, so an unresponsive server would keep the command running.
    stream: () => namedForMysql(connect(place).unref(), place.host),
    ...(ca && { ssl: { ca: trustAnchors(ca), verifyIdentity: true } }),
  });
  // The query reports connection errors.
  connection.on("error", () => {});
  return connection;
}

function quoted(name: string): string {
  return `\`${name.replaceAll("`", "``")}\``;
}
