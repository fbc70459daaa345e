// Which keys unseal a node, for each combination of the stored seal and the configured ones.
import assert from "node:assert/strict";
import { test } from "node:test";
import { KEYRING_KEY } from "#core/barrier/keyring.ts";
import { RECOVERY_COPY_KEY } from "#core/sealing/recovery-copy.ts";
import { lacksRecoveryKeys, RECOVERY_KEY_KEY, ROOT_KEY_KEY } from "#core/sealing/seal-records.ts";
import { Secret } from "#lib/base/secret.ts";
import { LocalSeal } from "#seals/local-seal.ts";
import { STATIC } from "#seals/static-seal.ts";
import { GuardedNode } from "#test/core-harness/guarded-node.ts";
import { FakePeer, FakeRemoteSeal } from "#test/fakes/fake-remote-seal.ts";
import { aSealedCluster, FOREIGN_KEYS, MISMATCHED_KEYS } from "./stage/sealed-cluster.ts";

const INVALID_KEY = { code: "invalid_request", message: /failed, invalid key$/ };
const aStaticSeal = () => new LocalSeal(STATIC, [{ id: "a", key: new Secret(new Uint8Array(32).fill(7)) }]);
const aRemoteSeal = () => new FakeRemoteSeal(new FakePeer());

test("a node that is not initialized accepts no key, and does not unseal itself", async () => {
  const guarded = await GuardedNode.fresh();
  const manager = guarded.sealManager();
  await assert.rejects(manager.submit(FOREIGN_KEYS[0] ?? ""), /not initialized/);
  assert.equal(await manager.unsealItself(), "it is not initialized");
  assert.deepEqual(manager.progress, { entered: 0, nonce: "", isMigrating: false });
  assert.deepEqual([manager.isJoining, lacksRecoveryKeys(guarded.dependencies.store)], [false, false]);
});

for (const kind of ["shamir", "auto"] as const) {
  test(`${kind} seal: wrong keys leave the node sealed, and the right ones still unseal it`, async () => {
    await using cluster = await aSealedCluster(kind);
    const { manager, enter } = cluster.start(cluster.parts.seal);
    for (const keys of [FOREIGN_KEYS, MISMATCHED_KEYS]) await assert.rejects(enter(keys), INVALID_KEY);
    assert.deepEqual([manager.isSealed, cluster.parts.keys.termCount], [true, 0]);
    await enter(cluster.keys);
    assert.equal(manager.isSealed, false);
  });

  test(`${kind} seal: a reset and a seal each discard the entered keys`, async () => {
    await using cluster = await aSealedCluster(kind);
    const { manager, enter } = cluster.start(cluster.parts.seal);
    for (const discard of [() => manager.reset(), () => manager.seal()]) {
      await enter(cluster.keys.slice(0, 1));
      assert.equal(manager.progress.entered, 1);
      await discard();
      assert.equal(manager.progress.entered, 0);
    }
    await enter(cluster.keys);
    assert.throws(() => manager.reset(), /vault is unsealed/);
  });

  test(`${kind} seal: sealing zeroes the keys before it returns`, async () => {
    await using cluster = await aSealedCluster(kind);
    const { manager } = await cluster.unsealed();
    await manager.seal();
    assert.deepEqual([manager.isSealed, cluster.parts.keys.termCount], [true, 0]);
  });
}

test("recovery keys do not unseal while the seal is down", async () => {
  await using cluster = await aSealedCluster("auto");
  cluster.guarded.peer.isDown = true;
  await assert.rejects(cluster.unsealed(), { code: "upstream_failed", message: /refuses connections/ });
});

test("a cluster without recovery keys accepts none", async () => {
  await using cluster = await aSealedCluster("auto", { shares: 0, threshold: 0 });
  await assert.rejects(cluster.start(cluster.parts.seal).enter(FOREIGN_KEYS), /does not accept unseal keys/);
  await using other = await aSealedCluster("auto");
  assert.deepEqual([cluster.parts.store, other.parts.store].map(lacksRecoveryKeys), [true, false]);
});

test("a node says why it does not unseal itself", async () => {
  await using cluster = await aSealedCluster("auto");
  const reasonWith = (seal?: LocalSeal | FakeRemoteSeal) => cluster.start(seal).manager.unsealItself();
  assert.equal(await reasonWith(), "it is unsealed manually with unseal keys");
  assert.match((await reasonWith(aStaticSeal())) ?? "", /by a remote seal, but .* has a static seal/);
  assert.match(
    (await reasonWith(aRemoteSeal())) ?? "",
    /does not decrypt it; if the seal's key was replaced/,
  );
});

