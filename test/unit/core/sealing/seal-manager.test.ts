// Sealing and unsealing at the same time: the keys are there exactly while the node says that it is unsealed.
import assert from "node:assert/strict";
import { test } from "node:test";
import { AutoUnsealer } from "#core/sealing/auto-unsealer.ts";
import { initialize } from "#core/sealing/initialize.ts";
import { SealManager } from "#core/sealing/seal-manager.ts";
import type { SealPurpose, UnwrapOutcome } from "#seals/seal.ts";
import { GuardedNode } from "#test/core-harness/guarded-node.ts";
import { FakeRemoteSeal } from "#test/fakes/fake-remote-seal.ts";
import { until } from "#test/until.ts";

test("the last unseal key waits until threads have released the old keys, and then unseals", async () => {
  const guarded = await GuardedNode.initialised();
  const letGo = Promise.withResolvers<void>();
  const sealManager = guarded.sealManager(undefined, undefined, () => letGo.promise);
  assert.equal(await sealManager.unsealItself(), undefined);

  const sealing = sealManager.seal();
  const entering = guarded.recoveryKeys.map((key) => sealManager.submit(key));
  await guarded.pass(1000);
  assert.equal(sealManager.isSealed, true);
  letGo.resolve();
  await Promise.all([sealing, ...entering]);
  assert.equal(sealManager.isSealed, false);
  assert.ok(guarded.node.keys.rootKey.some((byte) => byte !== 0));
  await sealManager.submit("0011");
  await assert.rejects(sealManager.submit("no key"), /must be a valid hex or base64 string/);
});

/** Answers when it is told to. */
class SlowSeal extends FakeRemoteSeal {
  readonly asked = Promise.withResolvers<void>();
  readonly response = Promise.withResolvers<void>();

  override async unwrap(blob: Uint8Array, purpose: SealPurpose): Promise<UnwrapOutcome> {
    this.asked.resolve();
    await this.response.promise;
    return super.unwrap(blob, purpose);
  }
}

test("a seal that responds only after the node was sealed again does not unseal it", async () => {
  const guarded = await GuardedNode.initialised();
  const { status, keys, turns } = guarded.node;
  const seal = new SlowSeal(guarded.peer);
  const sealManager = guarded.sealManager(seal);
  const unsealing = sealManager.unsealItself();
  await turns.during(seal.asked.promise);
  status.add("sealEpoch", 1);
  seal.response.resolve();
  assert.match((await unsealing) ?? "", /sealed in the meantime/);
  assert.equal(sealManager.isSealed, true);
  assert.ok(keys.rootKey.every((byte) => byte === 0));
});

test("a node that learns of its removal while it unseals itself stays sealed", async () => {
  const guarded = await GuardedNode.initialised();
  const seal = new SlowSeal(guarded.peer);
  const sealManager = guarded.sealManager(seal);
  const unsealer = new AutoUnsealer({ ...guarded.dependencies, sealManager });
  const first = unsealer.start();
  await guarded.node.turns.during(seal.asked.promise);
  await sealManager.seal();
  seal.response.resolve();
  await guarded.node.turns.during(first);
  await guarded.pass(20_000);
  await unsealer.stop();
  assert.equal(sealManager.isSealed, true);
  assert.equal(guarded.said(/cannot unseal automatically; will retry/), 0);
});

test("a node that joins is unsealed when all threads read the cluster's state, and says until then what it joins", async () => {
  const guarded = await GuardedNode.fresh();
  const { status, disk } = guarded.node;
  const { checks, writes, shares } = await initialize({
    request: { shares: 1, threshold: 1 },
    seal: undefined,
    clusterName: "test",
    nowMs: guarded.node.clock.logTimeMs(),
    seeds: [],
    seedRootToken: () => "none",
  });
  const config = { type: "shamir", shares: 1, threshold: 1, initialisedAtMs: 0 };
  const migration = guarded.migration(undefined);
  const sealManager = new SealManager({
    ...guarded.dependencies,
    seal: undefined,
    migration,
    quiesce: async () => {},
  });
  sealManager.pendJoin({ config, complete: async () => {} });
  const entered = sealManager.submit(shares.base64[0] ?? "");

  // This thread has it; its index is told when the others do.
  await guarded.node.turns.during(guarded.commit({ epoch: sealManager.epoch, checks, writes }));
  const appliedIndex = status.get("appliedIndex");
  status.set("appliedIndex", 0);
  let looks = 0;
  const get = disk.store.get.bind(disk.store);
  disk.store.get = (key) => {
    looks++;
    return get(key);
  };
  await until("the seal has looked again", () => looks > 3 || undefined);
  assert.equal(sealManager.isSealed, true);
  assert.deepEqual(sealManager.progress.joining, config);

  status.set("appliedIndex", appliedIndex);
  await entered;
  assert.equal(sealManager.isSealed, false);
  assert.equal(sealManager.progress.joining, undefined);
});
