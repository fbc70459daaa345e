// The shared log in PostgreSQL, with Vault's layout: `path` and `key` are the key, `value` is bytes.
import type { QueryResult } from "pg";
import { storageAddressWords } from "#lib/sql/postgresql-address.ts";
import type { SharedStore, StoreRange, StoreRecord } from "#storage/shared-log/shared-store.ts";
import { classifyBy } from "../fault-of.ts";
import { MissingTableError } from "../missing-table.ts";
import { PostgresqlServers } from "./postgresql-servers.ts";
import { connectionChecks, restrictionsOf } from "./restrictions.ts";
import { serverLogin } from "./server-login.ts";

export interface PostgresqlStoreOptions {
  readonly connectionUrl: string;
  readonly table: string;
  readonly maxConnections: number;
  /** Read-only access: a missing table is not created. */
  readonly isReadOnly?: boolean;
}

const MAX_VALUE_BYTES = 8 * 1024 * 1024;
const ROOT = "coffer/";
/** Applies to the statement's own transaction, because a pooler would pass a session's setting to others. */
const AWAIT_DISK =
  "CASE current_setting('synchronous_commit') WHEN 'off' THEN set_config('synchronous_commit', 'local', true) END";

const UNDEFINED_TABLE = "42P01";
const NO_RIGHTS = "42501";
/** Another node has created the table at the same time. */
const MADE_BY_ANOTHER = ["23505", "42P07"];
/** The SQLSTATE classes of missing features, invalid values, missing rights and internal errors. */
const UNSUPPORTED = /^(0A|22|42|XX)\w{3}$/;
const NO_TLS = /does not support SSL/;
/** About one wrong passphrase in 256 yields valid padding, and then fails as an unsupported format. */
const UNREADABLE_KEY = ["ERR_OSSL_BAD_DECRYPT", "ERR_OSSL_UNSUPPORTED"];

/** By SQLSTATE (appendix A of PostgreSQL's manual): login, permissions, a standby, a missing table. */
const SIGNS = { full: /^53100 /, rejecting: /^(28\w{3}|42501|42P01|3D000|25006|53300) / };

export class PostgresqlStore implements SharedStore {
  readonly faultOf = classifyBy(SIGNS);
  readonly maxValueBytes = MAX_VALUE_BYTES;
  readonly #servers: PostgresqlServers;
  #table: string;
  /** The column `key` in the order of its bytes. */
  #sortedKey = "key";
  /** Ends each write. Empty if the server rejects `AWAIT_DISK`. */
  #durably = "";

  private constructor(table: string, servers: PostgresqlServers) {
    this.#table = quoted(table);
    this.#servers = servers;
  }

  /** @throws Error if no server responds, the login is rejected, or the table cannot be created */
  static async open(options: PostgresqlStoreOptions): Promise<PostgresqlStore> {
    const { connectionUrl, table, maxConnections } = options;
    const restrictions = restrictionsOf(storageAddressWords(connectionUrl), (name) => process.env[name]);
    const readLogin = () => serverLogin(connectionUrl, process.env, restrictions);
    const first = readLogin();
    const checks = connectionChecks((await import("pg")).Client, restrictions);
    let failure: unknown;
    for (const tlsChoice of first.tls.keys()) {
      const servers = new PostgresqlServers({ readLogin, checks, tlsChoice, maxConnections });
      const store = new PostgresqlStore(table, servers);
      try {
        await store.#prepare(options, first.searchPath);
        return store;
      } catch (error) {
        // With sslmode=prefer, a server without TLS is not the reason why the next attempt failed.
        if (failure === undefined || NO_TLS.test(String(failure))) failure = error;
        await store.close();
        if (!/SSL|no pg_hba.conf entry/.test((error as Error).message)) break;
      }
    }
    if (!UNREADABLE_KEY.includes(Object(failure).code)) throw failure;
    throw new Error("connection_url: sslkey has no PEM private key, or sslpassword does not decrypt it", {
      cause: failure,
    });
  }

