import assert from "node:assert/strict";
import { test } from "node:test";
import { generateKey } from "openpgp";
import { PgpKey, PgpKeyError } from "#lib/crypto/pgp-key.ts";

test("a ring of several people is refused: a share would go to the first of them", async () => {
  const people = await Promise.all(
    ["Ann", "Bob"].map((name) => generateKey({ userIDs: [{ name }], format: "object" })),
  );
  const [ann, ...others] = people.map(({ publicKey }) => publicKey.write());
  const base64 = (...keys: Uint8Array[]) => Buffer.concat(keys).toString("base64");
  assert.ok(ann);
  assert.equal((await PgpKey.parse(base64(ann))).fingerprint, people[0]?.publicKey.getFingerprint());
  await assert.rejects(PgpKey.parse(base64(ann, ...others)), /more than one key found \(2\)/);
});

test("rejects a key that cannot encrypt", async (t) => {
  const { publicKey } = await generateKey({ userIDs: [{ name: "Ann" }], format: "object" });
  t.mock.method(PgpKey.prototype, "encrypt", () => Promise.reject(new Error("modulus too large")));
  await assert.rejects(PgpKey.parse(publicKey.write().toBase64()), PgpKeyError);
});
