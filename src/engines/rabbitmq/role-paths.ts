// rabbitmq/roles/:name
import type { JsonValue, RawJson } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { defineRoles } from "#sdk/framework/define-roles.ts";
import { StoredFolder } from "#sdk/framework/stored-folder.ts";
import { json, text } from "#sdk/logical/fields/scalars.ts";
import { type WriteCall, writes } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { RabbitMqMount } from "./connection.ts";

/** Regular expressions for names of queues and exchanges, or of routing keys. "" matches none. */
type Grants = Readonly<Record<string, string>>;
type ByName<T> = Readonly<Record<string, T>>;

export interface RoleRecord {
  /** Comma-separated. */
  tags: string;
  vhosts: ByName<Grants>;
  /** By virtual host and exchange. */
  topics: ByName<ByName<Grants>>;
}

export const storedRoles = new StoredFolder("role/", jsonRecord<RoleRecord>("rabbitmq-role", 1));
const VHOST_RIGHTS = ["configure", "write", "read"];
const TOPIC_RIGHTS = ["write", "read"];

export const roleFields = {
  name: text("Name of the role."),
  tags: text('Comma-separated user tags, such as "monitoring".'),
  vhosts: json('Permissions by virtual host: {"/": {"configure": "^tmp", "write": ".*", "read": ".*"}}'),
  vhost_topics: json(
    'Permissions by virtual host and topic exchange: {"/": {"amq.topic": {"write": ".*", "read": ".*"}}}',
  ),
};
type RoleFields = typeof roleFields;

export const rolePaths = defineRoles<RabbitMqMount>()({
  pattern: "roles/:name",
  createsWithUpdate: true,
  fields: roleFields,
  summary: "Manage a role, which defines the permissions of its users.",
  listSummary: "List roles.",
  afterDeletion: "Its users stay valid until their leases expire.",
  stored: storedRoles,
  describe: ({ tags, vhosts, topics }) => ({
    tags,
    vhosts,
    vhost_topics: Object.keys(topics).length > 0 ? topics : null,
  }),
  update: writes(saveRole, { summary: "Create or replace a role." }),
});

/** Replaces the whole role, as in Vault. */
function saveRole(_mount: RabbitMqMount, { cachedStorage, fields: sent }: WriteCall<RoleFields>): undefined {
  const vhosts = mapIn("vhosts", sent.vhosts, (rights) => grantsIn("vhosts", rights, VHOST_RIGHTS));
  const topics = mapIn("vhost_topics", sent.vhost_topics, (exchanges) =>
    mapOf("vhost_topics", exchanges, (rights) => grantsIn("vhost_topics", rights, TOPIC_RIGHTS)),
  );
  const { name = "", tags = "" } = sent;
  if (tags === "" && Object.keys(vhosts).length === 0) throwInvalid("both tags and vhosts not specified");
  storedRoles.write(cachedStorage, name, { tags, vhosts, topics });
}

/** Accepts JSON or a JSON-encoded string. */
function mapIn<T>(field: string, sent: RawJson | undefined, toValue: (value: JsonValue) => T): ByName<T> {
  let value = sent?.parse() ?? {};
  if (typeof value === "string") {
    try {
      value = value.trim() === "" ? {} : JSON.parse(value);
    } catch {
      throwInvalid(`failed to unmarshal ${field}: expected JSON`);
    }
  }
  return mapOf(field, value, toValue);
}

function mapOf<T>(field: string, value: JsonValue | undefined, toValue: (value: JsonValue) => T): ByName<T> {
  if (typeof value !== "object" || value === null || Array.isArray(value))
    throwInvalid(`${field}: expected an object, such as {"/": …}`);
  return Object.fromEntries(Object.entries(value).map(([name, one]) => [name, toValue(one)]));
}

/** A missing permission grants nothing. A misspelled one is rejected. */
function grantsIn(field: string, value: JsonValue, names: readonly string[]): Grants {
  const none = names.map((name) => [name, ""]);
  const given = mapOf(field, value, (pattern) =>
    typeof pattern === "string"
      ? pattern
      : throwInvalid(`${field}: permissions must be regular expression strings`),
  );
  const sent = Object.entries(given).map(([name, pattern]) => {
    const known = names.find((one) => one === name.toLowerCase());
    return [
      known ?? throwInvalid(`${field}: ${JSON.stringify(name)} is not one of ${names.join(", ")}`),
      pattern,
    ];
  });
  return Object.fromEntries([...none, ...sent]);
}
