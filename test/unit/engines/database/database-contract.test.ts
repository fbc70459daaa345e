// database passes the contract tests of all engines. Answers of two cores are compared, so names and passwords are not random here.
import { databaseEngine } from "#engines/database/database-engine.ts";
import { redisEverywhere } from "#test/databases/redis-in-process.ts";
import { runEngineContract } from "../../../conformance/engine-contract.ts";

const connection = {
  plugin_name: "redis-database-plugin",
  host: "redis.example",
  username: "admin",
  password: "root-pw",
  allowed_roles: "*",
  username_template: "{{.RoleName}}-account",
};

const roles = {
  "roles/main": { db_name: "main" },
  "static-roles/main": { db_name: "main", username: "robot", rotation_period: "1h" },
};

const open: typeof databaseEngine.open = (context) =>
  databaseEngine.open({ ...context, makePassword: () => "made-pw" });

// One name cannot be a role's and a static role's.
for (const [path, role] of Object.entries(roles)) {
  runEngineContract({
    name: `database with ${path}`,
    engine: { ...databaseEngine, open },
    mount: { path: "database/", type: "database" },
    egress: () => redisEverywhere(new Set(["admin", "robot"])),
    samples: { ...connection, ...role, name: "main", plugin: "redis-database-plugin" },
    // A role and a static role cannot have the same name.
    forms: {
      "roles/:name": { path: "database/roles/other", body: roles["roles/main"] },
      ...(path === "roles/main" && {
        "static-roles/:name": { path: "database/static-roles/other", body: roles["static-roles/main"] },
      }),
    },
    variants: [{ connection_url: "redis://redis.example:6379", host: undefined, port: undefined }],
    async prepare(core) {
      await core.post("database/config/main", connection);
      await core.post(`database/${path}`, role);
    },
  });
}
