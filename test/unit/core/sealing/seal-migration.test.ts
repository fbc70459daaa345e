import assert from "node:assert/strict";
import { test } from "node:test";
import { AutoUnsealer } from "#core/sealing/auto-unsealer.ts";
import { SealManager } from "#core/sealing/seal-manager.ts";
import { SealMigration } from "#core/sealing/seal-migration.ts";
import { ROOT_KEY_KEY, SEAL_CONFIG_KEY, sealConfigRecord } from "#core/sealing/seal-records.ts";
import { SealWatch } from "#core/sealing/seal-watch.ts";
import { rootKeyForSites, SITE_ROOT_KEYS } from "#core/sealing/site-root-key.ts";
import { Secret } from "#lib/base/secret.ts";
import { decodeKeyText } from "#seals/key-text.ts";
import { LocalSeal } from "#seals/local-seal.ts";
import { SealSet } from "#seals/seal-set.ts";
import { STATIC } from "#seals/static-seal.ts";
import { GuardedNode } from "#test/core-harness/guarded-node.ts";
import { FakePeer, FakeRemoteSeal } from "#test/fakes/fake-remote-seal.ts";

const typeOf = ({ node }: GuardedNode) =>
  sealConfigRecord.decode(node.disk.store.get(SEAL_CONFIG_KEY)?.value ?? new Uint8Array(0)).type;

/** A node whose configuration wants users with shares, and whose root key lies under the seal far away. */
async function onItsWayToShares() {
  const guarded = await GuardedNode.initialised();
  const migration = guarded.migration(undefined, guarded.seal);
  // A seal that is left out would be the one far away.
  const options = { ...guarded.dependencies, seal: undefined, migration, quiesce: async () => {} };
  const sealManager = new SealManager(options);
  const enterKeys = async () => {
    for (const key of guarded.recoveryKeys) await sealManager.submit(key, "migrate");
  };
  return { guarded, sealManager, enterKeys, [Symbol.asyncDispose]: () => migration.stop() };
}

test("a follower is unsealed by the old keys at once; the root key moves when it leads", async () => {
  await using stage = await onItsWayToShares();
  const { guarded, sealManager } = stage;
  guarded.node.status.setRole("follower");
  await stage.enterKeys();
  assert.equal(sealManager.isSealed, false);
  await guarded.pass(5000);
  assert.equal(typeOf(guarded), "remote");
  guarded.node.status.setRole("leader");
  await guarded.until("it has moved", () => typeOf(guarded) === "shamir");
  await guarded.until("it is said", () => guarded.said(/moved the root key to the new seal/) === 1);
});

test("a seal in between takes the keys out of its hands: nothing moves", async () => {
  await using stage = await onItsWayToShares();
  const { guarded, sealManager } = stage;
  guarded.node.status.setRole("follower");
  await stage.enterKeys();
  await sealManager.seal();
  guarded.node.status.setRole("leader");
  await guarded.pass(5000);
  assert.equal(typeOf(guarded), "remote");
});

test("another node was quicker: nothing is left to do", async () => {
  await using stage = await onItsWayToShares();
  const { guarded } = stage;
  guarded.node.status.setRole("follower");
  await stage.enterKeys();
  guarded.node.status.setRole("leader");
  const stored = guarded.node.disk.store.get(ROOT_KEY_KEY);
  assert.ok(stored);
  await guarded.commit({
    epoch: guarded.node.status.get("sealEpoch"),
    checks: [],
    writes: [{ key: ROOT_KEY_KEY, value: stored.value }],
  });
  await guarded.until(
    "it is said",
    () => guarded.said(/another node has already moved or changed the root key/) === 1,
  );
  assert.equal(typeOf(guarded), "remote");
});

test("with the old seal out of reach nothing has happened, and the keys may be entered again", async () => {
  await using stage = await onItsWayToShares();
  const { guarded, sealManager } = stage;
  guarded.peer.isDown = true;
  await assert.rejects(stage.enterKeys(), /the remote seal cannot be used: the peer refuses connections/);
  assert.equal(sealManager.isSealed, true);
  guarded.peer.isDown = false;
  await stage.enterKeys();
  assert.equal(sealManager.isSealed, false);
});

