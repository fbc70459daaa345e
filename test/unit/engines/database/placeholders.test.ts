// Statements whose placeholders would reach the database as they are written are rejected.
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

for (const [path, settings, field, statement, literal] of [
  ["roles/a", { db_name: "sql" }, "creation", "'{{ name }}' '{{ password }}'", "{{ name }}, {{ password }}"],
  ["roles/a", { db_name: "sql" }, "creation", "'{{.Password}}'", "{{.Password}}"],
  ["roles/a", { db_name: "sql" }, "creation", "'{{name}}' '{{password}}' '{{1,2},{3,4}}' '{{5}}'", undefined],
  ["roles/a", { db_name: "sql" }, "revocation", "'{{name}}' '{{expiration}}'", "{{expiration}}"],
  ["roles/a", { db_name: "sql" }, "rollback", "'{{Name}}'", "{{Name}}"],
  ["roles/a", { db_name: "sql" }, "renew", "'{{expiration}}' '{{password}}'", "{{password}}"],
  ["roles/a", { db_name: "redis" }, "creation", '["~app:{{name}}:*"]', "{{name}}"],
  ["roles/a", { db_name: "redis" }, "creation", '["~{{_user.username}}"]', undefined],
  ["roles/a", { db_name: "later" }, "creation", "'{{own}}' '{{ password }}'", "{{ password }}"],
  ["static-roles/a", STATIC, "rotation", "'{{password }}'", "{{password }}"],
  ["config/sql", MYSQL, "root_rotation", "'{{PASSWORD}}'", "{{PASSWORD}}"],
] as const)
  test(`${field}_statements ${statement}`, async () => {
    const core = await databaseCore();
    await core.post("database/config/sql", MYSQL);
    await core.post("database/config/redis", REDIS);
    const saved = await core.post(`database/${path}`, { ...settings, [`${field}_statements`]: [statement] });
    assert.deepEqual(
      saved.errors.map((error) => error.split(": ", 2).join(": ")),
      literal ? [`${field}_statements: there is no value for ${literal}`] : [],
    );
  });

test("a role that was written before its connection issues no account with a literal placeholder", async () => {
  const core = await databaseCore();
  await core.post("database/roles/a", { db_name: "sql", creation_statements: "'{{name}}' '{{pasword}}'" });
  await core.post("database/config/sql", MYSQL);
  assert.match((await core.get("database/creds/a")).errors.join(), /no value for \{\{pasword\}\}/);
});
