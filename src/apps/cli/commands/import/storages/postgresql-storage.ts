// `storage "postgresql"` of Vault and OpenBao: a table whose rows have a folder, a name in it and a value
// (https://developer.hashicorp.com/vault/docs/configuration/storage/postgresql).
import type { Client, ClientConfig } from "pg";
import { cleanPem } from "#lib/base/pem.ts";
import { trustOnly } from "#lib/base/trust-anchors.ts";
import { storageAddressWords } from "#lib/sql/postgresql-address.ts";
import {
  connectionChecks,
  type Restrictions,
  restrictedTls,
  restrictionsOf,
} from "#physical/postgresql/restrictions.ts";
import type { VaultEntry } from "#vault-import/reader/snapshot-entries.ts";
import { fileIn, PAGE_ENTRIES, type StorageAccess, serverVariable } from "./storage-settings.ts";

interface Row {
  readonly path: string;
  readonly key: string;
  readonly value: Uint8Array;
}

/** The defaults of Vault and OpenBao. */
const TABLES = ["vault_kv_store", "openbao_kv_store"];

/** The variables that Vault's driver uses for parameters that the URL omits. */
const VARIABLES = {
  host: "PGHOST",
  port: "PGPORT",
  user: "PGUSER",
  password: "PGPASSWORD",
  dbname: "PGDATABASE",
  options: "PGOPTIONS",
  service: "PGSERVICE",
  sslmode: "PGSSLMODE",
  sslrootcert: "PGSSLROOTCERT",
  sslcert: "PGSSLCERT",
  sslkey: "PGSSLKEY",
  sslpassword: "PGSSLPASSWORD",
};

const CONNECT_TIMEOUT_MS = 15_000;
const QUERY_TIMEOUT_MS = 45_000;

/** Reads a consistent snapshot. */
export async function* postgresqlEntries({
  settings,
  environment,
}: StorageAccess): AsyncGenerator<VaultEntry> {
  const url = serverVariable(environment, "PG_CONNECTION_URL") ?? settings.get("connection_url");
  const written = wordsOf(url ?? "");
  const defaults = Object.entries(VARIABLES).map(
    ([name, variable]) => [name, environment[variable] ?? ""] as const,
  );
  const words = new Map([...defaults.filter(([name, value]) => value && !written.has(name)), ...written]);
  const restrictions = restrictionsOf(words, (variable) => environment[variable]);
  if (words.get("service") && !(written.get("host") && databaseIn(written)))
    throw new Error("connection_url: service files are not read, so also set host, port and dbname");
  const client = await open(words, restrictions);
  try {
    await client.query("BEGIN ISOLATION LEVEL REPEATABLE READ, READ ONLY");
    // Fails the query if row-level security would hide entries, such as a policy with deny rules.
    await client.query("SET LOCAL row_security = off");
    const table = await tableIn(client, settings.get("table"));
    await client.query(`DECLARE entries NO SCROLL CURSOR FOR SELECT path, key, value FROM ${table}`);
    for (;;) {
      const { rows } = await client.query<Row>(`FETCH ${PAGE_ENTRIES} FROM entries`);
      if (rows.length === 0) return;
      // A path begins with a slash, and keys do not.
      for (const { path, key, value } of rows) yield { key: path.slice(1) + key, value };
    }
  } finally {
    // `end` waits for the server to close the connection, which an unresponsive server never does.
    client.end().catch(() => {});
    client.connection.stream.destroy();
  }
}

/** Unlike libpq, Vault's driver uses the first value of a repeated query parameter. */
function wordsOf(address: string): Map<string, string> {
  const words = storageAddressWords(address);
  const query = new URLSearchParams(/^postgres(?:ql)?:\/\/[^?]*\?(.*)$/.exec(address)?.[1] ?? "");
  for (const name of query.keys()) words.set(name, query.get(name) ?? "");
  return words;
}