test("the last node is given its keys as all others were, with the root key in its new place already", async () => {
  await using stage = await onItsWayToShares();
  const { guarded, sealManager } = stage;
  await stage.enterKeys();
  await guarded.until("it has moved", () => typeOf(guarded) === "shamir");
  await sealManager.seal();
  assert.equal(sealManager.progress.isMigrating, false);
  await stage.enterKeys();
  assert.equal(sealManager.isSealed, false);
});

test("the keys unseal a node if the migration completes while it waits for the old seal", async (t) => {
  await using stage = await onItsWayToShares();
  const { guarded } = stage;
  guarded.node.status.setRole("follower");
  await stage.enterKeys();
  const migration = guarded.migration(undefined, guarded.seal);
  t.after(() => migration.stop());
  const unwrap = guarded.seal.unwrap.bind(guarded.seal);
  t.mock.method(guarded.seal, "unwrap", async (...given: Parameters<typeof unwrap>) => {
    guarded.node.status.setRole("leader");
    await guarded.until("the migration", () => typeOf(guarded) === "shamir");
    return unwrap(...given);
  });
  const config = stage.sealManager.config() ?? assert.fail("not initialized");
  const shares = guarded.recoveryKeys.map(decodeKeyText);
  assert.equal((await migration.run(shares, config)).length, 32);
});

test("a node on its way from shares waits for its keys without an error, and is well when they have come", async () => {
  await using shares = await onItsWayToShares();
  const { guarded } = shares;
  await shares.enterKeys();
  await guarded.until("shares guard the root key", () => typeOf(guarded) === "shamir");
  await shares.sealManager.seal();

  const migration = guarded.migration(guarded.seal);
  const sealManager = guarded.sealManager(guarded.seal, migration);
  const unsealer = new AutoUnsealer({ ...guarded.dependencies, sealManager });
  const watch = new SealWatch({
    ...guarded.dependencies,
    seal: new SealSet([{ name: "a", seal: guarded.seal }], guarded.dependencies.pause),
    isMigrating: () => migration.isInProgress,
  });
  guarded.node.status.setRole("follower");
  void unsealer.start();
  await guarded.until(
    "it says what it waits for",
    () => guarded.said(/enter them with "operator unseal -migrate"/) === 1,
  );
  for (const key of guarded.recoveryKeys) await sealManager.submit(key, "migrate");
  watch.start();
  await guarded.pass(10_000);
  guarded.node.status.setRole("leader");
  await guarded.until("it has moved", () => typeOf(guarded) === "remote");
  await guarded.pass(100_000);
  await Promise.all([unsealer.stop(), watch.stop(), migration.stop()]);
  assert.deepEqual(guarded.node.logger.messages("error"), []);
});

async function put(guarded: GuardedNode, key: string, value: Uint8Array | undefined): Promise<void> {
  await guarded.commit({ epoch: guarded.node.status.get("sealEpoch"), checks: [], writes: [{ key, value }] });
}

test("a snapshot of a Shamir cluster omits the site copy of a node that has not migrated", async () => {
  await using stage = await onItsWayToShares();
  const { guarded } = stage;
  const { store } = guarded.dependencies;
  const autoUnsealCopy = store.get(ROOT_KEY_KEY)?.value;
  await stage.enterKeys();
  await guarded.until("the migration", () => typeOf(guarded) === "shamir");
  await put(guarded, `${SITE_ROOT_KEYS}zurich`, autoUnsealCopy);
  assert.equal(await rootKeyForSites(async (key) => store.get(key), ["zurich"]), undefined);
});

