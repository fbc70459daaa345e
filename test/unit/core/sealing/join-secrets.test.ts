import assert from "node:assert/strict";
import { test } from "node:test";
import { KEYRING_KEY } from "#core/barrier/keyring.ts";
import { clusterJoinSecret, JoinSecrets } from "#core/sealing/join-secrets.ts";
import { describeUnwrapFailure } from "#core/sealing/pending-join.ts";
import { ROOT_KEY_KEY, SEAL_CONFIG_KEY } from "#core/sealing/seal-records.ts";
import type { Seal } from "#seals/seal.ts";
import { GuardedNode } from "#test/core-harness/guarded-node.ts";
import { FakePeer, FakeRemoteSeal } from "#test/fakes/fake-remote-seal.ts";
import { aSealedCluster, FOREIGN_KEYS, MISMATCHED_KEYS, type SealedCluster } from "./stage/sealed-cluster.ts";

function secretsOf({ guarded, parts }: SealedCluster, seal: Seal | undefined): JoinSecrets {
  return new JoinSecrets({ seal, store: () => parts.store, clock: guarded.node.clock });
}

function challengeOf(cluster: SealedCluster) {
  const sealJoinSecret = () => secretsOf(cluster, cluster.parts.seal).current();
  return clusterJoinSecret({ ...cluster.parts, sealJoinSecret });
}

test("only the cluster's unseal keys open a challenge, and they unseal the state that follows", async () => {
  await using cluster = await aSealedCluster("shamir");
  await cluster.unsealed();
  const made = await challengeOf(cluster);
  const { blob, secret } = made;
  const joining = await GuardedNode.fresh();
  const manager = joining.sealManagerFor(undefined, joining.migration(undefined));
  const writes = [KEYRING_KEY, ROOT_KEY_KEY, SEAL_CONFIG_KEY].map((key) => ({
    key,
    value: cluster.stored(key).value,
  }));
  manager.pendJoin({
    config: made.seal,
    async complete(open) {
      assert.equal((await open(blob)).reveal().toHex(), secret.toHex());
      await joining.commit({ epoch: manager.epoch, checks: [], writes });
    },
  });
  const enter = async (keys: readonly string[]) => {
    for (const key of keys) await manager.submit(key);
  };
  for (const keys of [FOREIGN_KEYS, MISMATCHED_KEYS]) await assert.rejects(enter(keys), /invalid key/);
  assert.equal(manager.isJoining, true);
  await enter(cluster.keys);
  assert.deepEqual([manager.isJoining, manager.isSealed], [false, false]);
});

test("only the cluster's seal opens the challenge of an auto-unseal cluster", async () => {
  await using cluster = await aSealedCluster("auto");
  const { blob, secret, seal } = await challengeOf(cluster);
  const openWith = (own?: Seal) => cluster.start(own).manager.openJoinSecret(blob);
  assert.deepEqual(
    [seal.type, (await openWith(cluster.parts.seal)).reveal().toHex()],
    ["remote", secret.toHex()],
  );
  await assert.rejects(
    openWith(new FakeRemoteSeal(new FakePeer())),
    /challenge: the peer does not decrypt it/,
  );
  await assert.rejects(openWith(), /challenge: this node has no auto-unseal seal/);
});

test("a join secret is reused for 30 seconds, but a failure is not", async () => {
  await using cluster = await aSealedCluster("auto");
  const { peer, node } = cluster.guarded;
  const secrets = secretsOf(cluster, cluster.parts.seal);
  peer.isDown = true;
  await assert.rejects(secrets.current(), {
    code: "upstream_failed",
    message: /remote seal is not responding/,
  });
  peer.isDown = false;
  const first = await secrets.current();
  node.clock.tick(29_999);
  assert.equal(await secrets.current(), first);
  node.clock.tick(1);
  assert.notDeepEqual((await secrets.current()).secret, first.secret);
});

test("a leader without the cluster's seal issues no challenge", async () => {
  await using cluster = await aSealedCluster("shamir");
  for (const seal of [undefined, cluster.guarded.seal])
    await assert.rejects(secretsOf(cluster, seal).current(), /not configured for the cluster's shamir seal/);
});

test("a cluster with damaged seal records issues no challenge", async () => {
  await using cluster = await aSealedCluster("shamir");
  await cluster.unsealed();
  await cluster.put(ROOT_KEY_KEY, undefined);
  await assert.rejects(challengeOf(cluster), /not created by a shamir seal/);
  await cluster.put(SEAL_CONFIG_KEY, undefined);
  await assert.rejects(challengeOf(cluster), /records are missing/);
});

test("a blob of another seal or a later version is described as such", () => {
  assert.equal(describeUnwrapFailure({ kind: "other-seal", type: "awskms" }), "created by a awskms seal");
  assert.match(
    describeUnwrapFailure({ kind: "unknown-format", version: 9 }),
    /version 9 is unknown: upgrade/,
  );
});
