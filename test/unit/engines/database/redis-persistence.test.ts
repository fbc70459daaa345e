// Redis keeps its accounts in memory, and in a file if it is told to.
import assert from "node:assert/strict";
import { test } from "node:test";
import { databaseCore } from "#test/databases/database-core.ts";
import { stopped } from "#test/databases/postgresql-core.ts";
import { RedisServer, redisMissing } from "#test/databases/redis.ts";

test("an account whose end the server cannot keep would come back with it, so its lease stays", {
  skip: redisMissing(),
}, async () => {
  await using server = await RedisServer.start();
  const core = await databaseCore(`tcp://127.0.0.1:${server.port}`);
  core.startLeaderTasks();
  const config = { ...server.config, allowed_roles: "*" };
  assert.equal((await core.post("database/config/redis", config)).status, 204);
  await core.post("database/roles/web", { db_name: "redis", default_ttl: "1h" });
  const { body } = await core.get("database/creds/web");
  // This server has no file for accounts.
  await core.post("database/config/redis", { persistence_mode: "ACLFILE" });
  const revoke = () => core.post("sys/leases/revoke", { lease_id: body.lease_id });
  const { status, errors } = await revoke();
  assert.equal(status, 502);
  assert.match(
    errors[0] ?? "",
    /persistence_mode: the server reports: ERR This .* instance is not configured to use an ACL file/,
  );
  await core.post("database/config/redis", { persistence_mode: "None" });
  assert.equal((await revoke()).status, 204);
  await stopped(core);
});