/** Zurich's copy belongs to `guarded.seal`, and the cluster's copy to the seal of a former primary. */
async function afterFailover(): Promise<GuardedNode> {
  const guarded = await GuardedNode.initialised();
  await put(guarded, `${SITE_ROOT_KEYS}zurich`, guarded.dependencies.store.get(ROOT_KEY_KEY)?.value);
  const key = new Secret(new Uint8Array(32).fill(1));
  const former = await new FakeRemoteSeal(new FakePeer()).wrap(key, "root-key");
  assert.ok(former.kind === "wrapped");
  await put(guarded, ROOT_KEY_KEY, former.blob);
  return guarded;
}

test("a new site unseals with the seal of the site that took over", async () => {
  const guarded = await afterFailover();
  const { seal, dependencies } = guarded;
  const migration = guarded.migration(seal);
  const manager = new SealManager({
    ...dependencies,
    seal,
    site: "bern",
    migration,
    quiesce: async () => {},
  });
  assert.equal(await manager.unsealItself(), undefined);
});

test("a site with its own seal migrates without the former primary's seal", async (t) => {
  const guarded = await afterFailover();
  const options = { ...guarded.dependencies, seal: undefined, site: "zurich" };
  const migration = new SealMigration({ ...options, previousSeal: guarded.seal });
  t.after(() => migration.stop());
  const manager = new SealManager({ ...options, migration, quiesce: async () => {} });
  for (const key of guarded.recoveryKeys) await manager.submit(key, "migrate");
  assert.equal(manager.isSealed, false);
});

test("a rebuilt site unseals with the seal of the site that took over", async () => {
  const guarded = await afterFailover();
  const { seal, dependencies } = guarded;
  await put(guarded, `${SITE_ROOT_KEYS}geneva`, dependencies.store.get(ROOT_KEY_KEY)?.value);
  const options = { ...dependencies, seal, site: "geneva", quiesce: async () => {} };
  const manager = new SealManager({ ...options, migration: guarded.migration(seal) });
  assert.equal(await manager.unsealItself(), undefined);
});

test("a site can migrate to the seal type of the cluster's copy", async () => {
  const guarded = await afterFailover();
  const previousSeal = new LocalSeal(STATIC, [{ id: "zurich", key: new Secret(new Uint8Array(32).fill(2)) }]);
  const made = await previousSeal.wrap(new Secret(new Uint8Array(32).fill(3)), "root-key");
  assert.ok(made.kind === "wrapped");
  await put(guarded, `${SITE_ROOT_KEYS}zurich`, made.blob);
  const options = { ...guarded.dependencies, seal: guarded.seal, site: "zurich" };
  const migration = new SealMigration({ ...options, previousSeal });
  const manager = new SealManager({ ...options, migration, quiesce: async () => {} });
  await manager.unsealItself();
  assert.equal(manager.progress.isMigrating, true);
});

test("a migration to Shamir deletes the sites' copies of the root key", async () => {
  await using stage = await onItsWayToShares();
  const { guarded } = stage;
  const { store } = guarded.dependencies;
  await put(guarded, `${SITE_ROOT_KEYS}zurich`, store.get(ROOT_KEY_KEY)?.value);
  await stage.enterKeys();
  await guarded.until("the migration", () => typeOf(guarded) === "shamir");
  assert.equal(store.get(`${SITE_ROOT_KEYS}zurich`), undefined);
});

test("a leader that unsealed without keys completes the migration", async (t) => {
  const guarded = await GuardedNode.initialised();
  await guarded.sealManager().unsealItself();
  const next = new LocalSeal(STATIC, [{ id: "next", key: new Secret(new Uint8Array(32).fill(2)) }]);
  const seal = new SealSet([{ name: "next", seal: next }], guarded.dependencies.pause);
  const watch = new SealWatch({ ...guarded.dependencies, seal, previousSeal: guarded.seal });
  t.after(() => watch.stop());
  watch.start();
  await guarded.until("the migration", () => typeOf(guarded) === "static");
  guarded.node.seal();
  assert.equal(await guarded.sealManager(seal).unsealItself(), undefined);
});