test("an unsealed node does not ask its seal again", async () => {
  await using cluster = await aSealedCluster("auto");
  const { manager } = await cluster.unsealed();
  cluster.guarded.peer.isDown = true;
  assert.equal(await manager.unsealItself(), undefined);
});

test("a node seals itself only if its root key no longer decrypts the stored keyring", async () => {
  await using cluster = await aSealedCluster("auto");
  await using other = await aSealedCluster("auto");
  const { manager } = await cluster.unsealed();
  assert.equal(await manager.sealIfForeign(), false);
  await cluster.put(KEYRING_KEY, undefined);
  assert.equal(await manager.sealIfForeign(), false);
  await cluster.put(KEYRING_KEY, other.stored(KEYRING_KEY).value);
  assert.deepEqual([await manager.sealIfForeign(), manager.isSealed], [true, true]);
  assert.equal(await manager.sealIfForeign(), false);
});

test("keys do not unseal a keyring of another cluster", async () => {
  await using cluster = await aSealedCluster("shamir");
  await using other = await aSealedCluster("shamir");
  await cluster.put(KEYRING_KEY, other.stored(KEYRING_KEY).value);
  await assert.rejects(cluster.unsealed(), /keyring cannot be decrypted with the root key/);
  await cluster.put(ROOT_KEY_KEY, undefined);
  await assert.rejects(cluster.unsealed(), /root key is missing/);
});

test("the migrate option is required for a migration, and rejected without one", async () => {
  await using shamir = await aSealedCluster("shamir");
  await assert.rejects(shamir.start().enter(shamir.keys, "migrate"), /no migration seal found/);
  await assert.rejects(shamir.start(aRemoteSeal()).enter(shamir.keys), /'migrate' parameter must be set/);
  await using auto = await aSealedCluster("auto");
  const { seal } = auto.guarded;
  await assert.rejects(auto.start(seal).enter(auto.keys, "migrate"), /no migration seal found/);
  await assert.rejects(auto.start(aStaticSeal(), seal).enter(auto.keys), /'migrate' parameter must be set/);
});

test("a node whose configuration lacks the cluster's seal says so", async () => {
  await using cluster = await aSealedCluster("auto");
  for (const [seal, disabled] of [[], [aStaticSeal()], [undefined, aStaticSeal()]]) {
    const { enter } = cluster.start(seal, disabled);
    await assert.rejects(enter(cluster.keys), /has moved to a remote seal/);
    await assert.rejects(enter(cluster.keys, "migrate"), /keep its block in the configuration/);
  }
});

for (const [from, to] of [
  ["shamir", "static"],
  ["auto", "static"],
  ["auto", "shamir"],
] as const)
  test(`only the old keys migrate from ${from} to ${to}, and they stay valid`, async () => {
    await using cluster = await aSealedCluster(from, { recoveryUnseals: from === "auto" });
    const seal = to === "static" ? aStaticSeal() : undefined;
    const { manager, enter, migrated } = cluster.start(seal, cluster.parts.seal);
    for (const keys of [FOREIGN_KEYS, MISMATCHED_KEYS])
      await assert.rejects(enter(keys, "migrate"), INVALID_KEY);
    assert.deepEqual([manager.isSealed, manager.progress.isMigrating], [true, true]);
    await enter(cluster.keys, "migrate");
    await migrated();
    await cluster.start(seal).enter(cluster.keys);
    assert.deepEqual([manager.isSealed, manager.config()?.type], [false, to]);
    const left = [RECOVERY_KEY_KEY, RECOVERY_COPY_KEY].filter((key) => cluster.parts.store.get(key));
    assert.equal(left.length === 0, to === "shamir");
  });

test("a migration between two seals of one type is due once the new one fails to decrypt", async () => {
  await using cluster = await aSealedCluster("auto");
  const seal = aRemoteSeal();
  const isDue = async (disabled?: LocalSeal | FakeRemoteSeal) => {
    const { manager } = cluster.start(seal, disabled);
    await manager.unsealItself();
    return manager.progress.isMigrating;
  };
  assert.deepEqual(
    [await isDue(), await isDue(aStaticSeal()), await isDue(cluster.guarded.seal)],
    [false, false, true],
  );
});

test("a migration changes nothing if the new seal is down, or the disabled one has another key", async () => {
  await using cluster = await aSealedCluster("auto");
  const wrongSeal = cluster.start(undefined, aRemoteSeal());
  await assert.rejects(wrongSeal.enter(cluster.keys, "migrate"), /disabled seal cannot decrypt/);
  await using shamir = await aSealedCluster("shamir");
  shamir.guarded.peer.isDown = true;
  const { manager, migration, enter } = shamir.start(shamir.guarded.seal);
  await assert.rejects(enter(shamir.keys, "migrate"), { code: "upstream_failed" });
  assert.deepEqual([manager.isSealed, migration.isInProgress], [true, false]);
});

