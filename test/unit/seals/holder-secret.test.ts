// A node that knows the root key tells the holders of the unseal key a secret, and neither key is told.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Secret } from "#lib/base/secret.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
import { openAsHolder, sealForHolders } from "#seals/holder-secret.ts";
import { shamirSealUnder } from "#seals/shamir-seal.ts";

async function wrappedUnder(unsealKey: Uint8Array, rootKey: Uint8Array): Promise<Uint8Array> {
  const made = await shamirSealUnder(new Secret(unsealKey.slice())).wrap(
    new Secret(rootKey.slice()),
    "root-key",
  );
  assert.ok(made.kind === "wrapped");
  return made.blob;
}

test("only the key that has wrapped the root key opens it, and nothing of the wrapped root key is in it", async () => {
  const [unsealKey, rootKey, secret] = [randomBytes(32), randomBytes(32), randomBytes(32)];
  const wrappedRootKey = await wrappedUnder(unsealKey, rootKey);
  const sealed = sealForHolders(secret, { rootKey, wrappedRootKey });
  assert.ok(sealed);
  assert.deepEqual(openAsHolder(new Secret(unsealKey.slice()), sealed)?.reveal(), secret);
  assert.equal(openAsHolder(new Secret(randomBytes(32)), sealed), undefined);
  assert.equal(openAsHolder(new Secret(unsealKey.slice()), sealed.subarray(0, 5)), undefined);
  const ciphertext = Buffer.from(wrappedRootKey.subarray(-52, -20));
  assert.equal(Buffer.from(sealed).indexOf(ciphertext), -1);
});

test("a root key that something else guards cannot be used for it", () => {
  assert.equal(
    sealForHolders(randomBytes(32), { rootKey: randomBytes(32), wrappedRootKey: randomBytes(90) }),
    undefined,
  );
});