  async get(key: string): Promise<Uint8Array | undefined> {
    const rows = await this.#rows(
      `SELECT value FROM ${this.#table} WHERE path = $1 AND key = $2`,
      placeOf(key),
    );
    return rows[0]?.value;
  }

  async list({ after, before }: StoreRange, limit: number): Promise<readonly StoreRecord[]> {
    const [path, first] = placeOf(after);
    const [, last] = placeOf(before);
    const text = `SELECT key, value FROM ${this.#table} WHERE ${this.#inRange} ORDER BY ${this.#sortedKey} LIMIT $4`;
    const rows = await this.#rows(text, [path, first, last, limit]);
    const folder = after.slice(0, after.indexOf("/") + 1);
    return rows.map(({ key, value }) => ({ key: folder + key, value }));
  }

  async create(key: string, value: Uint8Array, after?: StoreRecord): Promise<boolean> {
    if (after === undefined) return this.#insert(key, value, "DO NOTHING");
    const text = `INSERT INTO ${this.#table} (parent_path, path, key, value) SELECT $3::text, $1::text, $2::text, $4::bytea WHERE EXISTS (SELECT 1 FROM ${this.#table} WHERE path = $5 AND key = $6 AND value = $7) ON CONFLICT DO NOTHING`;
    const values = [...placeOf(key), `/${ROOT}`, value, ...placeOf(after.key), after.value];
    return (await this.#write(text, values)) === 1;
  }

  async replace(key: string, before: Uint8Array, value: Uint8Array): Promise<boolean> {
    const text = `UPDATE ${this.#table} SET value = $4 WHERE path = $1 AND key = $2 AND value = $3`;
    return (await this.#write(text, [...placeOf(key), before, value])) === 1;
  }

  async put(key: string, value: Uint8Array): Promise<void> {
    await this.#insert(key, value, "(path, key) DO UPDATE SET value = EXCLUDED.value");
  }

  async remove({ after, before }: StoreRange): Promise<void> {
    const [path, first] = placeOf(after);
    const [, last] = placeOf(before);
    const text = `DELETE FROM ${this.#table} WHERE ${this.#inRange}`;
    await this.#write(text, [path, first, last]);
  }

  async durabilityRisks(): Promise<readonly string[]> {
    const [found] = await this.#probe(
      `SELECT current_setting('fsync') AS fsync, current_setting('synchronous_commit') AS commits,
        (SELECT relpersistence FROM pg_class WHERE oid = $1::regclass) AS persistence`,
      [this.#table],
    ).then((rows) => rows ?? []);
    return [
      found?.fsync === "off" && "fsync is off: set it to on",
      found?.commits === "off" && this.#durably === "" && "synchronous_commit is off: set it to on",
      found?.persistence === "u" &&
        `a crash empties the unlogged table: run ALTER TABLE ${this.#table} SET LOGGED`,
    ].filter((risk) => risk !== false);
  }

  close(): Promise<void> {
    return this.#servers.close();
  }

  get #inRange(): string {
    return `path = $1 AND ${this.#sortedKey} > $2 AND ${this.#sortedKey} < $3`;
  }

  async #insert(key: string, value: Uint8Array, onConflict: string): Promise<boolean> {
    const text = `INSERT INTO ${this.#table} (parent_path, path, key, value) VALUES ($3, $1, $2, $4) ON CONFLICT ${onConflict}`;
    return (await this.#write(text, [...placeOf(key), `/${ROOT}`, value])) === 1;
  }

  async #rows(text: string, values: readonly unknown[]): Promise<{ key: string; value: Uint8Array }[]> {
    return (await this.#run(text, values)).rows;
  }

  /** @returns the number of rows */
  async #write(text: string, values: readonly unknown[]): Promise<number | null> {
    return (await this.#run(text + this.#durably, values)).rowCount;
  }

  #run(text: string, values: readonly unknown[] = []): Promise<QueryResult> {
    return this.#servers.query(text, values.map(asBuffer));
  }

  /** For what some accounts or compatible servers cannot run. @returns `undefined` if it is rejected */
  async #probe(text: string, values: readonly unknown[] = []): Promise<QueryResult["rows"] | undefined> {
    try {
      return (await this.#run(text, values)).rows;
    } catch (error) {
      if (UNSUPPORTED.test(Object(error).code)) return undefined;
      throw error;
    }
  }

  async #adaptToServer(): Promise<void> {
    if (await this.#probe(`SELECT ${AWAIT_DISK}`)) this.#durably = ` RETURNING ${AWAIT_DISK}`;
    // A table that was created without Vault's collation has the database's, in which `~` may sort first.
    const misplaced = await this.#probe(
      `SELECT key FROM (SELECT key FROM ${this.#table} WHERE false UNION ALL SELECT 'a') AS keys WHERE key > '~'`,
    );
    if (misplaced?.length) this.#sortedKey = 'key COLLATE "C"';
  }

  async #prepare(options: PostgresqlStoreOptions, searchPath: string | undefined): Promise<void> {
    for (let place = 0; ; place++) {
      try {
        if (searchPath) this.#table = await this.#tableIn(searchPath, quoted(options.table));
        await this.#makeTable(options);
        await this.#adaptToServer();
        return;
      } catch (error) {
        if (place >= this.#servers.count - 1) throw error;
      }
    }
  }

  /** Qualifies the name instead of setting a session parameter, which connection poolers reject or lose. */
  async #tableIn(searchPath: string, table: string): Promise<string> {
    const query =
      "SELECT unnest(current_schemas(false))::text AS key FROM set_config('search_path', $1, true)";
    const names = (await this.#rows(query, [searchPath])).map(({ key }) => `${quoted(key)}.${table}`);
    let existing: string | undefined;
    for (const name of names) {
      const hasRecords = await this.#hasRecords(name);
      if (hasRecords) return name;
      if (hasRecords === false) existing ??= name;
    }
    // An older cluster's data is in the account's default schema, whatever search_path says.
    if (await this.#hasRecords(table)) return table;
    const name = existing ?? names[0];
    if (name === undefined)
      throw new Error("connection_url: search_path has no schema that this account may use");
    return name;
  }

  /** @returns `undefined` if there is no such table, and `false` if this account may not read it */
  async #hasRecords(table: string): Promise<boolean | undefined> {
    return this.#rows(`SELECT key FROM ${table} WHERE path LIKE '/${ROOT}%' LIMIT 1`, []).then(
      (rows) => rows.length > 0,
      (error) => {
        if (error.code === UNDEFINED_TABLE) return undefined;
        if (error.code === NO_RIGHTS) return false;
        throw error;
      },
    );
  }

  async #makeTable({ table: name, isReadOnly }: PostgresqlStoreOptions): Promise<void> {
    const query = `SELECT parent_path, path, key, value FROM ${this.#table} LIMIT 0`;
    const isMissing = await this.#run(query).then(
      () => false,
      (error) => {
        if (error.code === UNDEFINED_TABLE) return true;
        throw error;
      },
    );
    if (!isMissing) return;
    if (isReadOnly) throw new MissingTableError(name);
    const statement = `CREATE TABLE ${this.#table} (parent_path TEXT COLLATE "C" NOT NULL, path TEXT COLLATE "C", key TEXT COLLATE "C", value BYTEA, PRIMARY KEY (path, key))`;
    await this.#run(statement).catch((error) => {
      if (MADE_BY_ANOTHER.includes(error.code)) return;
      if (error.code !== NO_RIGHTS) throw error;
      throw new Error(`table ${name} does not exist, and this account may not create it. Run: ${statement};`);
    });
  }
}

/** Splits `folder/name` into path and key, as Vault does. */
function placeOf(key: string): [string, string] {
  const at = key.indexOf("/") + 1;
  return [`/${ROOT}${key.slice(0, at)}`, key.slice(at)];
}

function quoted(name: string): string {
  return `"${name.replaceAll('"', '""')}"`;
}

/** The driver sends a Buffer as bytes, and any other object as JSON. */
function asBuffer(value: unknown): unknown {
  return value instanceof Uint8Array ? Buffer.from(value.buffer, value.byteOffset, value.byteLength) : value;
}
