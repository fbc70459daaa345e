// The shared log in MySQL or MariaDB, with Vault's layout: `vault_key` is the key, `vault_value` is bytes.
import { readFileSync } from "node:fs";
import { connect } from "node:net";
import type { Pool, PoolOptions, ResultSetHeader, RowDataPacket } from "mysql2/promise";
import { trustAnchors } from "#lib/base/trust-anchors.ts";
import { FileFingerprints } from "#lib/client/file-fingerprints.ts";
import { mysqlAuthPlugins } from "#lib/crypto/mysql-auth-plugins.ts";
import { MYSQL_OPTIONS, namedForMysql } from "#lib/sql/mysql-driver.ts";
import type { SharedStore, StoreRange, StoreRecord } from "#storage/shared-log/shared-store.ts";
import { classifyBy } from "../fault-of.ts";
import { MissingTableError } from "../missing-table.ts";

export interface MysqlStoreOptions {
  readonly server: { readonly host: string; readonly port: number };
  readonly username: string;
  readonly password: string;
  readonly database: string;
  readonly table: string;
  /** PEM file with the CA of the server; `undefined`: no TLS. */
  readonly tlsCaFile: string | undefined;
  readonly maxConnections: number;
  /** Read-only access: a missing table is not created. */
  readonly isReadOnly?: boolean;
}

/** `max_allowed_packet` is at least 16 MiB, and conditional writes contain the value twice. */
const MAX_VALUE_BYTES = 4 * 1024 * 1024;
const CONNECT_MS = 3000;
const STATEMENT_MS = 5000;
const ROOT = "coffer/";

const DUPLICATE = 1062;
const NO_SUCH_TABLE = [1146, 1049];
const NO_RIGHTS = [1044, 1142];

/** By number in MySQL's error reference: login, permissions, a replica, a missing table. */
const SIGNS = { full: / (1114|1021) /, rejecting: / (1040|1044|1045|1049|1142|1146|1290|1836) / };

export class MysqlStore implements SharedStore {
  readonly faultOf = classifyBy(SIGNS);
  readonly maxValueBytes = MAX_VALUE_BYTES;
  readonly #makePool: () => Pool;
  readonly #tlsFiles: FileFingerprints;
  readonly #table: string;
  #pool: Pool;

  private constructor({ database, table, tlsCaFile }: MysqlStoreOptions, makePool: () => Pool) {
    this.#makePool = makePool;
    this.#tlsFiles = new FileFingerprints(tlsCaFile === undefined ? [] : [tlsCaFile]);
    this.#table = `${quoted(database)}.${quoted(table)}`;
    this.#pool = makePool();
  }

  /** @throws Error if the server does not respond or rejects the login, or the table cannot be created */
  static async open(options: MysqlStoreOptions): Promise<MysqlStore> {
    const { createPool } = await import("mysql2/promise");
    const store = new MysqlStore(options, () => createPool(poolOptions(options)));
    try {
      await store.#makeTable(options);
      return store;
    } catch (error) {
      await store.close();
      throw error;
    }
  }

