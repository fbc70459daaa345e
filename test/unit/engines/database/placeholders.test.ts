// Statements whose placeholders would reach the database as they are written get a warning.
import assert from "node:assert/strict";
import { test } from "node:test";
import { databaseCore } from "#test/databases/database-core.ts";

const ALL = { allowed_roles: "*", username: "admin", password: "pw", verify_connection: false };
const MYSQL = {
  ...ALL,
  plugin_name: "mysql-database-plugin",
  connection_url: "{{username}}:{{password}}@tcp(db)/",
};
const REDIS = { ...ALL, plugin_name: "redis-database-plugin", host: "db" };
const STATIC = { db_name: "sql", username: "robot", rotation_period: "1h", skip_import_rotation: true };

for (const [path, settings, field, statement, warning] of [
  [
    "roles/a",
    { db_name: "sql" },
    "creation",
    "'{{ name }}' '{{ password }}'",
    "{{ name }}, {{ password }}; write exactly {{name}}, {{password}}",
  ],
  ["roles/a", { db_name: "sql" }, "creation", "'{{.Password}}'", "{{.Password}}; write exactly {{password}}"],
  ["roles/a", { db_name: "sql" }, "creation", "'{{name}}' '{{password}}' '{{1,2},{3,4}}' '{{5}}'", undefined],
  ["roles/a", { db_name: "sql" }, "revocation", "'{{name}}' '{{expiration}}'", "{{expiration}}"],
  ["roles/a", { db_name: "sql" }, "rollback", "'{{Name}}'", "{{Name}}; write exactly {{name}}"],
  ["roles/a", { db_name: "sql" }, "renew", "'{{expiration}}' '{{password}}'", "{{password}}"],
  ["roles/a", { db_name: "redis" }, "creation", '["~app:{{name}}:*"]', "{{name}}"],
  ["static-roles/a", STATIC, "rotation", "'{{password }}'", "{{password }}; write exactly {{password}}"],
  ["config/sql", MYSQL, "root_rotation", "'{{PASSWORD}}'", "{{PASSWORD}}; write exactly {{password}}"],
] as const)
  test(`${field}_statements ${statement}`, async () => {
    const core = await databaseCore();
    await core.post("database/config/sql", MYSQL);
    await core.post("database/config/redis", REDIS);
    const saved = await core.post(`database/${path}`, { ...settings, [`${field}_statements`]: [statement] });
    assert.deepEqual(saved.errors, []);
    assert.deepEqual(
      saved.warnings,
      warning ? [`${field}_statements: there is no value for ${warning}`] : [],
    );
  });
