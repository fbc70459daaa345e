import assert from "node:assert/strict";
import { test } from "node:test";
import { Barrier } from "#core/barrier/barrier.ts";
import { ROOT_KEY_UPGRADE_KEY } from "#core/barrier/root-key-upgrade.ts";
import { changeRootKey } from "#core/sealing/root-key-change.ts";
import { SealManager } from "#core/sealing/seal-manager.ts";
import { ROOT_KEY_KEY } from "#core/sealing/seal-records.ts";
import { SealWatch } from "#core/sealing/seal-watch.ts";
import { SITE_ROOT_KEYS, type SiteRootKey } from "#core/sealing/site-root-key.ts";
import { SiteRootKeyTask } from "#core/sealing/site-root-key-task.ts";
import { SealSet } from "#seals/seal-set.ts";
import { GuardedNode } from "#test/core-harness/guarded-node.ts";
import { FakePeer, FakeRemoteSeal } from "#test/fakes/fake-remote-seal.ts";
import { aSealedCluster } from "./stage/sealed-cluster.ts";

/** Zurich, whose nodes share one store here. The cluster's copy belongs to another seal. */
async function zurich() {
  const guarded = await GuardedNode.initialised();
  await guarded.sealManager().unsealItself();
  guarded.node.status.set("leader", 1);
  const { store, status, pause } = guarded.dependencies;
  const tasks: SiteRootKeyTask[] = [];
  const sealOf = (peers: FakePeer[]) =>
    new SealSet(
      peers.map((peer, at) => ({ name: `seal${at}`, seal: new FakeRemoteSeal(peer) })),
      pause,
    );
  const write = async ({ site, copy }: SiteRootKey): Promise<void> => {
    const writes = [{ key: SITE_ROOT_KEYS + site, value: copy }];
    await guarded.commit({ epoch: status.get("sealEpoch"), checks: [], writes });
  };
  const writeCount = () => guarded.said(/stored the root key/);
  /** Starts a node with a seal for each peer, and waits until the site's nodes have reacted. */
  const start = async (peers: FakePeer[], { hasDisabledSeal = false } = {}) => {
    const options = { ...guarded.dependencies, seal: sealOf(peers), site: "zurich" };
    const task = new SiteRootKeyTask({ ...options, hasDisabledSeal, write });
    tasks.push(task);
    task.start();
    await guarded.pass(5000);
    return { task, options };
  };
  const opens = async (peer: FakePeer): Promise<boolean> => {
    const { value } = store.get(`${SITE_ROOT_KEYS}zurich`) ?? assert.fail("the site has no copy");
    return (await sealOf([peer]).unwrap(value, "root-key")).kind === "unwrapped";
  };
  const stop = async () => void (await Promise.all(tasks.map((task) => task.stop())));
  return { guarded, tasks, start, opens, writeCount, [Symbol.asyncDispose]: stop };
}

async function siteWithOwnSeals(...peers: FakePeer[]) {
  const site = await zurich();
  const { guarded } = site;
  const { task, options } = await site.start(peers);
  const stored = (times: number): Promise<void> =>
    guarded.until(`copy ${times}`, () => site.writeCount() >= times);
  /** @returns why the node stays sealed */
  const unsealAgain = (): Promise<string | undefined> => {
    guarded.node.seal();
    const migration = guarded.migration(options.seal);
    return new SealManager({ ...options, migration, quiesce: async () => {} }).unsealItself();
  };
  return { ...site, task, options, stored, unsealAgain };
}

test("a site rewraps its copy when its KMS key is recreated", async (t) => {
  const peer = new FakePeer();
  await using site = await siteWithOwnSeals(peer);
  const watch = new SealWatch({ ...site.options, checkSiteCopy: () => site.task.recheck() });
  t.after(() => watch.stop());
  peer.keys[0] = new Uint8Array(32).fill(1);
  watch.start();
  await site.stored(2);
  assert.equal(await site.unsealAgain(), undefined);
});

