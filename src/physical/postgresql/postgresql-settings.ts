// storage "postgresql": the log is in a database. Same keys as in Vault.
import { utf8Text } from "#lib/base/bytes.ts";
import { ignored, overriddenBy, type StanzaShape, used } from "#lib/config-reader/key-table.ts";
import type { Environment } from "#lib/config-reader/read-context.ts";
import type { Stanza } from "#lib/config-reader/stanza.ts";
import { storageAddressWords } from "#lib/sql/postgresql-address.ts";
import { COMMON_KEYS, readMaxConnections } from "../store-keys.ts";
import { restrictionsOf } from "./restrictions.ts";

export const POSTGRESQL_STORAGE = {
  title: 'storage "postgresql"',
  description: "Stores the cluster's log in PostgreSQL. Nodes need no volumes.",
  keys: {
    connection_url: used("Connection URL or libpq keyword/value string.", {
      secret: true,
      ...overriddenBy("PG_CONNECTION_URL"),
    }),
    table: used("Table name. Created if permitted.", {
      defaultValue: '"vault_kv_store"',
    }),
    ha_table: ignored("the leader's lock is in the same table"),
    ...COMMON_KEYS,
  },
} satisfies StanzaShape;

export function readPostgresql(stanza: Stanza<keyof (typeof POSTGRESQL_STORAGE)["keys"]>) {
  const connectionUrl = stanza.secret("connection_url");
  const table = stanza.word("table") ?? "vault_kv_store";
  const maxConnections = readMaxConnections(stanza);
  if (connectionUrl !== undefined && connectionUrl.length > 0) {
    for (const name of unenforcedIn(utf8Text(connectionUrl.reveal()), stanza.context.environment))
      stanza.warn("connection_url", `${name} is ignored: Coffer cannot enforce it as configured`);
    return { connectionUrl, table, maxConnections };
  }
  stanza.error("connection_url", "is required, here or as VAULT_PG_CONNECTION_URL");
  return undefined;
}

function unenforcedIn(url: string, environment: Environment): string[] {
  try {
    return restrictionsOf(storageAddressWords(url), (name) => environment.exactly(name)?.value).unenforced;
  } catch {
    // Opening the store reports an invalid URL.
    return [];
  }
}
