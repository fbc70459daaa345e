// Accounts and passwords of a real PostgreSQL on three nodes. The simulation's account stories kill their leaders.
import assert from "node:assert/strict";
import { after, describe, test } from "node:test";
import { startCluster } from "#test/cluster/start-cluster.ts";
import { writeUntilTaken } from "#test/cluster/write-until.ts";
import { Postgresql, postgresqlMissing } from "#test/databases/postgresql.ts";
import { until } from "#test/until.ts";

const ROLE = {
  db_name: "pg",
  creation_statements: `CREATE ROLE "{{name}}" LOGIN PASSWORD '{{password}}' VALID UNTIL '{{expiration}}'`,
};

describe("databases", { skip: postgresqlMissing() }, async () => {
  const [server, cluster] = await Promise.all([Postgresql.start(), startCluster({ nodes: 3 })]);
  after(() => Promise.all([server[Symbol.asyncDispose](), cluster[Symbol.asyncDispose]()]));
  process.on("exit", (code) => {
    if (code !== 0) process.stderr.write(cluster.output);
  });
  const root = cluster.root(cluster.node(0));
  await writeUntilTaken(root, "/v1/sys/mounts/database", { type: "database" });
  await writeUntilTaken(root, "/v1/database/config/pg", { ...server.config, allowed_roles: "*" });

  test("a step-down lets the creation of an account finish", async () => {
    const leader = await cluster.leader();
    const client = cluster.root(leader);
    const slow = { ...ROLE, creation_statements: [ROLE.creation_statements, "SELECT pg_sleep(2)"] };
    await writeUntilTaken(client, "/v1/database/roles/slow", slow);
    const creating = client.get("/v1/database/creds/slow");
    const sleeping = "SELECT 1 FROM pg_stat_activity WHERE wait_event = 'PgSleep'";
    await until("the statement", async () => (await server.query(sleeping)).length > 0);
    (await client.put("/v1/sys/step-down")).expect(204);
    const { lease_id } = (await creating).expect(200).json;
    assert.notEqual(await cluster.leader(), leader);
    await writeUntilTaken(client, "/v1/sys/leases/revoke", { lease_id });
  });

  test("subscribers hear of passwords that change, by a request or automatically", async () => {
    await server.query("CREATE ROLE singer LOGIN");
    const client = cluster.root(await cluster.leader());
    const listen = async (query: string) =>
      (await client.get(`/v1/sys/events/subscribe/database/rotate?${query}`)).expect(200).json.data;
    const { cursor } = await listen("wait=0");
    const role = { db_name: "pg", username: "singer", rotation_period: "5s" };
    await writeUntilTaken(client, "/v1/database/static-roles/singer", role);
    const passwords = new Set<string>();
    for (let from = cursor; passwords.size < 2;) {
      const heard = await listen(`wait=20&cursor=${from}`);
      from = heard.cursor;
      const [event] = heard.events;
      if (event === undefined) continue;
      const { name, data_path: dataPath, path } = event.data.event.metadata;
      assert.deepEqual([name, path], ["singer", "database/rotate-role/singer"]);
      passwords.add((await client.get(`/v1/${dataPath}`)).expect(200).json.data.password);
    }
    (await client.delete("/v1/database/static-roles/singer")).expect(204);
  });
});