test("a seal that is down during a root key rotation does not keep the former key", async () => {
  const first = new FakePeer();
  await using site = await siteWithOwnSeals(first, new FakePeer());
  const { guarded, options } = site;
  first.isDown = true;
  await changeRootKey(
    { ...options, barrier: new Barrier(options), logTimeMs: () => 0 },
    { seal: guarded.seal, writes: [] },
  );
  await site.stored(2);
  const writes = [{ key: ROOT_KEY_UPGRADE_KEY, value: undefined }];
  await guarded.commit({ epoch: options.status.get("sealEpoch"), checks: [], writes });
  first.isDown = false;
  assert.equal(await site.unsealAgain(), undefined);
});

test("a site's copy stays decryptable by the disabled seal, so that a migration can be canceled", async () => {
  const [old, next] = [new FakePeer(), new FakePeer()];
  await using site = await zurich();
  await (await site.start([old])).task.stop();
  await site.start([next], { hasDisabledSeal: true });
  assert.deepEqual([await site.opens(old), await site.opens(next)], [true, true]);
});

test("a node that starts without a former seal removes it from the site's copy", async () => {
  const [old, next] = [new FakePeer(), new FakePeer()];
  await using site = await zurich();
  await (await site.start([old])).task.stop();
  await (await site.start([next], { hasDisabledSeal: true })).task.stop();
  await site.start([next]);
  assert.deepEqual([await site.opens(old), await site.opens(next)], [false, true]);
});

test("a reload that removes a seal removes it from the site's copy", async () => {
  const [old, next] = [new FakePeer(), new FakePeer()];
  await using site = await zurich();
  const { task, options } = await site.start([old, next], { hasDisabledSeal: true });
  options.seal.replace([{ name: "seal1", seal: new FakeRemoteSeal(next) }]);
  task.noteReload({ hasRemovedSeal: true });
  await site.guarded.pass(5000);
  assert.equal(await site.opens(old), false);
});

const [a, b] = [new FakePeer(), new FakePeer()];
for (const [name, first, second] of [
  ["different seals", [a], [b]],
  ["an added seal", [a], [a, b]],
  ["a removed seal", [a, b], [b]],
] as const) {
  test(`nodes with ${name} settle on a copy that each of their seals decrypts`, async () => {
    await using site = await zurich();
    const nodes = [await site.start([...first]), await site.start([...second])];
    const settled = site.writeCount();
    await site.guarded.pass(10_000);
    assert.deepEqual(
      { writes: site.writeCount(), isFullyWrapped: nodes.map(({ task }) => task.isFullyWrapped) },
      { writes: settled, isFullyWrapped: [true, true] },
    );
  });
}

test("a rotation of the KMS key replaces the copy under the old key version", async () => {
  const peer = new FakePeer();
  await using site = await siteWithOwnSeals(peer);
  peer.rotate();
  await site.options.seal.checkHealth();
  await site.task.recheck();
  await site.stored(2);
  const { value } = site.options.store.get(`${SITE_ROOT_KEYS}zurich`) ?? assert.fail("the site has no copy");
  assert.equal(site.options.seal.needsRewrap(value), false);
});

test("a site rewraps its copy with a new key when the KMS denies access to the old one", async (t) => {
  const peer = new FakePeer();
  await using site = await siteWithOwnSeals(peer);
  const watch = new SealWatch({ ...site.options, checkSiteCopy: () => site.task.recheck() });
  t.after(() => watch.stop());
  peer.disabledVersions.add(1);
  peer.rotate();
  watch.start();
  await site.stored(2);
  assert.equal(await site.unsealAgain(), undefined);
});

