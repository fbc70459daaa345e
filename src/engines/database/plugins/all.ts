// The supported databases, one per line.
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { DatabasePrograms } from "#sdk/logical/database-programs.ts";
import { cassandraPlugin } from "./cassandra/cassandra-plugin.ts";
import { couchbasePlugin } from "./couchbase/couchbase-plugin.ts";
import { elasticachePlugin } from "./elasticache/elasticache-plugin.ts";
import { elasticsearchPlugin } from "./elasticsearch/elasticsearch-plugin.ts";
import { influxdbPlugin } from "./influxdb/influxdb-plugin.ts";
import { mongodbPlugin } from "./mongodb/mongodb-plugin.ts";
import { mongodbatlasPlugin } from "./mongodbatlas/mongodbatlas-plugin.ts";
import { mssqlPlugin } from "./mssql/mssql-plugin.ts";
import { mysqlPlugin, oldMysqlPlugin } from "./mysql/mysql-plugin.ts";
import type { DatabasePlugin } from "./plugin.ts";
import { postgresqlPlugin } from "./postgresql/postgresql-plugin.ts";
import { programPlugin } from "./program/program-plugin.ts";
import { redisPlugin } from "./redis/redis-plugin.ts";
import { redshiftPlugin } from "./redshift/redshift-plugin.ts";
import { snowflakePlugin } from "./snowflake/snowflake-plugin.ts";

const PLUGINS: readonly DatabasePlugin[] = [
  postgresqlPlugin,
  mysqlPlugin,
  oldMysqlPlugin,
  redisPlugin,
  mongodbPlugin,
  mssqlPlugin,
  elasticsearchPlugin,
  redshiftPlugin,
  cassandraPlugin,
  influxdbPlugin,
  snowflakePlugin,
  mongodbatlasPlugin,
  elasticachePlugin,
  couchbasePlugin,
] as never;

/** Vault plugins that are not built in here. */
const OTHERS = ["hana", "oracle"].map((name) => `${name}-database-plugin`);

export const PLUGIN_NAMES: readonly string[] = PLUGINS.flatMap(({ names }) => names);

/** Resolves a built-in or registered plugin. */
export function pluginOf(name: string): DatabasePlugin {
  return PLUGINS.find(({ names }) => names.includes(name)) ?? (programPlugin(name) as DatabasePlugin);
}

/** @throws VaultError invalid_request when there is none of this name */
export function requirePlugin(
  name: string,
  programs: DatabasePrograms | undefined,
  version = "",
): DatabasePlugin {
  if (PLUGIN_NAMES.includes(name) || programs?.isRegistered(name, version)) return pluginOf(name);
  // Echoes only known names.
  const reason = OTHERS.includes(name)
    ? `${JSON.stringify(name)} is not built in: register it with "vault plugin register"`
    : "there is no such plugin";
  return throwInvalid(
    `error creating database object: plugin_name: ${reason}; expected one of ${PLUGIN_NAMES.join(", ")}`,
  );
}
