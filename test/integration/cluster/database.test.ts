// Accounts and passwords of a real PostgreSQL while the leaders of three nodes are killed.
import assert from "node:assert/strict";
import { after, describe, test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { startCluster, type TestCluster } from "#test/cluster/start-cluster.ts";
import { writeUntilTaken } from "#test/cluster/write-until.ts";
import { Postgresql, postgresqlMissing } from "#test/databases/postgresql.ts";
import { until } from "#test/until.ts";

const ACCOUNTS = 80;
const ASKING = 8;
/** Until a client that was rejected asks again: nodes without a leader reject at once. */
const REJECTED_MS = 50;
/** Work that a killed leader has left is due 40 seconds later, and looked for once more 150 seconds after that. */
const ABANDONED_AFTER_MS = 300_000;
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
  await writeUntilTaken(root, "/v1/database/roles/reader", ROLE);

  const accountsAndLeases =
    "leaders are killed while 80 accounts are made: each account has a lease, and each lease an account";
  test(accountsAndLeases, { timeout: 600_000 }, async () => {
    const given = new Set<string>();
    const ask = async (at: number): Promise<void> => {
      for (let turn = at; given.size < ACCOUNTS; turn++) {
        const node = cluster.running[turn % cluster.running.length] ?? cluster.node(0);
        const response = await cluster
          .root(node)
          .get("/v1/database/creds/reader")
          .catch(() => undefined);
        if (response?.status === 200) given.add(response.json.data.username);
        else await delay(REJECTED_MS);
      }
    };
    const asking = Promise.all(Array.from({ length: ASKING }, (_, at) => ask(at)));
    for (const share of [0.3, 0.7]) {
      await until("some accounts", () => given.size >= share * ACCOUNTS || undefined, 120_000);
      await killLeader(cluster);
    }
    await asking;
    await cluster.whole();
    const leases = async (): Promise<string[]> => {
      const response = await cluster
        .root(cluster.node(0))
        .list("/v1/sys/leases/lookup/database/creds/reader");
      return response.status === 200 ? response.json.data.keys : [];
    };
    await until(
      "as many accounts as leases",
      async () => (await server.users()).length === (await leases()).length || undefined,
      ABANDONED_AFTER_MS,
    );
    const users = new Set(await server.users());
    assert.deepEqual(
      [...given].filter((name) => !users.has(name)),
      [],
    );
    const client = cluster.root(await cluster.leader());
    await client.put("/v1/sys/leases/revoke-prefix/database/creds/reader", { sync: false });
    await until(
      "no account",
      async () => (await server.users()).length === 0 || undefined,
      ABANDONED_AFTER_MS,
    );
    await until("no lease", async () => (await leases()).length === 0 || undefined, ABANDONED_AFTER_MS);
  });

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

  test("a leader is killed while a static role gets a new password: the stored one works", async () => {
    await server.query("CREATE ROLE robot LOGIN");
    const client = cluster.root(await cluster.leader());
    const role = { db_name: "pg", username: "robot", rotation_period: "24h" };
    await writeUntilTaken(client, "/v1/database/static-roles/robot", role);
    // Before the server has heard of the new password, and after.
    for (const killedAfterMs of [0, 30]) {
      const leader = await cluster.leader();
      const rotated = cluster
        .root(leader)
        .put("/v1/database/rotate-role/robot")
        .catch(() => undefined);
      await delay(killedAfterMs);
      await Promise.all([killLeader(cluster, leader), rotated]);
      await until(
        "the stored password works",
        async () => {
          const response = await cluster.root(await cluster.leader()).get("/v1/database/static-creds/robot");
          return response.status === 200 && (await server.query("SELECT 1", response.json.data));
        },
        60_000,
      );
    }
  });
});

async function killLeader(
  cluster: TestCluster,
  known?: Awaited<ReturnType<TestCluster["leader"]>>,
): Promise<void> {
  const leader = known ?? (await cluster.leader());
  await leader.end("SIGKILL");
  await cluster.leader();
  await leader.start();
  await cluster.whole();
}