test("nodes that can decrypt each other's KMS key settle on a copy for both keys", async () => {
  await using site = await zurich();
  const peer = new FakePeer();
  // Each seal treats the blobs of the other as outdated, like two nodes with different `kms_key_id`s.
  for (const { options } of [await site.start([peer]), await site.start([peer])]) {
    const seal = new FakeRemoteSeal(peer);
    const wrap = seal.wrap.bind(seal);
    const own = new Set<string>();
    seal.wrap = async (secret, purpose) => {
      const made = await wrap(secret, purpose);
      if (made.kind === "wrapped") own.add(made.blob.join());
      return made;
    };
    seal.needsRewrap = (blob) => !own.has(blob.join());
    options.seal.replace([{ name: "seal0", seal }]);
  }
  for (const task of site.tasks) task.noteReload({ hasRemovedSeal: false });
  await site.guarded.pass(5000);
  const settled = site.writeCount();
  await site.guarded.pass(10_000);
  assert.equal(site.writeCount(), settled);
});

test("a site keeps its copy under a replaced key, also when the cluster's copy changes", async () => {
  const peer = new FakePeer();
  await using site = await siteWithOwnSeals(peer);
  const { store, status } = site.options;
  const [original = assert.fail()] = peer.keys.splice(0, 1, new Uint8Array(32).fill(1));
  await site.task.recheck();
  await site.stored(2);
  const writes = [{ key: ROOT_KEY_KEY, value: store.get(ROOT_KEY_KEY)?.value }];
  await site.guarded.commit({ epoch: status.get("sealEpoch"), checks: [], writes });
  await site.start([peer]);
  peer.keys[0] = original;
  assert.equal(await site.unsealAgain(), undefined);
});

test("a site stores no copy while the node is sealed, knows no leader, or has an outdated root key", async () => {
  const changes: ((node: GuardedNode["node"]) => void)[] = [
    ({ status }) => status.set("unsealed", 0),
    ({ status }) => status.set("leader", 0),
    ({ keys }) => keys.rootKey.fill(1),
  ];
  for (const change of changes) {
    await using site = await zurich();
    change(site.guarded.node);
    const { task } = await site.start([new FakePeer()]);
    await task.recheck();
    assert.deepEqual(
      [site.writeCount(), task.isFullyWrapped, site.guarded.node.logger.messages("warn")],
      [0, false, []],
    );
  }
});

test("no KMS gets the root key of a cluster that still has a Shamir seal", async () => {
  await using cluster = await aSealedCluster("shamir");
  await cluster.unsealed();
  const { guarded, parts } = cluster;
  parts.status.set("leader", 1);
  const seal = new SealSet([{ name: "a", seal: guarded.seal }], parts.pause);
  const written: SiteRootKey[] = [];
  const write = async (made: SiteRootKey) => void written.push(made);
  const task = new SiteRootKeyTask({ ...parts, seal, site: "zurich", hasDisabledSeal: false, write });
  task.start();
  await guarded.pass(2000);
  await task.stop();
  assert.deepEqual(written, []);
});

test("an outage of the site's seal is logged once, and retried every ten seconds", async () => {
  const peer = new FakePeer();
  peer.isDown = true;
  await using site = await siteWithOwnSeals(peer);
  await site.guarded.pass(10_000);
  peer.isDown = false;
  await site.guarded.pass(2000);
  assert.deepEqual([site.guarded.said(/could not be stored/), site.writeCount()], [1, 0]);
  await site.stored(1);
});

test("a site is fully wrapped only while each of its seals has decrypted the current copy", async () => {
  const [first, second] = [new FakePeer(), new FakePeer()];
  await using site = await siteWithOwnSeals(first, second);
  assert.equal(site.task.isFullyWrapped, true);
  second.isDown = true;
  await site.guarded.node.turns.during(site.task.recheck());
  assert.equal(site.task.isFullyWrapped, false);
  second.isDown = false;
  await site.task.recheck();
  await site.task.stop();
  assert.equal(site.task.isFullyWrapped, true);
  const writes = [{ key: `${SITE_ROOT_KEYS}zurich`, value: undefined }];
  await site.guarded.commit({ epoch: site.options.status.get("sealEpoch"), checks: [], writes });
  assert.equal(site.task.isFullyWrapped, false);
});
