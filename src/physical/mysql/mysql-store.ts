// The shared log in MySQL or MariaDB, with Vault's layout: `vault_key` is the key, `vault_value` is bytes.
import type { Connection, ResultSetHeader, RowDataPacket } from "mysql2/promise";
import { FileFingerprints } from "#lib/client/file-fingerprints.ts";
import type { SharedStore, StoreRange, StoreRecord } from "#storage/shared-log/shared-store.ts";
import { classifyBy } from "../fault-of.ts";
import { MissingTableError } from "../missing-table.ts";
import { SqlConnections } from "../sql-connections.ts";
import { DUPLICATE, MysqlDriver, type MysqlLogin } from "./mysql-connection.ts";
import { commitIfOpen, durabilityRisksOf, unlessRejected } from "./mysql-session-state.ts";

export interface MysqlStoreOptions extends MysqlLogin {
  readonly database: string;
  readonly table: string;
  readonly maxConnections: number;
  /** Read-only access: a missing table is not created. */
  readonly isReadOnly?: boolean;
}

/** `max_allowed_packet` is at least 16 MiB, and conditional writes contain the value twice. */
const MAX_VALUE_BYTES = 4 * 1024 * 1024;
const ROOT = "coffer/";
/** The casts compare by bytes even if the table has a text column, in which `~` may sort first. */
const IN_RANGE = "vault_key > CAST(? AS BINARY) AND vault_key < CAST(? AS BINARY)";

const NO_SUCH_TABLE = [1146, 1049];
const NO_RIGHTS = [1044, 1142];

/** By number in MySQL's error reference: login, permissions, a replica, a missing table. */
const SIGNS = { full: / (1114|1021) /, rejecting: / (1040|1044|1045|1049|1142|1146|1290|1792|1836) / };

export class MysqlStore implements SharedStore {
  readonly faultOf = classifyBy(SIGNS);
  readonly maxValueBytes = MAX_VALUE_BYTES;
  readonly #driver: MysqlDriver;
  readonly #connections: SqlConnections<Connection>;
  readonly #tlsFiles: FileFingerprints;
  readonly #table: string;
  readonly #names: readonly [database: string, table: string];

  private constructor(options: MysqlStoreOptions, driver: MysqlDriver) {
    const { database, table, tlsCaFile, maxConnections } = options;
    this.#driver = driver;
    this.#connections = new SqlConnections(driver, maxConnections);
    this.#tlsFiles = new FileFingerprints(tlsCaFile === undefined ? [] : [tlsCaFile]);
    this.#table = `${quoted(database)}.${quoted(table)}`;
    this.#names = [database, table];
  }

  /** @throws Error if the server does not respond or rejects the login, or the table cannot be created */
  static async open(options: MysqlStoreOptions): Promise<MysqlStore> {
    const { createConnection } = await import("mysql2/promise");
    const store = new MysqlStore(options, new MysqlDriver(options, createConnection));
    try {
      // A slow login gets a deadline of its own.
      await store.#connections.run(async () => {});
      await store.#makeTable(options);
      await store.#allowImplicitDefaults();
      return store;
    } catch (error) {
      await store.close();
      throw error;
    }
  }

  /** Without `LIMIT`, the server's `sql_select_limit` could hide the row. */
  async get(key: string): Promise<Uint8Array | undefined> {
    const text = `SELECT vault_key, vault_value FROM ${this.#table} WHERE vault_key = ? LIMIT 1`;
    return (await this.#rows(text, [keyOf(key)]))[0]?.value;
  }

  list({ after, before }: StoreRange, limit: number): Promise<readonly StoreRecord[]> {
    const text = `SELECT vault_key, vault_value FROM ${this.#table} WHERE ${IN_RANGE} ORDER BY vault_key LIMIT ${Math.trunc(limit)}`;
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
    const text = `DELETE FROM ${this.#table} WHERE ${IN_RANGE}`;
    await this.#run(text, [keyOf(after), keyOf(before)]);
  }

  durabilityRisks(): Promise<readonly string[]> {
    return this.#connections.run((connection) => durabilityRisksOf(connection, this.#names));
  }

  close(): Promise<void> {
    return this.#connections.close();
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
    try {
      return await this.#connections.run(async (connection) => {
        const [result] = await connection.execute<Result>(text, values.map(asBuffer));
        if (!Array.isArray(result)) await commitIfOpen(connection, result);
        return result;
      });
    } catch (error) {
      if (this.#tlsFiles.haveChanged() && this.#driver.reloadTls()) this.#connections.renew();
      throw error;
    }
  }

  /** A table with a further column that has no default accepts rows only without strict mode. */
  async #allowImplicitDefaults(): Promise<void> {
    const columns = await this.#connections.run((connection) =>
      unlessRejected(connection.query<RowDataPacket[]>(`SHOW COLUMNS FROM ${this.#table}`)),
    );
    const needsValue = ({ Field, Null, Default, Extra }: RowDataPacket): boolean =>
      !/^vault_(key|value)$/i.test(Field) && Null === "NO" && Default === null && !Extra;
    if (!columns?.[0].some(needsValue)) return;
    this.#driver.inherited.add("sql_mode");
    this.#connections.renew();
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

function keyOf(key: string): Uint8Array {
  return Buffer.from(ROOT + key, "latin1");
}

function quoted(name: string): string {
  return `\`${name.replaceAll("`", "``")}\``;
}

function asBuffer(value: Uint8Array): Buffer {
  return Buffer.from(value.buffer, value.byteOffset, value.byteLength);
}
