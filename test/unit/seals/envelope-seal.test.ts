import assert from "node:assert/strict";
import { test } from "node:test";
import { Secret } from "#lib/base/secret.ts";
import { EnvelopeSeal } from "#seals/envelope-seal.ts";
import { isBase64Ciphertext, type RemoteKey } from "#seals/remote-key.ts";

/** Its KMS returns data keys in base64, after the name of a method. */
async function aSeal() {
  const seen: Uint8Array[] = [];
  const see = (bytes: Uint8Array) => seen[seen.push(bytes) - 1] as Uint8Array;
  const kms: RemoteKey & { method: string } = {
    method: "a",
    encrypt: async (key) => ({ keyId: "key", ciphertext: kms.method + see(key).toBase64() }),
    decrypt: async ({ ciphertext }) => see(Uint8Array.fromBase64(ciphertext.slice(1))),
    methodOf: (ciphertext) => ciphertext.charAt(0),
    isCiphertext: () => true,
    reload() {},
    async close() {},
  };
  const seal = new EnvelopeSeal({ type: "kms", unsealsBy: "itself" }, kms);
  const wrap = () => seal.wrap(Secret.ofText("secret"), "root-key");
  const made = await wrap();
  assert.ok(made.kind === "wrapped");
  return { kms, seal, seen, wrap, blob: made.blob, unwrap: () => seal.unwrap(made.blob, "root-key") };
}

test("data keys are zeroed after a wrap and an unwrap", async () => {
  const { seen, unwrap } = await aSeal();
  assert.equal((await unwrap()).kind, "unwrapped");
  assert.deepEqual(seen, Array(3).fill(new Uint8Array(32)));
});

test("a KMS that decrypts to other bytes wraps nothing, and unwraps nothing", async () => {
  for (const length of [32, 31]) {
    const { kms, wrap, unwrap } = await aSeal();
    kms.decrypt = async () => new Uint8Array(length).fill(1);
    assert.deepEqual(await wrap(), {
      kind: "unreachable",
      reason: "the KMS failed an encrypt-decrypt round trip",
    });
    assert.equal((await unwrap()).kind, "wrong-key");
  }
});

test("a blob needs a rewrap once the KMS encrypts with another method", async () => {
  const { kms, seal, blob } = await aSeal();
  assert.equal(seal.needsRewrap(blob), false);
  kms.method = "b";
  await seal.checkHealth();
  assert.equal(seal.needsRewrap(blob), true);
});

test("a call that fails because the seal was closed says so", async () => {
  for (const call of ["wrap", "unwrap"] as const) {
    const stage = await aSeal();
    stage.kms.decrypt = () => stage.seal.close().then(() => assert.fail("aborted"));
    assert.deepEqual(await stage[call](), { kind: "unreachable", reason: "the seal is closed" });
  }
});

test("a ciphertext is canonical base64 of at most 8,192 characters", () => {
  assert.deepEqual(["AA==", "A".repeat(8192)].map(isBase64Ciphertext), [true, true]);
  for (const text of ["", "!", "AB==", "A".repeat(8196)]) assert.equal(isBase64Ciphertext(text), false);
});

test("a KMS client that rejects with a string counts as unreachable", async () => {
  const { kms, wrap } = await aSeal();
  kms.encrypt = () => Promise.reject("down");
  assert.deepEqual(await wrap(), { kind: "unreachable", reason: "down" });
});
