import assert from "node:assert/strict";
import { test } from "node:test";
import { Barrier } from "#core/barrier/barrier.ts";
import { ROOT_KEY_UPGRADE_KEY } from "#core/barrier/root-key-upgrade.ts";
import { changeRootKey } from "#core/sealing/root-key-change.ts";
import { SealManager } from "#core/sealing/seal-manager.ts";
import { SealWatch } from "#core/sealing/seal-watch.ts";
import { SITE_ROOT_KEYS, type SiteRootKey, SiteRootKeyTask } from "#core/sealing/site-root-key.ts";
import { SealSet } from "#seals/seal-set.ts";
import { FakePeer, FakeRemoteSeal } from "#test/fakes/fake-remote-seal.ts";
import { GuardedNode } from "./guarded-node.ts";

/** An unsealed node of zurich, with a seal for each peer. The cluster's copy belongs to another seal. */
async function siteWithOwnSeals(...peers: FakePeer[]) {
  const guarded = await GuardedNode.initialised();
  await guarded.sealManager().unsealItself();
  guarded.node.status.set("leader", 1);
  const members = peers.map((peer, at) => ({ name: `seal${at}`, seal: new FakeRemoteSeal(peer) }));
  const seal = new SealSet(members, guarded.dependencies.pause);
  const options = { ...guarded.dependencies, seal, site: "zurich" };
  const write = async ({ site, copy }: SiteRootKey): Promise<void> => {
    const writes = [{ key: SITE_ROOT_KEYS + site, value: copy }];
    await guarded.commit({ epoch: options.status.get("sealEpoch"), checks: [], writes });
  };
  const task = new SiteRootKeyTask({ ...options, write });
  task.start();
  const stored = (times: number): Promise<void> =>
    guarded.until(`copy ${times}`, () => guarded.said(/stored the root key/) >= times);
  await stored(1);
  /** @returns why the node stays sealed */
  const unsealAgain = (): Promise<string | undefined> => {
    guarded.node.seal();
    const migration = guarded.migration(seal);
    return new SealManager({ ...options, migration, quiesce: async () => {} }).unsealItself();
  };
  return { guarded, options, stored, unsealAgain, [Symbol.asyncDispose]: () => task.stop() };
}

test("a site rewraps its copy when its KMS key is recreated", async (t) => {
  const peer = new FakePeer();
  await using site = await siteWithOwnSeals(peer);
  const watch = new SealWatch(site.options);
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
  const config = guarded.sealManager().config();
  assert.ok(config);
  first.isDown = true;
  await changeRootKey(
    { ...options, barrier: new Barrier(options), logTimeMs: () => 0 },
    { seal: guarded.seal, config, writes: [] },
  );
  await site.stored(2);
  const writes = [{ key: ROOT_KEY_UPGRADE_KEY, value: undefined }];
  await guarded.commit({ epoch: options.status.get("sealEpoch"), checks: [], writes });
  first.isDown = false;
  assert.equal(await site.unsealAgain(), undefined);
});
