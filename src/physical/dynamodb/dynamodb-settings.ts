// storage "dynamodb": the log is in a table of DynamoDB. Same keys as in Vault.
import { readAwsCredentials } from "#integrations/cloud-config/aws-credentials.ts";
import { ignored, overriddenByForeign, type StanzaShape, used } from "#lib/config-reader/key-table.ts";
import type { SettingsOf, Stanza } from "#lib/config-reader/stanza.ts";
import { AWS_STORAGE_KEYS, DEFAULT_REGION, SESSION_NAME } from "../aws-keys.ts";
import { COMMON_KEYS, readMaxConnections } from "../store-keys.ts";

export type DynamodbStoreOptions = SettingsOf<typeof readDynamodb>;

const TABLE = "vault-dynamodb-backend";
const TABLE_NAME = /^[\w.-]{3,255}$/;
/** As in Vault. */
const CAPACITY = 5;
/** The leader's lock is written two or three times a second. */
const SMALL_CAPACITY = 10;

export const DYNAMODB_STORAGE = {
  title: 'storage "dynamodb"',
  description: "Stores the cluster's log in a DynamoDB table. Nodes need no volumes.",
  keys: {
    table: used("Table name. Created if permitted.", {
      defaultValue: JSON.stringify(TABLE),
      ...overriddenByForeign("AWS_DYNAMODB_TABLE"),
    }),
    endpoint: used("URL of DynamoDB or a compatible service.", {
      defaultValue: "the regional endpoint",
      ...overriddenByForeign("AWS_DYNAMODB_ENDPOINT"),
    }),
    region: used("Region of the table.", {
      defaultValue: JSON.stringify(DEFAULT_REGION),
      ...overriddenByForeign("AWS_DYNAMODB_REGION", "AWS_REGION", "AWS_DEFAULT_REGION"),
    }),
    billing_mode: used('For a new table: "PAY_PER_REQUEST" or "PROVISIONED".', {
      defaultValue: '"PAY_PER_REQUEST", or "PROVISIONED" if a capacity is set',
      ...overriddenByForeign("AWS_DYNAMODB_BILLING_MODE"),
    }),
    read_capacity: used("Read capacity of a new provisioned table.", {
      defaultValue: String(CAPACITY),
      ...overriddenByForeign("AWS_DYNAMODB_READ_CAPACITY"),
    }),
    write_capacity: used("Write capacity of a new provisioned table.", {
      defaultValue: String(CAPACITY),
      ...overriddenByForeign("AWS_DYNAMODB_WRITE_CAPACITY"),
    }),
    dynamodb_allow_updates: ignored("existing tables are not changed; use AWS tools"),
    dynamodb_max_retries: ignored("requests are retried until their deadline"),
    ...AWS_STORAGE_KEYS,
    ...COMMON_KEYS,
  },
} satisfies StanzaShape;

type DynamodbKey = keyof (typeof DYNAMODB_STORAGE)["keys"];

export function readDynamodb(stanza: Stanza<DynamodbKey>) {
  const table = stanza.word("table") ?? TABLE;
  if (!TABLE_NAME.test(table)) stanza.error("table", "must be 3 to 255 letters, digits and . _ -");
  const region = stanza.word("region") ?? DEFAULT_REGION;
  return {
    /** URL; `undefined`: that of the region. */
    endpoint: readEndpoint(stanza),
    table,
    region,
    credentials: readAwsCredentials(stanza, SESSION_NAME, region),
    /** Capacity of a new table, in units per second; `undefined`: on-demand billing. */
    capacity: readCapacity(stanza),
    maxConnections: readMaxConnections(stanza),
  };
}

function readCapacity(stanza: Stanza<DynamodbKey>) {
  // 0 means the default, as in Vault.
  const read = stanza.integer("read_capacity", { min: 0 }) || undefined;
  const write = stanza.integer("write_capacity", { min: 0 }) || undefined;
  const isSet = read !== undefined || write !== undefined;
  const mode = stanza.wordOf("billing_mode", ["pay_per_request", "provisioned"] as const);
  if (mode === "pay_per_request" || (mode === undefined && !isSet)) return undefined;
  const capacity = { read: read ?? CAPACITY, write: write ?? CAPACITY };
  if (capacity.write < SMALL_CAPACITY)
    stanza.warn("write_capacity", `is small: the leader's lock alone uses 3 of ${capacity.write} units`);
  return capacity;
}

function readEndpoint(stanza: Stanza<DynamodbKey>): string | undefined {
  const given = stanza.word("endpoint");
  if (given === undefined) return undefined;
  const text = given.includes("://") ? given : `https://${given}`;
  if (URL.canParse(text)) return text;
  stanza.error("endpoint", "must be a host or a URL such as http://localhost:8000");
  return undefined;
}
