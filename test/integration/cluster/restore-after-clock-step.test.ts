// All clocks are a year ahead for a moment, and the operator then restores the last snapshot.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { FakedClocks, missingClocks } from "#test/cluster/faked-clocks.ts";
import { startCluster } from "#test/cluster/start-cluster.ts";
import { until } from "#test/until.ts";

const DAY = 86_400;

test("a restore gives tokens their true TTLs, also after a restart", { skip: missingClocks() }, async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "coffer-clocks-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const clocks = new FakedClocks(folder);
  await using cluster = await startCluster({ nodes: 3, envOf: (name) => clocks.environment(name) });
  const root = async () => cluster.root(await cluster.leader());
  const create = async (ttl: string, type = "service"): Promise<string> => {
    const body = { ttl, type, policies: ["default"], renewable: false, no_parent: true };
    return (await (await root()).put("/v1/auth/token/create", body)).expect(200).json.auth.client_token;
  };
  /** Rounded, as each node reports them; 0: the token is rejected. */
  const daysLeft = (token: string) =>
    Promise.all(
      cluster.nodes.map((node) =>
        until(`${node.name} responds`, async () => {
          const { status, data } = await node.as(token).get("/v1/auth/token/lookup-self");
          if (status === 403) return { days: 0 };
          return status === 200 ? { days: Math.ceil(data.ttl / DAY) } : undefined;
        }).then(({ days }) => days),
      ),
    );
  const setClocks = async (seconds: number): Promise<void> => {
    for (const { name } of cluster.nodes) clocks.set(name, seconds);
    await until("the step of cluster time", async () => {
      const { data } = await cluster
        .node(0)
        .as(await create("1h"))
        .get("/v1/auth/token/lookup-self");
      return Math.abs(data?.creation_time - Date.now() / 1000 - seconds) < 300 || undefined;
    });
  };

  const [lasting, expired] = [await create("720h"), await create("2s")];
  const snapshot = (await (await root()).get("/v1/sys/storage/raft/snapshot")).expect(200).bytes;
  await until("the short token's expiration", async () => (await daysLeft(expired))[0] === 0 || undefined);
  await setClocks(365 * DAY);
  await setClocks(0);
  assert.deepEqual(await daysLeft(lasting), [0, 0, 0]);
  const batch = await create("48h", "batch");

  (
    await (await root()).send({ method: "POST", path: "/v1/sys/storage/raft/snapshot", body: snapshot })
  ).expect(204);
  const expected = [30, 0, 2].map((days) => [days, days, days]);
  assert.deepEqual(await Promise.all([lasting, expired, batch].map(daysLeft)), expected);
  await Promise.all(cluster.nodes.map((node) => node.end("SIGKILL")));
  await Promise.all(cluster.nodes.map((node) => node.start()));
  await cluster.whole();
  assert.deepEqual(await Promise.all([lasting, expired, batch].map(daysLeft)), expected);
});
