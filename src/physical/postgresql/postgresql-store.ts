// The shared log in PostgreSQL, with Vault's layout: `path` and `key` are the key, `value` is bytes.
import { readFileSync } from "node:fs";
import type { ConnectionOptions } from "node:tls";
import type { Pool, PoolConfig } from "pg";
import { trustOnly } from "#lib/base/trust-anchors.ts";
import { FileFingerprints } from "#lib/client/file-fingerprints.ts";
import { storageAddressWords } from "#lib/sql/postgresql-address.ts";
import type { SharedStore, StoreRange, StoreRecord } from "#storage/shared-log/shared-store.ts";
import { classifyBy } from "../fault-of.ts";
import { MissingTableError } from "../missing-table.ts";
import { connectionChecks, type Restrictions, restrictedTls, restrictionsOf } from "./restrictions.ts";

interface Place {
  readonly host: string;
  readonly port: number;
}

interface ServerLogin {
  /** Tried in this order. */
  readonly places: readonly Place[];
  readonly user: string | undefined;
  readonly password: string | undefined;
  readonly database: string | undefined;
  readonly searchPath: string | undefined;
  /** `false`: without TLS. In the order of preference. */
  readonly tls: readonly (ConnectionOptions | false)[];
  /** The files that `tls` is read from. */
  readonly tlsFiles: readonly string[];
  readonly crlFile: string | undefined;
}

const DEFAULT_PORT = 5432;
const MODES = ["disable", "allow", "prefer", "require", "verify-ca", "verify-full"];

/**
 * Parses `connection_url` as libpq does (https://www.postgresql.org/docs/current/libpq-connect.html).
 * @throws VaultError, or Error for a file that cannot be read
 */
function serverLogin(
  connectionUrl: string,
  environment: Readonly<Record<string, string | undefined>>,
  restrictions: Restrictions,
): ServerLogin {
  const words = storageAddressWords(connectionUrl);
  // Compose files and Helm charts pass unset variables as empty ones.
  const of = (word: string, variable: string): string | undefined =>
    words.get(word) || environment[variable] || undefined;
  const files = {
    ca: of("sslrootcert", "PGSSLROOTCERT"),
    cert: restrictions.sendsCertificate ? of("sslcert", "PGSSLCERT") : undefined,
    key: restrictions.sendsCertificate ? of("sslkey", "PGSSLKEY") : undefined,
    crl: restrictions.crlFile,
  };
  const passphrase = of("sslpassword", "PGSSLPASSWORD");
  const places = placesOf(of("host", "PGHOST") ?? "localhost", of("port", "PGPORT") ?? "");
  const tls = tlsOf(
    of("sslmode", "PGSSLMODE") ?? restrictions.defaultMode,
    { ...files, passphrase },
    restrictions,
  );
  // PostgreSQL offers no TLS on a Unix socket, so libpq ignores sslmode there.
  const isLocal = places.every(({ host }) => host.startsWith("/"));
  return {
    places,
    user: of("user", "PGUSER"),
    password: of("password", "PGPASSWORD"),
    database: of("dbname", "PGDATABASE"),
    searchPath: words.get("search_path") || searchPathIn(words.get("options") ?? ""),
    tls: isLocal && !tls.includes(false) ? [...tls, false] : tls,
    crlFile: files.crl,
    tlsFiles: Object.values(files).filter((path) => path !== undefined),
  };
}

/** @param options such as `-c search_path=app,public`, in which a backslash escapes a space */
function searchPathIn(options: string): string | undefined {
  const settings = [...options.matchAll(/(?:^|\s)(?:-c\s*|--)search[_-]path=((?:\\.|[^\s\\])+)/g)];
  return settings.at(-1)?.[1]?.replace(/\\(.)/g, "$1");
}

function placesOf(hosts: string, ports: string): Place[] {
  const list = ports.split(",");
  return hosts.split(",").map((host, at) => {
    const port = Number(list[at] || list[0] || DEFAULT_PORT);
    if (!Number.isInteger(port) || port < 1 || port > 65_535)
      throw new Error("connection_url: the port must be from 1 to 65535");
    return { host: host || "localhost", port };
  });
}

interface TlsFiles {
  readonly ca: string | undefined;
  readonly cert: string | undefined;
  readonly key: string | undefined;
  readonly passphrase: string | undefined;
}

