import assert from "node:assert/strict";
import { test } from "node:test";
import type { KeyUse, SignatureScheme } from "#engines/transit/key-types/key-type.ts";
import { managedKey } from "#engines/transit/key-types/managed-key.ts";
import { managedSecret } from "#engines/transit/key-types/managed-secret.ts";

const hsmKey = { name: "k", scheme: "pss", sign: () => Promise.reject(new Error("reached the HSM")) };
const use = {
  version: { secret: managedSecret("1") },
  work: { managedKey: () => hsmKey },
} as unknown as KeyUse;

async function sign(saltLength: SignatureScheme["saltLength"]) {
  const scheme = { hash: "sha2-256", padding: "pss", saltLength } as SignatureScheme;
  return managedKey(0).signer?.sign(use, new Uint8Array(1), scheme);
}

test("a managed PSS key rejects a salt length that it would not use", async () => {
  await assert.rejects(sign(20), /salt_length: .* 32$/);
});

test("a managed PSS key accepts the hash's length as salt length", async () => {
  for (const saltLength of [32, "hash", "auto"] as const)
    await assert.rejects(sign(saltLength), /reached the HSM/);
});

test("a managed RSA key rejects prehashed input of the wrong length", async () => {
  const scheme = { hash: "sha2-256", padding: "pss", isDigest: true } as SignatureScheme;
  const signDigest = async (bytes: number) => managedKey(0).signer?.sign(use, new Uint8Array(bytes), scheme);
  await assert.rejects(signDigest(5), /sha2-256 digest of 32 bytes/);
  await assert.rejects(signDigest(32), /reached the HSM/);
});
