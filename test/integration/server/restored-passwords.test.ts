// A snapshot is older than the passwords that databases have by now.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Postgresql, postgresqlMissing } from "#test/databases/postgresql.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";
import { until } from "#test/until.ts";

test("after a restore, the passwords of static roles are set on their database again", {
  skip: postgresqlMissing(),
}, async () => {
  await using database = await Postgresql.start();
  await using server = await UnsealedServer.start({ tls: false });
  const { root } = server;
  const snapshot = (options: RequestInit) =>
    fetch(`${server.process.address}/v1/sys/storage/raft/snapshot`, {
      ...options,
      headers: { "X-Vault-Token": server.rootToken },
    });
  (await root.put("/v1/sys/mounts/database", { type: "database" })).expect(204);
  (await root.put("/v1/database/config/pg", { ...database.config, allowed_roles: "*" })).expect(204);
  await database.query("CREATE ROLE robot LOGIN PASSWORD 'first'");
  const role = { db_name: "pg", username: "robot", rotation_period: "24h" };
  (await root.put("/v1/database/static-roles/robot", role)).expect(204);
  const password = async (): Promise<string> =>
    (await root.get("/v1/database/static-creds/robot")).expect(200).data.password;

  const early = await password();
  const archive = await (await snapshot({ method: "GET" })).arrayBuffer();
  (await root.put("/v1/database/rotate-role/robot")).expect(204);
  assert.notEqual(await password(), early);
  assert.equal((await snapshot({ method: "POST", body: archive })).status, 204);
  await until("the data of the snapshot", async () => (await password()) === early || undefined);
  const login = { username: "robot", password: early };
  await until("the database takes the restored password", () => database.query("SELECT 1", login));
});