function tlsOf(
  mode: string,
  { ca, cert, key, passphrase }: TlsFiles,
  restrictions: Restrictions,
): ServerLogin["tls"] {
  if (!MODES.includes(mode)) throw new Error(`connection_url: sslmode must be one of ${MODES.join(", ")}`);
  if (mode === "disable") return [false];
  const anchors = ca === undefined || ca === "system" ? undefined : trustOnly(readFileSync(ca));
  const files = {
    ...anchors,
    ...(cert !== undefined && { cert: readFileSync(cert) }),
    ...(key !== undefined && { key: readFileSync(key), passphrase }),
  };
  // As in libpq, `require` verifies the certificate if a CA is given.
  const checksChain = mode.startsWith("verify") || (mode === "require" && anchors !== undefined);
  const secure: ConnectionOptions = {
    ...files,
    rejectUnauthorized: checksChain,
    ...restrictedTls(restrictions),
    ...(mode !== "verify-full" && { checkServerIdentity: () => undefined }),
  };
  if (restrictions.bindsChannel) return [secure];
  if (mode === "allow") return [false, secure];
  return mode === "prefer" ? [secure, false] : [secure];
}

export interface PostgresqlStoreOptions {
  readonly connectionUrl: string;
  readonly table: string;
  readonly maxConnections: number;
  /** Read-only access: a missing table is not created. */
  readonly isReadOnly?: boolean;
}

const MAX_VALUE_BYTES = 8 * 1024 * 1024;
const CONNECT_MS = 3000;
/** After this time without a response, statement and connection are abandoned. */
const STATEMENT_MS = 5000;
const ROOT = "coffer/";

const UNDEFINED_TABLE = "42P01";
const NO_RIGHTS = "42501";
/** Another node has created the table at the same time. */
const MADE_BY_ANOTHER = ["23505", "42P07"];
/** The server is a standby. */
const READ_ONLY = "25006";
const NO_TLS = /does not support SSL/;
/** About one wrong passphrase in 256 yields valid padding, and then fails as an unsupported format. */
const UNREADABLE_KEY = ["ERR_OSSL_BAD_DECRYPT", "ERR_OSSL_UNSUPPORTED"];

/** By SQLSTATE (appendix A of PostgreSQL's manual): login, permissions, a standby, a missing table. */
const SIGNS = { full: /^53100 /, rejecting: /^(28\w{3}|42501|42P01|3D000|25006|53300) / };

export class PostgresqlStore implements SharedStore {
  readonly faultOf = classifyBy(SIGNS);
  readonly maxValueBytes = MAX_VALUE_BYTES;
  readonly #makePool: (place: number) => Pool;
  readonly #places: number;
  readonly #tlsFiles: FileFingerprints;
  readonly #crlFile: FileFingerprints;
  #table: string;
  #place = 0;
  #pool: Pool;

  private constructor(table: string, login: ServerLogin, makePool: (place: number) => Pool) {
    const { places, tlsFiles, crlFile } = login;
    this.#table = quoted(table);
    this.#places = places.length;
    this.#tlsFiles = new FileFingerprints(tlsFiles);
    this.#crlFile = new FileFingerprints(crlFile === undefined ? [] : [crlFile]);
    this.#makePool = makePool;
    this.#pool = makePool(0);
  }

