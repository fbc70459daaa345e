import assert from "node:assert/strict";
import { test } from "node:test";
import { type InitializeOptions, initialize } from "#core/sealing/initialize.ts";
import { keyBackupKey, keyBackupRecord } from "#core/sealing/quorum/new-keys.ts";
import { GuardedNode } from "#test/core-harness/guarded-node.ts";
import { aHolder } from "./stage/key-holder.ts";
import { aSealedCluster } from "./stage/sealed-cluster.ts";

const OPTIONS: InitializeOptions = {
  request: { shares: 1, threshold: 1 },
  seal: undefined,
  clusterName: "test",
  nowMs: 0,
  seeds: [],
  seedRootToken: () => "hvs.root",
};

test("only the first of two initializations is stored, with the records of other modules", async () => {
  const { commit, dependencies } = await GuardedNode.fresh();
  const epoch = dependencies.status.get("sealEpoch");
  const seeds: InitializeOptions["seeds"] = [
    (transaction) => transaction.put("core/seeded", Uint8Array.of(1)),
  ];
  assert.equal(await commit({ ...(await initialize({ ...OPTIONS, seeds })), epoch }), "committed");
  assert.equal(await commit({ ...(await initialize(OPTIONS)), epoch }), "conflict");
  assert.ok(dependencies.store.get("core/seeded"));
});

test("a seal that is down fails the initialization", async () => {
  const { peer, seal } = await GuardedNode.fresh();
  peer.isDown = true;
  await assert.rejects(initialize({ ...OPTIONS, seal }), { code: "upstream_failed" });
});

test("the root token is encrypted for its holder, and an invalid PGP key is rejected", async () => {
  const holder = await aHolder();
  const tokenFor = async (rootTokenPgpKey: string) =>
    (await initialize({ ...OPTIONS, request: { ...OPTIONS.request, rootTokenPgpKey } })).rootToken;
  assert.equal(await holder.decrypt(await tokenFor(holder.key)), "hvs.root");
  assert.equal(await tokenFor(""), "hvs.root");
  await assert.rejects(tokenFor("AAAA"), { code: "invalid_request", message: /error parsing PGP key/ });
});

test("each share is encrypted for its holder, and backed up only on request", async () => {
  const holder = await aHolder();
  const request = { pgpKeys: [holder.key, holder.key] };
  await using cluster = await aSealedCluster("auto", { ...request, backsUpRecoveryKeys: true });
  await cluster.start(cluster.parts.seal).enter(await Promise.all(cluster.keys.map(holder.decrypt)));
  const key = keyBackupKey("recovery");
  const backup = keyBackupRecord.decode(cluster.parts.barrier.decrypt(key, cluster.stored(key).value));
  assert.deepEqual(Object.values(backup.keys), [
    cluster.keys.map((text) => Uint8Array.fromBase64(text).toHex()),
  ]);
  await using other = await aSealedCluster("auto", request);
  assert.equal(other.parts.store.get(key), undefined);
});
