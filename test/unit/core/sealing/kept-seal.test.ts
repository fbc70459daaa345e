import assert from "node:assert/strict";
import { test } from "node:test";
import { KEYRING_KEY } from "#core/barrier/keyring.ts";
import { type KeptSealOptions, keptSeal, NO_KEPT_SEAL } from "#core/sealing/kept-seal.ts";
import { RECOVERY_COPY_KEY } from "#core/sealing/recovery-copy.ts";
import {
  RECOVERY_KEY_KEY,
  ROOT_KEY_KEY,
  SEAL_CONFIG_KEY,
  sealConfigRecord,
} from "#core/sealing/seal-records.ts";
import { aSealedCluster, type SealedCluster } from "./stage/sealed-cluster.ts";

const configOf = (type: string) =>
  sealConfigRecord.encode({ type, shares: 5, threshold: 3, initialisedAtMs: 0 });

/** @param type of the snapshot's seal */
function restoring({ parts }: SealedCluster, type: string, options: Partial<KeptSealOptions> = {}) {
  const snapshot = { isArchivedKey: () => true, archivedConfig: configOf(type) };
  return keptSeal({ ...parts, ...snapshot, sites: [], isForced: false, ...options });
}

test("auto-unseal stays in place, with the snapshot's recovery keys", async () => {
  await using cluster = await aSealedCluster("auto");
  await cluster.unsealed();
  const { value, version } = cluster.stored(ROOT_KEY_KEY);
  assert.deepEqual(await restoring(cluster, "awskms"), {
    checks: [{ key: ROOT_KEY_KEY, version }],
    writes: [
      { key: ROOT_KEY_KEY, value },
      { key: SEAL_CONFIG_KEY, value: configOf("remote") },
    ],
  });
});

for (const type of ["awskms", "shamir"])
  test(`the current unseal keys stay in place of a snapshot's ${type} seal`, async () => {
    await using cluster = await aSealedCluster("shamir");
    await cluster.unsealed();
    assert.deepEqual((await restoring(cluster, type)).writes, [
      ...[ROOT_KEY_KEY, SEAL_CONFIG_KEY].map((key) => ({ key, value: cluster.stored(key).value })),
      ...[RECOVERY_KEY_KEY, RECOVERY_COPY_KEY].map((key) => ({ key, value: undefined })),
    ]);
  });

test("a snapshot from before the migration from Shamir needs force, and then brings its own seal", async () => {
  await using cluster = await aSealedCluster("auto");
  await cluster.unsealed();
  await assert.rejects(restoring(cluster, "shamir"), /would turn off auto-unseal/);
  assert.equal(await restoring(cluster, "shamir", { isForced: true }), NO_KEPT_SEAL);
});

test("the seal is not kept for another root key, or while the stored one is changing", async () => {
  await using cluster = await aSealedCluster("auto");
  await using other = await aSealedCluster("auto");
  await cluster.unsealed();
  assert.equal(await restoring(cluster, "awskms", { isArchivedKey: () => false }), NO_KEPT_SEAL);
  await cluster.put(KEYRING_KEY, other.stored(KEYRING_KEY).value);
  assert.equal(await restoring(cluster, "awskms"), NO_KEPT_SEAL);
});

for (const key of [ROOT_KEY_KEY, SEAL_CONFIG_KEY, KEYRING_KEY])
  test(`the seal is not kept without ${key}`, async () => {
    await using cluster = await aSealedCluster("auto");
    await cluster.unsealed();
    await cluster.put(key, undefined);
    assert.equal(await restoring(cluster, "awskms"), NO_KEPT_SEAL);
  });
