// storage "postgresql": the log is in a database. Same keys as in Vault.
import { utf8Text } from "#lib/base/bytes.ts";
import { ignored, overriddenBy, type StanzaShape, used } from "#lib/config-reader/key-table.ts";
import type { Stanza } from "#lib/config-reader/stanza.ts";
import { storageAddressWords } from "#lib/sql/postgresql-address.ts";
import { COMMON_KEYS, readMaxConnections } from "../store-keys.ts";
import { restrictionsOf, UnenforcedRestriction } from "./restrictions.ts";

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

type PostgresqlStanza = Stanza<keyof (typeof POSTGRESQL_STORAGE)["keys"]>;

export function readPostgresql(stanza: PostgresqlStanza) {
  const connectionUrl = stanza.secret("connection_url");
  const table = stanza.word("table") ?? "vault_kv_store";
  const maxConnections = readMaxConnections(stanza);
  if (connectionUrl !== undefined && connectionUrl.length > 0) {
    checkRestrictions(utf8Text(connectionUrl.reveal()), stanza);
    return { connectionUrl, table, maxConnections };
  }
  stanza.error("connection_url", "is required, here or as VAULT_PG_CONNECTION_URL");
  return undefined;
}

function checkRestrictions(url: string, stanza: PostgresqlStanza): void {
  try {
    restrictionsOf(storageAddressWords(url), (name) => stanza.context.environment.exactly(name)?.value);
  } catch (error) {
    // Opening the store reports an invalid URL.
    if (error instanceof UnenforcedRestriction) stanza.error("connection_url", error.message);
  }
}
