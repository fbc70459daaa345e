import assert from "node:assert/strict";
import { test } from "node:test";
import { KEYRING_KEY } from "#core/barrier/keyring.ts";
import { MAX_UPGRADES, ROOT_KEY_UPGRADE_KEY, upgradesOf } from "#core/barrier/root-key-upgrade.ts";
import { changeRootKey, type RootKeyDependencies } from "#core/sealing/root-key-change.ts";
import { ROOT_KEY_KEY, SEAL_CONFIG_KEY } from "#core/sealing/seal-records.ts";
import { aSealedCluster } from "./stage/sealed-cluster.ts";

async function aChangingCluster() {
  const cluster = await aSealedCluster("auto");
  await cluster.unsealed();
  const { parts, guarded } = cluster;
  const before = parts.keys.rootKey.toHex();
  const change = (commit: RootKeyDependencies["commit"] = parts.commit, pause = async () => {}) =>
    changeRootKey({ ...parts, commit, pause }, { seal: guarded.seal, writes: [] });
  return { ...cluster, change, hasChanged: () => parts.keys.rootKey.toHex() !== before };
}

test("an unknown outcome is a success if the new key arrives within ten seconds", async () => {
  await using cluster = await aChangingCluster();
  let late: (() => Promise<unknown>) | undefined;
  await cluster.change(
    async (proposal) => {
      late = () => cluster.parts.commit(proposal);
      return "unknown";
    },
    async () => void (await late?.()),
  );
  assert.equal(cluster.hasChanged(), true);
});

for (const [outcome, code, commits] of [
  ["unknown", "outcome_unknown", 1],
  ["busy", "not_executed", 1],
  ["conflict", "not_executed", 5],
] as const)
  test(`the outcome ${outcome} fails after ${commits} of at most 5 tries, and keeps the root key`, async (t) => {
    await using cluster = await aChangingCluster();
    const commit = t.mock.fn(async () => outcome);
    await assert.rejects(cluster.change(commit), { code });
    assert.deepEqual([commit.mock.callCount(), cluster.hasChanged()], [commits, false]);
  });

test("the root key stays while the seal is down", async () => {
  await using cluster = await aChangingCluster();
  cluster.guarded.peer.isDown = true;
  await assert.rejects(cluster.change(), { code: "upstream_failed" });
  assert.equal(cluster.hasChanged(), false);
});

for (const key of [KEYRING_KEY, SEAL_CONFIG_KEY])
  test(`the root key stays if ${key} is missing`, async () => {
    await using cluster = await aChangingCluster();
    await cluster.put(key, undefined);
    await assert.rejects(cluster.change(), { name: "VaultError" });
    assert.equal(cluster.hasChanged(), false);
  });

test("a copy of a former root key unseals for as long as its upgrade record is kept", async () => {
  await using cluster = await aChangingCluster();
  const copies = [];
  for (let change = 0; change <= MAX_UPGRADES; change++) {
    copies.push(cluster.stored(ROOT_KEY_KEY).value);
    await cluster.change();
  }
  assert.equal(upgradesOf(cluster.stored(ROOT_KEY_UPGRADE_KEY).value).length, MAX_UPGRADES);
  const unsealWith = async (copy: Uint8Array | undefined) => {
    await cluster.put(ROOT_KEY_KEY, copy);
    return cluster.start(cluster.parts.seal).manager.unsealItself();
  };
  assert.match((await unsealWith(copies[0])) ?? "", /of a former root key/);
  assert.deepEqual([await unsealWith(copies[1]), await unsealWith(copies[5])], [undefined, undefined]);
  await cluster.put(ROOT_KEY_UPGRADE_KEY, upgradesOf(cluster.stored(ROOT_KEY_UPGRADE_KEY).value)[0]);
  assert.match((await unsealWith(copies[1])) ?? "", /of a former root key/);
});