/** Vault's driver also accepts `database`. */
function databaseIn(words: ReadonlyMap<string, string>): string | undefined {
  return [...words].findLast(([name]) => name === "dbname" || name === "database")?.[1];
}

async function tableIn(client: Client, named: string | undefined): Promise<string> {
  const names = named ? [named] : TABLES;
  const found: string[] = [];
  for (const name of names) {
    const quoted = client.escapeIdentifier(name);
    const { rows } = await client.query("SELECT to_regclass($1) IS NOT NULL AS found", [quoted]);
    if (rows[0]?.found) found.push(quoted);
  }
  const [table, other] = found;
  if (!table) throw new Error(`the database has no table ${names.join(" or ")}`);
  // After a switch between Vault and OpenBao, the same keys also decrypt the outdated table.
  if (other) throw new Error(`the database has both ${names.join(" and ")}: set table in the storage block`);
  return table;
}

/** Returns the first successful connection. */
async function open(words: ReadonlyMap<string, string>, restrictions: Restrictions): Promise<Client> {
  const checks = connectionChecks((await import("pg")).Client, restrictions);
  const hosts = (words.get("host") || "localhost").split(",");
  const ports = (words.get("port") ?? "").split(",");
  const configs = await Promise.all(
    hosts.map((host, at) =>
      configsFor(words, { host, port: Number(ports[at] || ports[0] || 5432) }, restrictions),
    ),
  );
  let failure: unknown;
  for (const config of configs.flat()) {
    const client = new checks.Client(config);
    // The query reports connection errors.
    client.on("error", () => {});
    try {
      await client.connect();
      await checks.onConnect(client);
      return client as Client;
    } catch (error) {
      failure = error;
      client.end().catch(() => {});
    }
  }
  throw failure;
}

/** In the order in which to try: `sslmode` may leave TLS to the server. */
async function configsFor(
  words: ReadonlyMap<string, string>,
  { host, port }: { host: string; port: number },
  restrictions: Restrictions,
): Promise<ClientConfig[]> {
  const [authority, certificate, key] = await Promise.all(
    ["sslrootcert", "sslcert", "sslkey"].map((name) =>
      words.get(name) === "system" ? undefined : fileIn(words, name),
    ),
  );
  const mode = words.get("sslmode") ?? restrictions.defaultMode;
  // The last setting takes precedence.
  const options = [words.get("options"), ...schemaOptions(words)].filter(Boolean).join(" ");
  const common = {
    host,
    port,
    user: words.get("user"),
    // The driver falls back to ~/.pgpass.
    password: words.get("password"),
    database: databaseIn(words),
    application_name: "coffer import",
    connectionTimeoutMillis: CONNECT_TIMEOUT_MS,
    query_timeout: QUERY_TIMEOUT_MS,
    enableChannelBinding: restrictions.bindsChannel,
    ...(options && { options }),
  };
  const plain = { ...common, ssl: false };
  if (mode === "disable" || host.startsWith("/")) return [plain];
  const secure = {
    ...common,
    ssl: {
      ...(authority && trustOnly(authority)),
      ...restrictedTls(restrictions),
      ...(restrictions.sendsCertificate &&
        certificate &&
        key && { cert: cleanPem(certificate), key: cleanPem(key), passphrase: words.get("sslpassword") }),
      // As in libpq, `require` also verifies the certificate if a CA is configured.
      rejectUnauthorized: mode.startsWith("verify") || (mode === "require" && authority !== undefined),
      ...(mode !== "verify-full" && { checkServerIdentity: () => undefined }),
    },
  };
  return mode === "prefer" || mode === "allow" ? [secure, plain] : [secure];
}

/** Vault passes these parameters to the server, which ignores their case. The role's schema comes first. */
function schemaOptions(words: ReadonlyMap<string, string>): string[] {
  return [...words]
    .filter(([name, value]) => value && /^(?:search_path|role)$/i.test(name))
    .map(([name, value]) => `-c ${name}=${value.replace(/[\\ ]/g, "\\$&")}`);
}
