// Display names and suggested form values for each database type.

interface DatabaseKind {
  readonly name: string;
  /** The name that the cases of fields use, if different. */
  readonly described?: string;
  /** An initial connection URL. Without one, `fields` specify the server. */
  readonly address?: string;
  /** Space-separated names. */
  readonly fields?: string;
  /** Statements that create an account. */
  readonly statements?: string;
}

const POSTGRESQL = `CREATE ROLE "{{name}}" LOGIN PASSWORD '{{password}}' VALID UNTIL '{{expiration}}'`;
const REDIS = { described: "Redis", fields: "host port tls", statements: '["~*", "+@read"]' };

/** Keyed by plugin name prefix. */
const KINDS: Readonly<Record<string, DatabaseKind>> = {
  postgresql: {
    name: "PostgreSQL",
    address: "postgresql://{{username}}:{{password}}@localhost:5432/postgres",
    statements: POSTGRESQL,
  },
  mysql: {
    name: "MySQL",
    address: "{{username}}:{{password}}@tcp(localhost:3306)/",
    statements: "CREATE USER '{{name}}'@'%' IDENTIFIED BY '{{password}}'",
  },
  mongodb: {
    name: "MongoDB",
    address: "mongodb://{{username}}:{{password}}@localhost:27017/admin",
    statements: '{"db": "admin", "roles": [{"role": "readAnyDatabase"}]}',
  },
  mssql: {
    name: "SQL Server",
    address: "sqlserver://{{username}}:{{password}}@localhost:1433",
    statements:
      "CREATE LOGIN [{{name}}] WITH PASSWORD = '{{password}}'; CREATE USER [{{name}}] FOR LOGIN [{{name}}]",
  },
  redshift: {
    name: "Redshift",
    described: "PostgreSQL",
    address: "postgresql://{{username}}:{{password}}@localhost:5439/dev",
    statements: `CREATE USER "{{name}}" WITH PASSWORD '{{password}}' VALID UNTIL '{{expiration}}'`,
  },
  snowflake: {
    name: "Snowflake",
    address: "account.snowflakecomputing.com/db",
    statements: "CREATE USER {{name}} PASSWORD = '{{password}}' DAYS_TO_EXPIRY = {{expiration}}",
  },
  elasticsearch: {
    name: "Elasticsearch",
    fields: "url ca_cert",
    statements: '{"elasticsearch_roles": ["viewer"]}',
  },
  cassandra: {
    name: "Cassandra",
    fields: "hosts port tls",
    statements: "CREATE USER '{{username}}' WITH PASSWORD '{{password}}' NOSUPERUSER",
  },
  influxdb: {
    name: "InfluxDB",
    fields: "host port tls",
    statements: `CREATE USER "{{username}}" WITH PASSWORD '{{password}}'`,
  },
  couchbase: {
    name: "Couchbase",
    fields: "hosts tls base64pem",
    statements: '{"roles": [{"role": "ro_admin"}]}',
  },
  mongodbatlas: {
    name: "MongoDB Atlas",
    fields: "public_key private_key project_id",
    statements: '{"roles": [{"databaseName": "admin", "roleName": "readAnyDatabase"}]}',
  },
  redis: { name: "Redis", ...REDIS },
  valkey: { name: "Valkey", ...REDIS },
  "redis-elasticache": {
    name: "ElastiCache",
    fields: "url region access_key_id secret_access_key",
    statements: REDIS.statements,
  },
};

/** @returns `undefined` for external plugins */
export function databaseKind(plugin: string): DatabaseKind | undefined {
  const name = plugin.replace(/-database-plugin$/, "");
  if (Object.hasOwn(KINDS, name)) return KINDS[name];
  const [, family = "", variant = ""] = /^(mysql)-(\w+)$/.exec(name) ?? [];
  const kind = KINDS[family];
  return kind && { ...kind, described: kind.name, name: `${kind.name} (${variant})` };
}

export const FIRST_DATABASE = {
  plugin_name: "postgresql-database-plugin",
  connection_url: KINDS.postgresql?.address ?? "",
};

/** Whether the value is empty or a suggestion for another type, rather than user input. */
export function isProposed(what: "address" | "statements", text: string): boolean {
  return text === "" || Object.values(KINDS).some((kind) => kind[what] === text);
}
