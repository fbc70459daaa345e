// Outside the shared key memory, no operation leaves a key, a share or the keyring in plaintext.
import assert from "node:assert/strict";
import { Cipheriv } from "node:crypto";
import { type TestContext, test } from "node:test";
import { Barrier } from "#core/barrier/barrier.ts";
import { KeyMemory } from "#core/barrier/key-memory.ts";
import { Keyring } from "#core/barrier/keyring.ts";
import { keptSeal } from "#core/sealing/kept-seal.ts";
import { opensStoredKeyring } from "#core/sealing/private-barrier.ts";
import type { Rekey } from "#core/sealing/quorum/rekey.ts";
import { rotateAtWill } from "#core/sealing/rotation.ts";
import { ROOT_KEY_KEY, SEAL_CONFIG_KEY } from "#core/sealing/seal-records.ts";
import { SealWatch } from "#core/sealing/seal-watch.ts";
import { Transaction } from "#core/state/transaction.ts";
import { Secret } from "#lib/base/secret.ts";
import { SealSet } from "#seals/seal-set.ts";
import { enter, rekeyTo } from "./quorum/custody-cluster.ts";
import { aSealedCluster, FOREIGN_KEYS, type SealedCluster } from "./stage/sealed-cluster.ts";

/** @returns a function that names the sources of all plaintext that is not zeroed yet */
function watchPlaintext(t: TestContext): (cluster: SealedCluster) => string[] {
  const revealed = t.mock.method(Secret.prototype, "reveal").mock;
  const decrypted = t.mock.method(Barrier.prototype, "decrypt").mock;
  const encoded = t.mock.method(Keyring.prototype, "encode").mock;
  const loaded = t.mock.method(KeyMemory.prototype, "load").mock;
  return ({ parts }) =>
    Object.entries({
      secret: revealed.calls.map(({ result }) => result),
      // A keyring's keys are wiped one by one, so its terms and times remain.
      "decrypted record": decrypted.calls.map(({ result }) => result?.subarray(-32)),
      "encoded keyring": encoded.calls.map(({ result }) => result),
      keyring: encoded.calls.map((call) => (call.this as Keyring).active.key),
      "key memory": loaded.calls.map((call) =>
        call.this === parts.keys ? undefined : (call.this as KeyMemory).rootKey,
      ),
    }).flatMap(([source, all]) => (all.some((bytes) => bytes?.some(Boolean)) ? source : []));
}

const rekeyOf = ({ quorum, parts }: SealedCluster): Rekey =>
  quorum.rekeys[parts.seal ? "recovery" : "barrier"];

async function rekey(cluster: SealedCluster, requiresVerification: boolean, keys = cluster.keys) {
  const { nonce } = await rekeyOf(cluster).start(rekeyTo(2, requiresVerification));
  const step = await enter(keys, (key) => rekeyOf(cluster).update({ key, nonce }));
  assert.ok(step.kind === "done");
  const verify = (some: readonly string[]) =>
    enter(some, (key) => rekeyOf(cluster).verify({ key, nonce: step.result.verificationNonce }));
  return { keys: step.result.keys.base64, verify };
}

async function migrate(cluster: SealedCluster, keys: readonly string[]): Promise<void> {
  const { seal } = cluster.parts;
  const started = cluster.start(seal ? undefined : cluster.guarded.seal, seal);
  await started.enter(keys, "migrate");
  await started.migrated();
}

type Operation = (cluster: SealedCluster) => Promise<unknown>;

const OPERATIONS: Record<string, Operation> = {
  "wrong unseal keys": ({ start, parts }) => assert.rejects(start(parts.seal).enter(FOREIGN_KEYS)),
  "a migration": (cluster) => migrate(cluster, cluster.keys),
  "a migration with wrong keys": (cluster) => assert.rejects(migrate(cluster, FOREIGN_KEYS)),
  "a migration during an outage": (cluster) => {
    cluster.guarded.peer.isDown = true;
    return assert.rejects(migrate(cluster, cluster.keys));
  },
  "a rekey": (cluster) => rekey(cluster, false),
  "a rekey with wrong keys": (cluster) => assert.rejects(rekey(cluster, false, FOREIGN_KEYS)),
  "a rekey that cannot commit": (cluster) => {
    cluster.guarded.node.consensus.rejectNext(1, { kind: "not-leader" });
    return assert.rejects(rekey(cluster, false));
  },
  "a verified rekey": async (cluster) => {
    const { keys, verify } = await rekey(cluster, true);
    await verify(keys);
  },
  "a seal during a verification": async (cluster) => {
    const { keys, verify } = await rekey(cluster, true);
    await verify(keys.slice(1));
    cluster.quorum.forget();
  },
  "the selection of a seal for a restore": ({ parts, stored }) =>
    keptSeal({
      ...parts,
      isArchivedKey: () => true,
      archivedConfig: stored(SEAL_CONFIG_KEY).value,
      sites: [],
      isForced: false,
    }),
};

const WITH_AUTO_UNSEAL: Record<string, Operation> = {
  "a rotation of the barrier's key": async ({ parts }) =>
    rotateAtWill(new Transaction({ ...parts, nowMs: 0 })),
  "a root key rotation": async ({ quorum }) => {
    await quorum.rotateRootKey();
  },
  "a recovery": ({ start, parts, keys }) => start(parts.seal).enter(keys, "recover"),
  "an unseal with a copy that is two root keys old": async ({ quorum, stored, put, unsealed }) => {
    const { value } = stored(ROOT_KEY_KEY);
    await quorum.rotateRootKey();
    await quorum.rotateRootKey();
    await put(ROOT_KEY_KEY, value);
    await unsealed();
  },
  "a rewrap": async ({ guarded, parts }) => {
    guarded.peer.rotate();
    const watch = new SealWatch({
      ...parts,
      seal: new SealSet([{ name: "a", seal: guarded.seal }], parts.pause),
    });
    watch.start();
    await guarded.until("the rewrap", () => guarded.said(/wrapped the root key/) > 0);
    await watch.stop();
  },
};

for (const [kind, operations] of [
  ["shamir", OPERATIONS],
  ["auto", { ...OPERATIONS, ...WITH_AUTO_UNSEAL }],
] as const) {
  test(`${kind} seal: initialization and unsealing leave no plaintext`, async (t) => {
    const plaintext = watchPlaintext(t);
    await using cluster = await aSealedCluster(kind);
    await cluster.unsealed();
    assert.deepEqual(plaintext(cluster), []);
  });

  for (const [what, operation] of Object.entries(operations))
    test(`${kind} seal: no plaintext is left after ${what}`, async (t) => {
      await using cluster = await aSealedCluster(kind, { recoveryUnseals: kind === "auto" });
      await cluster.unsealed();
      const plaintext = watchPlaintext(t);
      await operation(cluster);
      assert.deepEqual(plaintext(cluster), []);
    });
}

test("checking a root key leaves no plaintext of the keyring", async (t) => {
  await using cluster = await aSealedCluster("shamir");
  await cluster.unsealed();
  const { store, keys } = cluster.parts;
  // The plaintext is encrypted again to verify its tag.
  const { mock } = t.mock.method(Cipheriv.prototype, "update");
  assert.equal(opensStoredKeyring(store, new Secret(Uint8Array.from(keys.rootKey))), true);
  const input: unknown = mock.calls.at(-1)?.arguments[0];
  assert.ok(input instanceof Uint8Array && !input.some(Boolean));
});