  /** @throws Error if no server responds, the login is rejected, or the table cannot be created */
  static async open(options: PostgresqlStoreOptions): Promise<PostgresqlStore> {
    const { connectionUrl, table, maxConnections } = options;
    const restrictions = restrictionsOf(storageAddressWords(connectionUrl), (name) => process.env[name]);
    const first = serverLogin(connectionUrl, process.env, restrictions);
    const { Client, Pool } = await import("pg");
    const checks = connectionChecks(Client, restrictions);
    let failure: unknown;
    for (const at of first.tls.keys()) {
      const pool = (place: number): Pool => {
        // Read again for each pool, since certificates are renewed.
        const login = serverLogin(connectionUrl, process.env, restrictions);
        const made = new Pool({
          ...poolConfig(login, { place, tls: login.tls[at] ?? false, maxConnections }),
          ...checks,
        });
        // An idle connection was lost. The next request opens a new one.
        made.on("error", () => {});
        return made;
      };
      const store = new PostgresqlStore(table, first, pool);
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
    const text = `SELECT key, value FROM ${this.#table} WHERE path = $1 AND key > $2 AND key < $3 ORDER BY key LIMIT $4`;
    const rows = await this.#rows(text, [path, first, last, limit]);
    const folder = after.slice(0, after.indexOf("/") + 1);
    return rows.map(({ key, value }) => ({ key: folder + key, value }));
  }

  async create(key: string, value: Uint8Array, after?: StoreRecord): Promise<boolean> {
    if (after === undefined) return this.#insert(key, value, "DO NOTHING");
    const text = `INSERT INTO ${this.#table} (parent_path, path, key, value) SELECT $3::text, $1::text, $2::text, $4::bytea WHERE EXISTS (SELECT 1 FROM ${this.#table} WHERE path = $5 AND key = $6 AND value = $7) ON CONFLICT DO NOTHING`;
    const values = [...placeOf(key), `/${ROOT}`, value, ...placeOf(after.key), after.value];
    return (await this.#run(text, values)).rowCount === 1;
  }

  async replace(key: string, before: Uint8Array, value: Uint8Array): Promise<boolean> {
    const text = `UPDATE ${this.#table} SET value = $4 WHERE path = $1 AND key = $2 AND value = $3`;
    return (await this.#run(text, [...placeOf(key), before, value])).rowCount === 1;
  }

  async put(key: string, value: Uint8Array): Promise<void> {
    await this.#insert(key, value, "(path, key) DO UPDATE SET value = EXCLUDED.value");
  }

  async remove({ after, before }: StoreRange): Promise<void> {
    const [path, first] = placeOf(after);
    const [, last] = placeOf(before);
    const text = `DELETE FROM ${this.#table} WHERE path = $1 AND key > $2 AND key < $3`;
    await this.#run(text, [path, first, last]);
  }

  async close(): Promise<void> {
    await this.#pool.end();
  }

  async #insert(key: string, value: Uint8Array, onConflict: string): Promise<boolean> {
    const text = `INSERT INTO ${this.#table} (parent_path, path, key, value) VALUES ($3, $1, $2, $4) ON CONFLICT ${onConflict}`;
    return (await this.#run(text, [...placeOf(key), `/${ROOT}`, value])).rowCount === 1;
  }

  async #rows(text: string, values: readonly unknown[]): Promise<{ key: string; value: Uint8Array }[]> {
    return (await this.#run(text, values)).rows;
  }

  async #run(text: string, values: readonly unknown[] = []) {
    this.#followCrl();
    const pool = this.#pool;
    try {
      return await pool.query(text, values.map(asBuffer));
    } catch (error) {
      if (this.#pool === pool) this.#moveOn(error);
      throw error;
    }
  }

  /** Switches to the next server, since only one is the primary. Reads changed certificates again. */
  #moveOn(error: unknown): void {
    const code = (error as { readonly code?: string }).code ?? "";
    const isResponse = /^[0-9A-Z]{5}$/.test(code) && !code.startsWith("57P") && !code.startsWith("08");
    const isElsewhere = this.#places > 1 && (!isResponse || code === READ_ONLY);
    if (!this.#tlsFiles.haveChanged() && !isElsewhere) return;
    this.#replacePool(isElsewhere ? (this.#place + 1) % this.#places : this.#place);
  }

  /** An outdated CRL causes no error that would prompt a reload. */
  #followCrl(): void {
    // An ended pool would abandon its waiting queries.
    if (this.#pool.waitingCount === 0 && this.#crlFile.haveChanged()) this.#replacePool(this.#place);
  }

  #replacePool(place: number): void {
    const left = this.#pool;
    try {
      this.#pool = this.#makePool(place);
    } catch {
      // A file is missing while it is replaced: the former certificates stay until it has changed once more.
      return;
    }
    this.#place = place;
    left.end().catch(() => {});
  }

  async #prepare(options: PostgresqlStoreOptions, searchPath: string | undefined): Promise<void> {
    for (let place = 0; ; place++) {
      try {
        if (searchPath) this.#table = await this.#tableIn(searchPath, quoted(options.table));
        await this.#makeTable(options);
        return;
      } catch (error) {
        if (place >= this.#places - 1) throw error;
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
    // Version 0.1.0 ignored search_path, so its data is in the account's default schema.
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

function poolConfig(
  { places, user, password, database }: ServerLogin,
  of: { readonly place: number; readonly tls: ServerLogin["tls"][number]; readonly maxConnections: number },
): PoolConfig {
  return {
    ...places[of.place],
    user,
    password,
    database,
    ssl: of.tls,
    max: of.maxConnections,
    application_name: "coffer",
    connectionTimeoutMillis: CONNECT_MS,
    query_timeout: STATEMENT_MS,
    keepAlive: true,
  };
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
