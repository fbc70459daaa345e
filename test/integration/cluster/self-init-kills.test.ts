// Starts three empty nodes together and kills them at seeded random times.
// Every fifth seed uses PostgreSQL as shared storage.

import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import {
  declaredRequest,
  oneReadyCluster,
  rootTokenCount,
  SELF_INIT_ENV,
  selfInitConfig,
} from "#test/cluster/self-init.ts";
import { startNodes, type TestCluster } from "#test/cluster/start-cluster.ts";
import { Postgresql, postgresqlMissing } from "#test/databases/postgresql.ts";
import { seededRandom } from "#test/seeded-random.ts";
import { seedsToTry } from "#test/seeds.ts";
import { until } from "#test/until.ts";

const MOUNTS = 40;
const KILLS = 3;
const STEPS = [
  /^/,
  /^/,
  /initialized the cluster|vault is unsealed/,
  /setup\.policy|setup\.kv/,
  /setup\.kv[23]\d/,
];
const mounts = Array.from({ length: MOUNTS }, (_, at) =>
  declaredRequest(`kv${at}`, `sys/mounts/kv${at}`, '{ type = "kv" }'),
);
const config = selfInitConfig(mounts.join(""));

for (const seed of seedsToTry(2)) {
  test(`seed ${seed}: random kills during the first start leave one fully configured cluster`, async () => {
    const random = seededRandom(seed);
    await using database = seed % 5 === 0 && !postgresqlMissing() ? await Postgresql.start() : undefined;
    const url = `postgres://postgres:root-pw@127.0.0.1:${database?.port}/postgres`;
    const sharedStorage = database && `storage "postgresql" { connection_url = "${url}" }`;
    await using cluster = await startNodes({ nodes: 3, config, sharedStorage, envOf: () => SELF_INIT_ENV });
    using _requests = database && requestInit(cluster);
    for (let kill = 0; kill < KILLS; kill++) {
      // The election takes most of the time, so some kills wait for a later step.
      const step = STEPS[random.below(STEPS.length)] ?? /^/;
      await until(step.source, () => step.test(cluster.output), 120_000, 20);
      await delay(random.below(100));
      // The first node wins the election, so it has the most to lose.
      await cluster.node(random.below(2) * random.below(3)).restart("SIGKILL");
    }
    const admin = await oneReadyCluster(cluster).catch((error) => assert.fail(`${error}\n${cluster.output}`));
    const found = Object.keys((await admin.get("/v1/sys/mounts")).expect(200).data);
    assert.equal(found.filter((path) => path.startsWith("kv")).length, MOUNTS);
    assert.equal(await rootTokenCount(admin), 0);
    assert.ok((cluster.output.match(/initialized the cluster/g) ?? []).length <= 1);
  });
}

/** Empty external storage is initialized only on request, and a kill may end any request. */
function requestInit(cluster: TestCluster) {
  return setInterval(
    () =>
      void cluster
        .node(0)
        .client.put("/v1/sys/init", {})
        .catch(() => {}),
    500,
  );
}