  async get(key: string): Promise<Uint8Array | undefined> {
    const text = `SELECT vault_key, vault_value FROM ${this.#table} WHERE vault_key = ?`;
    return (await this.#rows(text, [keyOf(key)]))[0]?.value;
  }

  list({ after, before }: StoreRange, limit: number): Promise<readonly StoreRecord[]> {
    const text = `SELECT vault_key, vault_value FROM ${this.#table} WHERE vault_key > ? AND vault_key < ? ORDER BY vault_key LIMIT ${Math.trunc(limit)}`;
    return this.#rows(text, [keyOf(after), keyOf(before)]);
  }

  async create(key: string, value: Uint8Array, after?: StoreRecord): Promise<boolean> {
    const into = `INSERT INTO ${this.#table} (vault_key, vault_value)`;
    const condition = `EXISTS (SELECT 1 FROM ${this.#table} WHERE vault_key = ? AND vault_value = ?)`;
    const values = [keyOf(key), value];
    try {
      const { affectedRows } = await (after === undefined
        ? this.#run(`${into} VALUES (?, ?)`, values)
        : this.#run(`${into} SELECT ?, ? FROM DUAL WHERE ${condition}`, [
            ...values,
            keyOf(after.key),
            after.value,
          ]));
      return affectedRows === 1;
    } catch (error) {
      if ((error as { readonly errno?: number }).errno === DUPLICATE) return false;
      throw error;
    }
  }

  async replace(key: string, before: Uint8Array, value: Uint8Array): Promise<boolean> {
    const text = `UPDATE ${this.#table} SET vault_value = ? WHERE vault_key = ? AND vault_value = ?`;
    return (await this.#run(text, [value, keyOf(key), before])).affectedRows === 1;
  }

  async put(key: string, value: Uint8Array): Promise<void> {
    const text = `INSERT INTO ${this.#table} (vault_key, vault_value) VALUES (?, ?) ON DUPLICATE KEY UPDATE vault_value = VALUES(vault_value)`;
    await this.#run(text, [keyOf(key), value]);
  }

  async remove({ after, before }: StoreRange): Promise<void> {
    const text = `DELETE FROM ${this.#table} WHERE vault_key > ? AND vault_key < ?`;
    await this.#run(text, [keyOf(after), keyOf(before)]);
  }

  async close(): Promise<void> {
    await this.#pool.end();
  }

  async #rows(text: string, values: readonly Uint8Array[]): Promise<StoreRecord[]> {
    const rows = await this.#run<RowDataPacket[]>(text, values);
    return rows.map(({ vault_key: key, vault_value: value }) => ({
      key: String(key).slice(ROOT.length),
      value,
    }));
  }

  async #run<Result extends RowDataPacket[] | ResultSetHeader = ResultSetHeader>(
    text: string,
    values: readonly Uint8Array[] = [],
  ): Promise<Result> {
    const statement = { sql: text, timeout: STATEMENT_MS };
    try {
      const [result] = await this.#pool.execute<Result>(statement, values.map(asBuffer));
      return result;
    } catch (error) {
      if (this.#tlsFiles.haveChanged()) this.#reloadTls();
      throw error;
    }
  }

  /** Called when the server's CA file has changed. */
  #reloadTls(): void {
    const left = this.#pool;
    try {
      this.#pool = this.#makePool();
    } catch {
      // The file is missing while it is replaced, so the old CA stays until the next change.
      return;
    }
    left.end().catch(() => {});
  }

  async #makeTable({ database, table, isReadOnly }: MysqlStoreOptions): Promise<void> {
    const isMissing = await this.get("cluster/lease").then(
      () => false,
      (error) => {
        // Without permissions, the server does not reveal whether the table exists.
        if ([...NO_SUCH_TABLE, ...NO_RIGHTS].includes(error.errno)) return true;
        throw error;
      },
    );
    if (!isMissing) return;
    if (isReadOnly) throw new MissingTableError(`${database}.${table}`);
    const statements = [
      `CREATE DATABASE IF NOT EXISTS ${quoted(database)}`,
      `CREATE TABLE IF NOT EXISTS ${this.#table} (vault_key VARBINARY(512), vault_value MEDIUMBLOB, PRIMARY KEY (vault_key))`,
    ];
    let rejection: unknown;
    for (const statement of statements) {
      // An account limited to one database may be allowed to create tables but not databases.
      rejection = await this.#run(statement).then(
        () => undefined,
        (error) => {
          if (NO_RIGHTS.includes(error.errno)) return error;
          throw error;
        },
      );
    }
    if (rejection === undefined) return;
    throw new Error(
      `table ${database}.${table} does not exist or is not accessible, and this account may not create it. Run: ${statements.join("; ")};`,
    );
  }
}

function poolOptions(options: MysqlStoreOptions): PoolOptions {
  const { server, username, password, tlsCaFile, maxConnections } = options;
  return {
    ...server,
    ...MYSQL_OPTIONS,
    stream: () => namedForMysql(connect({ ...server, keepAlive: true, noDelay: true }), server.host),
    user: username,
    password,
    authPlugins: mysqlAuthPlugins(password),
    ...(tlsCaFile !== undefined && {
      ssl: { ca: trustAnchors(readFileSync(tlsCaFile)), verifyIdentity: true },
    }),
    connectionLimit: maxConnections,
    // Requests wait for a free connection. If a lease renewal waits too long, the lease expires.
    waitForConnections: true,
    connectTimeout: CONNECT_MS,
  };
}

function keyOf(key: string): Uint8Array {
  return Buffer.from(ROOT + key, "latin1");
}

function quoted(name: string): string {
  return `\`${name.replaceAll("`", "``")}\``;
}

function asBuffer(value: Uint8Array): Buffer {
  return Buffer.from(value.buffer, value.byteOffset, value.byteLength);
}
