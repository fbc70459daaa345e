import assert from "node:assert/strict";
import { test } from "node:test";
import { Barrier } from "#core/barrier/barrier.ts";
import { replacedKeys } from "#core/sealing/replaced-keys.ts";
import { changeRootKey } from "#core/sealing/root-key-change.ts";
import { SealWatch } from "#core/sealing/seal-watch.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
import { SealSet } from "#seals/seal-set.ts";
import { GuardedNode } from "#test/core-harness/guarded-node.ts";
import { FakePeer, FakeRemoteSeal } from "#test/fakes/fake-remote-seal.ts";

async function leader() {
  const guarded = await GuardedNode.initialised();
  const { peer, dependencies } = guarded;
  const original = peer.keys[0] ?? assert.fail();
  let watch: SealWatch | undefined;
  const check = async (): Promise<void> => {
    watch?.check();
    await guarded.pass(600);
  };
  const sealOf = (peers: Record<string, FakePeer>) =>
    new SealSet(
      Object.entries(peers).map(([name, one]) => ({ name, seal: new FakeRemoteSeal(one) })),
      dependencies.pause,
    );
  /** @returns whether it unsealed */
  const restart = async (peers: Record<string, FakePeer> = { a: peer }): Promise<boolean> => {
    await watch?.stop();
    guarded.node.seal();
    const seal = sealOf(peers);
    const failure = await guarded.sealManager(seal).unsealItself();
    watch = new SealWatch({ ...dependencies, seal });
    watch.start();
    await check();
    return failure === undefined;
  };
  await restart();
  return {
    peer,
    original,
    check,
    restart,
    replaced: () => replacedKeys(dependencies.store, []).map(({ seal }) => seal),
    rotateRootKey: () =>
      changeRootKey(
        { ...dependencies, barrier: new Barrier(dependencies), logTimeMs: () => 0 },
        { seal: sealOf({ a: peer }), writes: [] },
      ),
    rewraps: () => guarded.said(/seal's latest key/),
    [Symbol.asyncDispose]: async () => watch?.stop(),
  };
}

test("after two replacements, each of the three keys unseals, in any order", async () => {
  await using node = await leader();
  const later = [randomBytes(32), randomBytes(32)];
  for (const key of later) {
    node.peer.keys[0] = key;
    await node.check();
  }
  for (const key of [node.original, ...later, node.original]) {
    node.peer.keys[0] = key;
    assert.ok(await node.restart());
  }
});

test("a kept copy causes no further rewraps, and survives a rotation of the new key", async () => {
  await using node = await leader();
  node.peer.keys[0] = randomBytes(32);
  await node.check();
  await node.restart();
  assert.equal(node.rewraps(), 1);
  node.peer.rotate();
  await node.check();
  node.peer.keys.splice(0, 2, node.original);
  assert.ok(await node.restart());
});

test("the original key survives more replacements than the record holds", async () => {
  await using node = await leader();
  for (let round = 0; round < 35; round++) {
    node.peer.keys[0] = randomBytes(32);
    await node.check();
    await node.check();
  }
  node.peer.keys[0] = node.original;
  assert.ok(await node.restart());
});

test("a rotation retires the old key version", async () => {
  await using node = await leader();
  node.peer.rotate();
  await node.check();
  assert.deepEqual(node.replaced(), []);
  node.peer.keys.pop();
  assert.equal(await node.restart(), false);
});

test("a key that the KMS denies counts as replaced", async () => {
  await using node = await leader();
  node.peer.disabledVersions.add(1);
  node.peer.rotate();
  await node.check();
  assert.deepEqual(node.replaced(), ["a"]);
});

test("one of two seals keeps a key that was replaced during a stop, until that seal is removed", async () => {
  await using node = await leader();
  const peers = { a: node.peer, b: new FakePeer() };
  await node.restart(peers);
  assert.deepEqual(node.replaced(), []);
  node.peer.keys[0] = randomBytes(32);
  await node.restart(peers);
  assert.deepEqual(node.replaced(), ["a"]);
  await node.restart({ b: peers.b });
  assert.deepEqual(node.replaced(), []);
});

test("a root key rotation is rejected, before and after the replacement is noticed", async () => {
  await using node = await leader();
  node.peer.keys[0] = randomBytes(32);
  await assert.rejects(node.rotateRootKey(), /retire it first/);
  await node.check();
  await assert.rejects(node.rotateRootKey(), /retire it first/);
});