test("a migration is retried after a failed commit, and abandoned if the recovery keys have changed", async () => {
  await using cluster = await aSealedCluster("auto");
  const { guarded } = cluster;
  const { manager, migration, enter, migrated } = cluster.start(undefined, guarded.seal);
  const resume = guarded.node.consensus.intercept(({ checks }) =>
    checks.length > 0 ? { kind: "not-leader" } : undefined,
  );
  await enter(cluster.keys, "migrate");
  await guarded.pass(500);
  assert.equal(migration.isInProgress, true);
  await cluster.put(RECOVERY_KEY_KEY, cluster.stored(RECOVERY_KEY_KEY).value);
  resume();
  await migrated();
  assert.deepEqual(
    [manager.config()?.type, guarded.said(/keys were changed in the meantime/)],
    ["remote", 1],
  );
});

test("recovery keys replace a lost seal only if the cluster was initialized for that", async () => {
  await using auto = await aSealedCluster("auto");
  await assert.rejects(auto.start().enter(auto.keys, "recover"), /initialized without recovery_unseals/);
  await using shamir = await aSealedCluster("shamir");
  await assert.rejects(shamir.start().enter(shamir.keys, "recover"), /has unseal keys, not recovery keys/);
});

const failing = (peer: FakePeer) => new FakeRemoteSeal(Object.assign(peer, { isDown: true }));

for (const [what, sealOf, moves] of [
  ["no seal", () => undefined, true],
  ["a seal of another type", aStaticSeal, true],
  ["a seal with another key", aRemoteSeal, true],
  ["the old seal", (peer: FakePeer) => new FakeRemoteSeal(peer), false],
  ["the old seal during an outage", failing, false],
  [
    "the old seal, which denies its only key",
    (peer: FakePeer) => new FakeRemoteSeal(Object.assign(peer, { disabledVersions: new Set([1]) })),
    false,
  ],
  [
    "a new key of a seal that denies the old one",
    (peer: FakePeer) => {
      peer.rotate();
      peer.disabledVersions.add(1);
      return new FakeRemoteSeal(peer);
    },
    true,
  ],
] as const)
  test(`recovery keys unseal with ${what}, and the root key ${moves ? "moves" : "stays"}`, async () => {
    await using cluster = await aSealedCluster("auto", { recoveryUnseals: true });
    const { version } = cluster.stored(ROOT_KEY_KEY);
    const { manager, enter, migrated } = cluster.start(sealOf(cluster.guarded.peer));
    await assert.rejects(enter(FOREIGN_KEYS, "recover"), INVALID_KEY);
    await enter(cluster.keys, "recover");
    await migrated();
    assert.deepEqual([manager.isSealed, cluster.stored(ROOT_KEY_KEY).version !== version], [false, moves]);
  });

test("after a root key rotation and a rekey, the current recovery keys replace the seal", async () => {
  await using cluster = await aSealedCluster("auto", { shares: 1, threshold: 1, recoveryUnseals: true });
  const recover = (keys: readonly string[]) => cluster.start(cluster.parts.seal).enter(keys, "recover");
  await cluster.unsealed();
  await cluster.quorum.rotateRootKey();
  await recover(cluster.keys);
  const { recovery } = cluster.quorum.rekeys;
  const request = { shares: 1, threshold: 1, pgpKeys: [], backup: false, requiresVerification: false };
  const { nonce } = await recovery.start(request);
  const step = await recovery.update({ key: cluster.keys[0] ?? "", nonce });
  await assert.rejects(recover(cluster.keys), INVALID_KEY);
  await recover(step.kind === "done" ? step.result.keys.base64 : []);
  assert.equal(cluster.parts.barrier.isSealed, false);
});

test("no keys are accepted as recovery keys if none is stored", async () => {
  await using cluster = await aSealedCluster("auto");
  await cluster.put(RECOVERY_KEY_KEY, undefined);
  await assert.rejects(cluster.start(cluster.parts.seal).enter(FOREIGN_KEYS), INVALID_KEY);
});

test("a seal discards a pending migration", async () => {
  await using cluster = await aSealedCluster("auto");
  cluster.parts.status.setRole("follower");
  const { manager, migration, enter } = cluster.start(undefined, cluster.guarded.seal);
  await enter(cluster.keys, "migrate");
  await manager.seal();
  assert.equal(migration.isInProgress, false);
});
