// What a real module does with keys, judged by node:crypto with the public halves that it gives out.
import assert from "node:assert/strict";
import {
  constants,
  createPublicKey,
  hash,
  publicEncrypt,
  type VerifyKeyObjectInput,
  verify,
} from "node:crypto";
import { after, test } from "node:test";
import type {
  HsmRequest,
  KeyAddress,
  Mechanism,
  NewKey,
  OperationName,
} from "#integrations/pkcs11/token-work.ts";
import { concatBytes, utf8 } from "#lib/base/bytes.ts";
import { PIN, SoftHsm, withoutSoftHsm } from "#test/pkcs11/soft-hsm.ts";

const DIGEST_INFO = Uint8Array.fromHex("3031300d060960864801650304020105000420");
const message = utf8("to be signed");
const digest = hash("sha256", message, "buffer");

test("keys of a token sign, encrypt and decrypt, and stay in it", { skip: withoutSoftHsm }, async (t) => {
  const hsm = new SoftHsm("one", "two");
  const modules = hsm.modules();
  after(() => {
    modules.close();
    hsm[Symbol.dispose]();
  });
  const access = { token: { label: "one" }, pin: utf8(PIN) };
  const ask = <K extends OperationName>(operation: K, argument: HsmRequest<K>["argument"]) =>
    modules.ask(hsm.library, { access, operation, argument });
  const make = async (label: string, key: NewKey) => {
    await ask("make", { label, key });
    const [found] = await ask("find", { label });
    assert.equal(found?.type, key.type);
    return { label, id: found?.id };
  };
  const use = (
    verb: "Encrypt" | "Decrypt" | "Sign",
    key: KeyAddress,
    mechanism: Mechanism,
    data: Uint8Array,
  ) => ask("use", { verb, key, mechanism, data });
  const publicHalf = async (key: KeyAddress) =>
    createPublicKey({ format: "jwk", key: { ...(await ask("publicKey", key)) } });

  await t.test("AES in both modes", async () => {
    const key = await make("aes", { type: "aes" });
    for (const mechanism of [
      { name: "aes-gcm", iv: new Uint8Array(12) },
      { name: "aes-cbc-pad", iv: new Uint8Array(16) },
    ] as const) {
      const box = await use("Encrypt", key, mechanism, message);
      assert.notDeepEqual(box.subarray(0, message.length), message);
      assert.deepEqual(await use("Decrypt", key, mechanism, box), message);
    }
  });

  await t.test("RSA: both signatures, and decryption", async () => {
    const key = await make("rsa", { type: "rsa", bits: 2048, use: "sign" });
    const isValid = async (signature: Uint8Array, options: Partial<VerifyKeyObjectInput> = {}) =>
      verify("sha256", message, { key: await publicHalf(key), ...options }, signature);
    assert.ok(await isValid(await use("Sign", key, { name: "rsa-pkcs1" }, concatBytes(DIGEST_INFO, digest))));
    const pss = await use("Sign", key, { name: "rsa-pss", hash: "sha256", saltLength: 32 }, digest);
    assert.ok(await isValid(pss, { padding: constants.RSA_PKCS1_PSS_PADDING, saltLength: 32 }));
    const other = await make("rsa-decrypts", { type: "rsa", bits: 2048, use: "decrypt" });
    const box = publicEncrypt({ key: await publicHalf(other), oaepHash: "sha1" }, message);
    assert.deepEqual(await use("Decrypt", other, { name: "rsa-oaep", hash: "sha1" }, box), message);
  });

  await t.test("ECDSA on each curve", async () => {
    for (const curve of ["P-256", "P-384", "P-521"] as const) {
      const key = await make(curve, { type: "ec", curve });
      const signature = await use("Sign", key, { name: "ecdsa" }, digest);
      const options = { key: await publicHalf(key), dsaEncoding: "ieee-p1363" } as const;
      assert.ok(verify("sha256", message, options, signature), curve);
    }
  });

  await t.test("concurrent requests generate one key for a label", async () => {
    const wanted = { label: "shared", key: { type: "ec", curve: "P-256" } } as const;
    assert.deepEqual(await Promise.all([ask("make", wanted), ask("make", wanted)]), [true, false]);
    assert.equal((await ask("find", { label: "shared" })).length, 1);
  });

  await t.test("what is wrong is named", async () => {
    await ask("make", { label: "aes", key: { type: "hmac" } });
    const mechanism = { name: "aes-gcm", iv: new Uint8Array(12) } as const;
    await assert.rejects(use("Encrypt", { label: "aes" }, mechanism, message), /multiple keys match "aes"/);
    await assert.rejects(use("Encrypt", { label: "none" }, mechanism, message), /no secret key "none"/);
    const other = {
      access: { ...access, token: { label: "three" } },
      operation: "find",
      argument: {},
    } as const;
    await assert.rejects(modules.ask(hsm.library, other), /no token with label three/);
    await assert.rejects(modules.ask("/no/library.so", other), /\/no\/library.so/);
  });
});

test("key pairs that share an ID are told apart by their labels", { skip: withoutSoftHsm }, async (t) => {
  using hsm = new SoftHsm("one");
  const pairs = ["a", "b"].map((label) => ({ label, x: hsm.importKeyPair("one", { label, id: "01" }) }));
  const modules = hsm.modules();
  t.after(() => modules.close());
  const access = { token: { label: "one" }, pin: utf8(PIN) };
  for (const { label, x } of pairs)
    for (const argument of [{ label }, { label, id: "01" }])
      assert.equal((await modules.ask(hsm.library, { access, operation: "publicKey", argument })).x, x);
});

test("a private key does not get another pair's public key", { skip: withoutSoftHsm }, async (t) => {
  using hsm = new SoftHsm("one");
  hsm.importRsaKey("one", "pair");
  hsm.importRsaKey("one", "bare", "--no-public-key");
  const modules = hsm.modules();
  t.after(() => modules.close());
  const access = { token: { label: "one" }, pin: utf8(PIN) };
  const asked = modules.ask(hsm.library, { access, operation: "publicKey", argument: { label: "bare" } });
  await assert.rejects(asked, /has no public key "bare"/);
});

test("an EC private key does not get another pair's public key", { skip: withoutSoftHsm }, async (t) => {
  using hsm = new SoftHsm("one");
  hsm.importKeyPair("one", { label: "pair", id: "01" });
  hsm.importKeyPair("one", { label: "bare", id: "01" }, "--no-public-key");
  const modules = hsm.modules();
  t.after(() => modules.close());
  const access = { token: { label: "one" }, pin: utf8(PIN) };
  const asked = modules.ask(hsm.library, { access, operation: "publicKey", argument: { label: "bare" } });
  await assert.rejects(asked, /has no public key "bare"/);
});
