// Three real nodes whose seal is shares: they join once they are given the keys, and replicate and vote while sealed.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { MAX_UPGRADES, ROOT_KEY_UPGRADE_KEY } from "#core/barrier/root-key-upgrade.ts";
import { stateDirectory } from "#storage/disk/state-directory.ts";
import { LevelStore } from "#storage/level/level-store.ts";
import { startCluster, unseal } from "#test/cluster/start-cluster.ts";
import { writeUntilTaken } from "#test/cluster/write-until.ts";
import { assertRejected } from "#test/security/rejection.ts";
import { until } from "#test/until.ts";

const cluster = await startCluster({ nodes: 3, seal: "shamir" });
after(() => cluster[Symbol.asyncDispose]());

test("a node that missed changes of the unseal keys follows them; after too many it seals itself and takes today's", async () => {
  const root = cluster.root(await cluster.leader());
  const [late] = await cluster.followers();
  assert.ok(late !== undefined);
  let [key] = cluster.keys;
  const miss = async (changes: number): Promise<void> => {
    const leader = await cluster.leader();
    const from = leader.output.length;
    late.signal("SIGSTOP");
    // Changes that are on their way to it already would lead it to the later ones.
    await leader.printed(new RegExp(`no connection to a member: member=${late.name}`), from);
    try {
      for (let change = 0; change < changes; change++) {
        const parameters = { secret_shares: 1, secret_threshold: 1 };
        const { nonce } = (await root.put("/v1/sys/rotate/root/init", parameters)).expect(200).data;
        const { data } = (await root.put("/v1/sys/rotate/root/update", { key, nonce })).expect(200);
        [key] = data.keys_base64;
      }
      await writeUntilTaken(root, `/v1/sys/mounts/after-${changes}`, { type: "kv" });
    } finally {
      late.signal("SIGCONT");
    }
  };
  await miss(2);
  await until("it serves what came after", async () => {
    const response = await cluster.root(late).get("/v1/sys/mounts/after-2");
    return response.status === 200 || undefined;
  });
  // All have followed: who steals a disk and has an old root key learns nothing by it.
  await until("the way to the new root key is taken away", () => late.whileCopied(isWithoutUpgrades));
  await miss(MAX_UPGRADES + 1);
  await late.printed(/encrypted with a new root key/);
  await until(
    "it is sealed",
    async () => (await late.client.get("/v1/sys/health")).status === 503 || undefined,
  );
  cluster.keys = [key ?? ""];
  await unseal(cluster, late);
  await cluster.whole();
});

test("sealed nodes vote: one key typed once is enough to serve again", async () => {
  const first = cluster.node(0);
  await writeUntilTaken(cluster.root(first), "/v1/sys/mounts/kv", { type: "kv" });
  await writeUntilTaken(cluster.root(first), "/v1/kv/a", { n: 1 });

  await Promise.all(cluster.nodes.map((node) => node.end("SIGKILL")));
  await Promise.all(cluster.nodes.map((node) => node.start()));
  for (const node of cluster.nodes) {
    const { initialized, sealed } = (await node.client.get("/v1/sys/seal-status")).json;
    assert.deepEqual({ initialized, sealed }, { initialized: true, sealed: true });
    assert.equal((await cluster.root(node).get("/v1/kv/a")).status, 503);
  }
  const last = cluster.node(2);
  await unseal(cluster, last);
  // The other two are sealed: this one leads by their votes, and commits by their logs.
  assert.equal(await cluster.leader(), last);
  assert.equal((await cluster.root(last).get("/v1/kv/a")).expect(200).data.n, 1);
  await writeUntilTaken(cluster.root(last), "/v1/kv/b", { n: 2 });
  const sealed = cluster.node(0);

  // A lost disk needs nothing but the unseal key.
  await sealed.end("SIGKILL");
  sealed.loseDisk();
  await sealed.start();
  await unseal(cluster, sealed);
  await unseal(cluster, cluster.node(1));
  await cluster.whole();

  // Nobody is served what a node knew when it was removed.
  const removal = { server_id: sealed.name };
  const leader = cluster.root(await cluster.leader());
  (await leader.put("/v1/sys/storage/raft/remove-peer", removal)).expect(204);
  await until("it says that it was removed", async () => {
    return (await sealed.client.get("/v1/sys/health")).status === 530 || undefined;
  });
  const rejected = await sealed.client.put("/v1/sys/unseal", { key: cluster.keys[0] });
  assertRejected(rejected, 503, /^this node was removed from its cluster: it can join again/);
});

async function isWithoutUpgrades(dataDirectory: string): Promise<true | undefined> {
  const options = { directory: stateDirectory(dataDirectory), cacheBytes: 1 << 20, mustExist: true };
  await using store = await LevelStore.open(options);
  return store.get(ROOT_KEY_UPGRADE_KEY) === undefined || undefined;
}

test("a node that is told to join is initialized from then on, and the response to its last key describes it", async () => {
  await using cluster = await startCluster({ nodes: 1, seal: "shamir", keys: { shares: 3, threshold: 2 } });
  const node = await cluster.add({ storage: "" });
  await node.start();
  const leader = { leader_api_addr: cluster.node(0).address };
  const joined = await node.client.put("/v1/sys/storage/raft/join", leader);
  assert.deepEqual(joined.expect(200).json, { joined: true });

  const health = await node.client.get("/v1/sys/health");
  assert.deepEqual([health.status, health.json.initialized, health.json.sealed], [503, true, true]);
  assert.deepEqual((await node.client.get("/v1/sys/init")).json, { initialized: true });
  assert.equal(
    (await node.client.put("/v1/sys/init", { secret_shares: 1, secret_threshold: 1 })).status,
    400,
  );
  const responses = [];
  for (const key of cluster.keys.slice(0, 2)) {
    const { initialized, sealed, t, n } = (await node.client.put("/v1/sys/unseal", { key })).expect(200).json;
    responses.push({ initialized, sealed, t, n });
  }
  const known = { initialized: true, t: 2, n: 3 };
  assert.deepEqual(responses, [
    { ...known, sealed: true },
    { ...known, sealed: false },
  ]);
  await until("it hears the leader", async () => {
    const { status, json } = await node.client.get("/v1/sys/health");
    return (
      (status === 429 && json.ha_connection_healthy && json.last_request_forwarding_heartbeat_ms < 1000) ||
      undefined
    );
  });
});
