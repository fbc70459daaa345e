import assert from "node:assert/strict";
import { test } from "node:test";
import { ROOT_KEY_KEY } from "#core/sealing/seal-records.ts";
import { SealWatch } from "#core/sealing/seal-watch.ts";
import { SITE_ROOT_KEYS } from "#core/sealing/site-root-key.ts";
import { Secret } from "#lib/base/secret.ts";
import type { SealHealth } from "#seals/seal.ts";
import { SealSet } from "#seals/seal-set.ts";
import { copiesIn, encodeCopies } from "#seals/sealed-copies.ts";
import { GuardedNode } from "#test/core-harness/guarded-node.ts";
import { FakePeer, FakeRemoteSeal } from "#test/fakes/fake-remote-seal.ts";

/** Notes when it was looked at. */
class WatchedSeal extends FakeRemoteSeal {
  readonly looksAtMs: number[] = [];
  readonly #nowMs: () => number;

  constructor(peer: FakePeer, nowMs: () => number) {
    super(peer);
    this.#nowMs = nowMs;
  }

  override checkHealth(): Promise<SealHealth> {
    this.looksAtMs.push(this.#nowMs());
    return super.checkHealth();
  }
}

interface Watched extends AsyncDisposable {
  guarded: GuardedNode;
  seal: WatchedSeal;
  seals: SealSet;
  watch: SealWatch;
  /** Until it was looked at so often in all. */
  looks(count: number): Promise<void>;
}

async function watched({
  peer,
  isUnsealed = true,
}: {
  peer?: FakePeer;
  isUnsealed?: boolean;
} = {}): Promise<Watched> {
  const guarded = await GuardedNode.initialised();
  if (isUnsealed) assert.equal(await guarded.sealManager().unsealItself(), undefined);
  const seal = new WatchedSeal(peer ?? guarded.peer, () => guarded.node.clock.monotonicMs());
  const seals = new SealSet([{ name: "a", seal }], guarded.dependencies.pause);
  const watch = new SealWatch({ ...guarded.dependencies, seal: seals });
  watch.start();
  return {
    guarded,
    seal,
    seals,
    watch,
    looks: async (count) => {
      await guarded.until(`look ${count}`, () => seal.looksAtMs.length >= count);
      // The watch acts on the result of the look.
      await guarded.pass(400);
    },
    [Symbol.asyncDispose]: () => watch.stop(),
  };
}

const wrapped = ({ node }: GuardedNode) => node.disk.store.get(ROOT_KEY_KEY)?.value ?? new Uint8Array(0);

test("a peer that cannot be used is said once, looked at every ten seconds, and said to be back", async () => {
  await using stage = await watched();
  const { guarded, seal } = stage;
  await stage.looks(1);
  guarded.peer.isDown = true;
  await stage.looks(4);
  assert.equal(guarded.said(/the seal is not available/), 1);
  guarded.peer.isDown = false;
  await stage.looks(5);
  assert.equal(guarded.said(/seal is available again/), 1);
  await stage.looks(6);
  const waits = seal.looksAtMs.slice(1).map((atMs, index) => atMs - (seal.looksAtMs[index] ?? 0));
  const seconds = waits.map((ms) => Math.round(ms / 1000));
  assert.deepEqual(seconds, [60, 10, 10, 10, 60]);
});

test("a health check that fails during a shutdown is not logged", async () => {
  await using stage = await watched();
  const { guarded, seal, watch } = stage;
  const health = Promise.withResolvers<SealHealth>();
  let isAsked = false;
  seal.checkHealth = () => {
    isAsked = true;
    return health.promise;
  };
  await guarded.until("the check", () => isAsked);
  const stopped = watch.stop();
  health.resolve({ healthy: false, reason: "closed" });
  await stopped;
  assert.equal(guarded.said(/the seal is not available/), 0);
});

test("once the peer's key is rotated, the leader wraps the root key again: under the new key it opens", async () => {
  await using stage = await watched();
  const { guarded, watch } = stage;
  await stage.looks(1);
  const before = wrapped(guarded);
  guarded.peer.rotate();
  watch.check();
  await stage.looks(2);
  assert.notDeepEqual(wrapped(guarded), before);
  assert.equal(guarded.said(/seal's latest key/), 1);
  guarded.peer.keys[0] = new Uint8Array(32);
  guarded.node.seal();
  assert.equal(await guarded.sealManager(stage.seals).unsealItself(), undefined);
});

for (const [who, change] of [
  ["a follower", (guarded: GuardedNode) => guarded.node.status.setRole("follower")],
  ["a sealed node", (guarded: GuardedNode) => guarded.node.seal()],
] as const) {
  test(`${who} leaves that to the leader`, async () => {
    await using stage = await watched();
    const { guarded } = stage;
    const before = wrapped(guarded);
    change(guarded);
    guarded.peer.rotate();
    await stage.looks(2);
    assert.deepEqual(wrapped(guarded), before);
  });
}

test("the seal is lost: another one that is added wraps the root key, and unseals when the lost one has gone", async () => {
  await using stage = await watched();
  const { guarded, seal, seals, watch } = stage;
  await stage.looks(1);
  guarded.peer.isDown = true;
  await stage.looks(2);
  const added = { name: "b", seal: new FakeRemoteSeal(new FakePeer()) };
  const unsealsByAdded = () =>
    guarded.sealManager(new SealSet([added], guarded.dependencies.pause)).unsealItself();
  seals.replace([{ name: "a", seal }, added]);
  watch.check();
  await stage.looks(3);
  seals.replace([added]);
  watch.check();
  await guarded.until("it stands alone", () => seals.hasWrappedAll(wrapped(guarded)));
  guarded.node.seal();
  assert.equal(await unsealsByAdded(), undefined);
});

test("a key that is replaced between the unseal and the next check is noticed, and the root key is rewrapped", async () => {
  await using stage = await watched({ isUnsealed: false });
  const { guarded, seals, watch } = stage;
  const [original = new Uint8Array(0)] = guarded.peer.keys;
  guarded.peer.keys[0] = new Uint8Array(32).fill(1);
  await stage.looks(1);
  guarded.peer.keys[0] = original;
  assert.equal(await guarded.sealManager(seals).unsealItself(), undefined);
  guarded.peer.keys[0] = new Uint8Array(32).fill(2);
  watch.check();
  await stage.looks(2);
  assert.equal(guarded.said(/the seal's key was replaced/), 1);
  guarded.node.seal();
  assert.equal(await guarded.sealManager(seals).unsealItself(), undefined);
});

test("the peer was set up again with another key: the root key is wrapped by that one", async () => {
  await using stage = await watched();
  const { guarded } = stage;
  await stage.looks(1);
  guarded.peer.keys[0] = new Uint8Array(32).fill(1);
  await stage.looks(2);
  assert.equal(guarded.said(/seal's key was replaced/), 1);
  assert.equal(guarded.said(/seal's latest key/), 1);
  guarded.node.seal();
  assert.equal(await guarded.sealManager(stage.seals).unsealItself(), undefined);
});

test("removing another site's seal is not logged as a replaced key", async () => {
  await using stage = await watched();
  const { guarded, seals, watch } = stage;
  guarded.node.status.setRole("follower");
  const primary = { name: "b", seal: new FakeRemoteSeal(guarded.peer) };
  const own = { name: "a", seal: new WatchedSeal(new FakePeer(), () => 0) };
  seals.replace([own, primary]);
  await guarded.until("the first check", () => own.seal.looksAtMs.length >= 1);
  await guarded.pass(100);
  seals.replace([own]);
  watch.check();
  await guarded.until("the second check", () => own.seal.looksAtMs.length >= 2);
  await guarded.pass(100);
  assert.equal(guarded.said(/seal's key was replaced/), 0);
});

test("a recreated key wraps the root key after a restore rewrote its record", async () => {
  await using stage = await watched();
  const { guarded } = stage;
  await stage.looks(1);
  guarded.peer.keys[0] = new Uint8Array(32).fill(1);
  const writes = [{ key: ROOT_KEY_KEY, value: wrapped(guarded) }];
  const epoch = guarded.node.status.get("sealEpoch");
  assert.equal(await guarded.commit({ epoch, checks: [], writes }), "committed");
  await stage.looks(2);
  guarded.node.seal();
  assert.equal(await guarded.sealManager(stage.seals).unsealItself(), undefined);
});

test("a key that is recreated a second after another node wrapped the root key rewraps it", async () => {
  await using stage = await watched();
  const { guarded, seal } = stage;
  await stage.looks(1);
  const opened = await seal.unwrap(wrapped(guarded), "root-key");
  assert.ok(opened.kind === "unwrapped");
  const made = await seal.wrap(opened.secret, "root-key");
  assert.ok(made.kind === "wrapped");
  const writes = [{ key: ROOT_KEY_KEY, value: made.blob }];
  await guarded.commit({ epoch: guarded.node.status.get("sealEpoch"), checks: [], writes });
  await guarded.pass(1000);
  guarded.peer.keys[0] = new Uint8Array(32).fill(1);
  await stage.looks(seal.looksAtMs.length + 1);
  guarded.node.seal();
  assert.equal(await guarded.sealManager(stage.seals).unsealItself(), undefined);
});

test("a key that is recreated twice in a row rewraps the root key each time", async () => {
  await using stage = await watched();
  await stage.looks(1);
  for (const round of [1, 2]) {
    stage.guarded.peer.keys[0] = new Uint8Array(32).fill(round);
    await stage.looks(1 + round);
  }
  assert.equal(stage.guarded.said(/seal's latest key/), 2);
});

test("the root key is rewrapped with a new key when the KMS denies access to the old one", async () => {
  await using stage = await watched();
  const { guarded } = stage;
  await stage.looks(1);
  guarded.peer.disabledVersions.add(1);
  guarded.peer.rotate();
  await stage.looks(2);
  guarded.node.seal();
  assert.equal(await guarded.sealManager(stage.seals).unsealItself(), undefined);
});

test("a root key under another peer's key is left alone, however new this one's is, and said once", async () => {
  const other = new FakePeer();
  other.rotate();
  await using stage = await watched({ peer: other });
  const { guarded } = stage;
  const before = wrapped(guarded);
  await stage.looks(3);
  assert.deepEqual(wrapped(guarded), before);
  assert.equal(guarded.said(/seal cannot decrypt the root key/), 1);
});

test("a disabled key that this node has never used is logged once the seal has a new key", async () => {
  await using stage = await watched();
  stage.guarded.peer.disabledVersions.add(1);
  stage.guarded.peer.rotate();
  await stage.looks(2);
  assert.equal(stage.guarded.said(/seal cannot decrypt the root key/), 1);
});

test("a restored root key keeps the copies of other sites until the next periodic check", async () => {
  await using stage = await watched();
  const { guarded } = stage;
  await stage.looks(1);
  const copies = copiesIn(wrapped(guarded));
  const writes = [{ key: ROOT_KEY_KEY, value: encodeCopies([...copies, ...copies]) }];
  await guarded.commit({ epoch: guarded.node.status.get("sealEpoch"), checks: [], writes });
  await guarded.pass(50_000);
  assert.equal(copiesIn(wrapped(guarded)).length, 2);
  await stage.looks(3);
  assert.equal(copiesIn(wrapped(guarded)).length, 1);
});

test("it stops immediately, even during a wait", async () => {
  const { guarded, watch, looks } = await watched();
  await looks(1);
  const nowMs = guarded.node.clock.monotonicMs();
  await watch.stop();
  assert.equal(guarded.node.clock.monotonicMs(), nowMs);
});

test("an added seal wraps a root key that the lost seal never decrypted on this node", async () => {
  await using stage = await watched();
  const { guarded, seal, seals } = stage;
  guarded.peer.isDown = true;
  const added = { name: "b", seal: new FakeRemoteSeal(new FakePeer()) };
  seals.replace([{ name: "a", seal }, added]);
  await stage.looks(1);
  guarded.node.seal();
  assert.equal(await guarded.sealManager(seals).unsealItself(), undefined);
});

test("a wrapped root key that cannot be read does not end the wait for the next check", async (t) => {
  await using stage = await watched();
  await stage.looks(1);
  t.mock.method(stage.guarded.dependencies.store, "get", () => assert.fail("unreadable"));
  await stage.guarded.pass(1000);
  assert.equal(stage.seal.looksAtMs.length, 1);
});

const sealWithOtherKey = (type: string) => Object.assign(new FakeRemoteSeal(new FakePeer()), { type });

/** Runs the first check with a seal of this type, whose key is not the cluster's. */
async function checkWithOtherKey(guarded: GuardedNode, type: string): Promise<void> {
  const seal = sealWithOtherKey(type);
  const { dependencies } = guarded;
  const watch = new SealWatch({
    ...dependencies,
    site: "bern",
    seal: new SealSet([{ name: "a", seal }], dependencies.pause),
  });
  watch.start();
  await guarded.pass(3000);
  await watch.stop();
}

test("an HSM that cannot decrypt the root key is reported as such", async () => {
  const guarded = await GuardedNode.initialised();
  await checkWithOtherKey(guarded, "pkcs11");
  assert.deepEqual(
    [guarded.said(/cannot decrypt the root key/), guarded.said(/health check of the seal failed/)],
    [1, 0],
  );
});

test("a site's copy prevents that report only if the configured type of seal has wrapped it", async () => {
  for (const [type, reports] of [
    ["other", 1],
    ["configured", 0],
  ] as const) {
    const guarded = await GuardedNode.initialised();
    const copy = await sealWithOtherKey(type).wrap(Secret.ofText("key"), "root-key");
    assert.ok(copy.kind === "wrapped");
    const writes = [{ key: `${SITE_ROOT_KEYS}bern`, value: copy.blob }];
    await guarded.commit({ epoch: guarded.node.status.get("sealEpoch"), checks: [], writes });
    await checkWithOtherKey(guarded, "configured");
    assert.equal(guarded.said(/cannot decrypt the root key/), reports, type);
  }
});
