// A core that serves the rekey and root generation paths, with three keys of which two are needed.
import assert from "node:assert/strict";
import { quorumMethods, remoteQuorum } from "#core/sealing/quorum/quorum-methods.ts";
import { QuorumOperations } from "#core/sealing/quorum/quorum-operations.ts";
import { rekeyPaths } from "#core/sealing/quorum/rekey-paths.ts";
import { rootPaths } from "#core/sealing/quorum/root-paths.ts";
import {
  RECOVERY_KEY_KEY,
  ROOT_KEY_KEY,
  SEAL_CONFIG_KEY,
  sealConfigRecord,
} from "#core/sealing/seal-records.ts";
import { Secret } from "#lib/base/secret.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
import { shamirSealUnder, splitKey } from "#seals/shamir-seal.ts";
import { encodeShares } from "#seals/shares.ts";
import { aSystem } from "#test/core-harness/a-system.ts";
import { FakePeer, FakeRemoteSeal } from "#test/fakes/fake-remote-seal.ts";
import { transact } from "../../tokens/stage/token-state.ts";
import { enter } from "../quorum/custody-cluster.ts";

export const GENERATED_TOKEN = "hvs.GeneratedRootToken123456";

/** @param kind "keyless": auto-unseal without recovery keys */
export async function aQuorumCore(kind: "shamir" | "auto" | "keyless") {
  const methods = quorumMethods(() => operations);
  const quorum = remoteQuorum(async (name, argument) => methods[name](argument));
  const issued: Secret[] = [];
  const issueRootToken = async () => issued[issued.push(Secret.ofText(GENERATED_TOKEN)) - 1] as Secret;
  const core = await aSystem([...rekeyPaths(quorum), ...rootPaths({ quorum, issueRootToken })], {
    policies: { writer: { "sys/*": ["update"] } },
  });
  const { node, store, consensus } = core;
  const seal = kind === "shamir" ? undefined : new FakeRemoteSeal(new FakePeer());
  const operations: QuorumOperations = new QuorumOperations({
    ...{ store, seal, keys: node.keys, status: node.status, barrier: core.thread.barrier },
    commit: async (proposal) => (await consensus.propose({ ...proposal, id: node.nextId() })).kind,
    pause: node.clock.pause,
    logTimeMs: () => 0,
  });
  const key = randomBytes(32);
  const counts = { shares: 3, threshold: 2 };
  const rootKey = new Secret(node.disk.rootKey.slice());
  const wrapped = await (seal ?? shamirSealUnder(new Secret(key.slice()))).wrap(rootKey, "root-key");
  assert.ok(wrapped.kind === "wrapped");
  const config = {
    type: seal?.type ?? "shamir",
    initialisedAtMs: 0,
    ...(kind === "keyless" ? { shares: 0, threshold: 0 } : counts),
  };
  await transact(core, (transaction) => {
    transaction.putPlain(ROOT_KEY_KEY, wrapped.blob);
    transaction.putPlain(SEAL_CONFIG_KEY, sealConfigRecord.encode(config));
    if (kind === "auto") transaction.put(RECOVERY_KEY_KEY, key);
  });
  return {
    core,
    operations,
    issued,
    keys: encodeShares(splitKey(key, counts)).base64.slice(0, 2),
    /** @returns the response to the last key */
    submit: (path: string, keys: readonly string[], nonce: string) =>
      enter(keys, (one) => core.post(path, { key: one, nonce })),
  };
}
