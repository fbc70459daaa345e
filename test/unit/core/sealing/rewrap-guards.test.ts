// When the watch of the seal must not replace the wrapped root key.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ROOT_KEY_KEY } from "#core/sealing/seal-records.ts";
import { SealWatch, type SealWatchOptions } from "#core/sealing/seal-watch.ts";
import { SealSet } from "#seals/seal-set.ts";
import { FakePeer, FakeRemoteSeal } from "#test/fakes/fake-remote-seal.ts";
import { aSealedCluster, type SealedCluster } from "./stage/sealed-cluster.ts";

type Setup = (cluster: SealedCluster) => Partial<SealWatchOptions>;

/** Runs the first check. @returns whether the root key was wrapped again, and whether the log says so */
async function rewraps(setup: Setup) {
  await using cluster = await aSealedCluster("auto");
  await cluster.unsealed();
  const { guarded, parts, stored } = cluster;
  const { version } = stored(ROOT_KEY_KEY);
  guarded.peer.rotate();
  const watch = new SealWatch({
    ...parts,
    seal: new SealSet([{ name: "a", seal: guarded.seal }], parts.pause),
    ...setup(cluster),
  });
  watch.start();
  await guarded.pass(3000);
  await watch.stop();
  return [
    stored(ROOT_KEY_KEY).version !== version,
    guarded.said(/^wrapped the root key|migration complete/) > 0,
  ];
}

const migrating: Setup = ({ guarded, parts }) => {
  const seal = Object.assign(new FakeRemoteSeal(new FakePeer()), { type: "next" });
  return { seal: new SealSet([{ name: "a", seal }], parts.pause), previousSeal: guarded.seal };
};

test("the leader rewraps after a rotation, and completes a migration", async () => {
  assert.deepEqual([await rewraps(() => ({})), await rewraps(migrating)].flat(), Array(4).fill(true));
});

for (const [what, setup] of Object.entries<Setup>({
  "the node has an outdated root key": ({ parts }) => {
    parts.keys.rootKey.fill(1);
    return {};
  },
  "the commit fails": () => ({ commit: async () => "conflict" }),
  "a migration with keys is in progress": (cluster) => ({ ...migrating(cluster), isMigrating: () => true }),
  "the disabled seal cannot decrypt it": (cluster) => ({
    ...migrating(cluster),
    previousSeal: new FakeRemoteSeal(new FakePeer()),
  }),
  "the commit of a migration fails": (cluster) => ({ ...migrating(cluster), commit: async () => "conflict" }),
}))
  test(`the wrapped root key stays if ${what}`, async () => {
    assert.deepEqual(await rewraps(setup), [false, false]);
  });
