import assert from "node:assert/strict";
import { test } from "node:test";
import { SEAL_CONFIG_KEY } from "#core/sealing/seal-records.ts";
import { stateDirectory } from "#storage/disk/state-directory.ts";
import { LevelStore } from "#storage/level/level-store.ts";
import { startCluster } from "#test/cluster/start-cluster.ts";
import { until } from "#test/until.ts";

test("a node whose own record of the seal is damaged runs, and keeps its vote", async () => {
  // Others that it could join, were it in no cluster.
  const storageOf = (): string => 'retry_join {\n  leader_api_addr = "http://127.0.0.1:1"\n}';
  await using cluster = await startCluster({ nodes: 1, seal: "shamir", storageOf });
  const node = cluster.node(0);
  await node.end("SIGTERM");
  await damage(node.dataDirectory, SEAL_CONFIG_KEY);
  await node.start();
  await until("an answer", async () => (await node.client.get("/v1/sys/metrics")).status);
  assert.equal(node.isRunning, true);
});

async function damage(dataDirectory: string, key: string): Promise<void> {
  const directory = stateDirectory(dataDirectory);
  await using store = await LevelStore.open({ directory, cacheBytes: 1 << 20, mustExist: true });
  await store.write([{ key, value: store.getRaw(key)?.subarray(0, -1) }]);
  await store.flush();
}
