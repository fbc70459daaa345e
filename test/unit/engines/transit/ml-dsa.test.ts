import assert from "node:assert/strict";
import { createPublicKey } from "node:crypto";
import { test } from "node:test";
import { pkiEngine } from "#engines/pki/pki-engine.ts";
import { transitEngine } from "#engines/transit/transit-engine.ts";
import { independentMlDsa, isMlDsaSigned } from "#test/certificates/independent-ml-dsa.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { imported } from "#test/imported-mount.ts";
import { done } from "../pki/pki-stage.ts";
import { b64, bytesOf, made, withKey, withTransit } from "./transit-stage.ts";

const MESSAGE = Buffer.from("release 1.4");
const input = b64(MESSAGE);
const raw = (text: string): Buffer => Buffer.from(text, "base64");
const OPEN = { exportable: true, allow_plaintext_backup: true };

const signed = async (core: TestCore, name = "k"): Promise<string> =>
  (await done(core.post(`transit/sign/${name}`, { input }))).signature;
const verifies = async (core: TestCore, signature: string, name = "k"): Promise<boolean> =>
  (await done(core.post(`transit/verify/${name}`, { input, signature }))).valid;

for (const set of [44, 65, 87]) {
  const library = independentMlDsa(set);
  for (const settings of [{ type: `mldsa-${set}` }, { type: "ml-dsa", parameter_set: String(set) }]) {
    const name = Object.values(settings).join(" ");

    test(`${name}: signatures verify in both directions with an independent library`, async () => {
      const core = await withKey({ ...settings, ...OPEN });
      const publicKey = raw((await core.get("transit/keys/k")).data.keys[1].public_key);
      assert.ok(library.verify(bytesOf(await signed(core)), MESSAGE, publicKey));
      const pair = library.keygen(raw((await core.get("transit/export/signing-key/k")).data.keys[1]));
      assert.deepEqual(Buffer.from(pair.publicKey), publicKey);
      assert.ok(await verifies(core, `vault:v1:${b64(library.sign(MESSAGE, pair.secretKey))}`));
      assert.ok(!(await verifies(core, `vault:v1:${b64(library.sign(raw("AA=="), pair.secretKey))}`)));
      assert.ok(!(await verifies(core, "vault:v1:AAAA")));
    });

    test(`${name}: rotation, backup and restore keep the spelling and all versions`, async () => {
      const core = await withKey({ ...settings, ...OPEN });
      const first = await signed(core);
      await done(core.post("transit/keys/k/rotate"));
      const { backup } = await done(core.get("transit/backup/k"));
      await done(core.post("transit/restore/copy", { backup }));
      const { type, parameter_set } = await done(core.get("transit/keys/copy"));
      assert.deepEqual({ type, parameter_set }, { parameter_set: undefined, ...settings });
      const second = await signed(core, "copy");
      assert.match(second, /^vault:v2:/);
      assert.ok((await verifies(core, first, "copy")) && (await verifies(core, second)));
    });
  }
}

test("a batch signs each item, also in JWS encoding, with the default options of generated clients", async () => {
  const core = await withKey({ type: "mldsa-44" });
  const options = { marshaling_algorithm: "jws", hash_algorithm: "sha2-256", salt_length: "auto" };
  const inputs = [{ input }, { input: "" }];
  const { batch_results } = await done(core.post("transit/sign/k", { ...options, batch_input: inputs }));
  const items = inputs.map((item, at) => ({ ...item, signature: batch_results[at].signature }));
  const batch_input = [...items, { input, signature: batch_results[1].signature }];
  const checked = await done(core.post("transit/verify/k", { ...options, batch_input }));
  assert.deepEqual(
    checked.batch_results.map(({ valid }: { valid: boolean }) => valid),
    [true, true, false],
  );
});

test("options that pure ML-DSA lacks are rejected by name", async () => {
  const core = await withKey({ type: "mldsa-44" });
  const signature = await signed(core);
  for (const [name, value] of [
    ["prehashed", true],
    ["hash_algorithm", "sha2-512"],
    ["hash_algorithm", "mldsa-mu"],
    ["signature_algorithm", "pkcs1v15"],
    ["salt_length", "32"],
    ["signature_context", "YQ=="],
    ["context", "YQ=="],
  ] as const) {
    for (const [path, more] of [
      ["sign", {}],
      ["verify", { signature }],
    ] as const) {
      const { status, errors } = await core.post(`transit/${path}/k`, { input, ...more, [name]: value });
      assert.equal(status, 400);
      assert.match(errors.join(), new RegExp(`^${name} is not supported for ML-DSA keys`));
    }
  }
});

test("invalid settings and operations are rejected", async () => {
  const core = await withKey({ type: "mldsa-44" });
  for (const [path, body, expected] of [
    ["keys/n", { type: "ml-dsa" }, /parameter_set must be one of 44, 65, 87/],
    ["keys/n", { type: "ml-dsa", parameter_set: "66" }, /parameter_set must be one of/],
    ["keys/n", { type: "mldsa-44", parameter_set: "87" }, /parameter_set is not valid/],
    ["keys/n", { type: "mldsa-44", derived: true }, /derivation/],
    ["keys/n", { type: "mldsa-44", managed_key_name: "hsm" }, /managed_key/],
    ["encrypt/k", { plaintext: input }, /encryption/],
  ] as const)
    assert.match((await core.post(`transit/${path}`, body)).errors.join(), expected);
});

test("a key moves by BYOK export and import, and only as its own parameter set", async () => {
  const core = await withKey({ type: "mldsa-65", ...OPEN });
  const { public_key } = await done(core.get("transit/wrapping_key"));
  await done(core.post("transit/keys/wrap/import", { type: "rsa-4096", public_key }));
  const ciphertext = (await done(core.get("transit/byok-export/wrap/k"))).keys[1];
  const wrong = await core.post("transit/keys/n/import", { type: "mldsa-44", ciphertext });
  assert.deepEqual(wrong.errors, ["expected a key of ML-DSA-44, got ML-DSA-65"]);
  await done(core.post("transit/keys/n/import", { type: "ml-dsa", parameter_set: "65", ciphertext }));
  assert.ok(await verifies(core, await signed(core, "n")));
});

test("an imported public key verifies but does not sign", async () => {
  const core = await withTransit();
  const library = independentMlDsa(44);
  const { publicKey, secretKey } = library.keygen(new Uint8Array(32));
  const key = { kty: "AKP", alg: "ML-DSA-44", pub: Buffer.from(publicKey).toString("base64url") };
  const public_key = String(createPublicKey({ key, format: "jwk" }).export({ format: "pem", type: "spki" }));
  await done(core.post("transit/keys/k/import", { type: "mldsa-44", public_key }));
  assert.ok(await verifies(core, `vault:v1:${b64(library.sign(MESSAGE, secretKey))}`));
  assert.match((await core.post("transit/sign/k", { input })).errors.join(), /private part/);
});

test("an ML-DSA-87 key signs a CSR and stores its certificate chain", async () => {
  const core = await withTransit({
    engines: [transitEngine, pkiEngine],
    mounts: ["transit", "pki"].map((type) => ({ path: `${type}/`, type })),
  });
  await made(core, "k", { type: "mldsa-87" });
  const { csr } = await done(core.post("transit/keys/k/csr"));
  assert.ok(isMlDsaSigned(csr, csr));
  const root = { common_name: "Root", key_type: "mldsa", key_bits: 87 };
  await done(core.post("pki/root/generate/internal", root));
  await done(core.post("pki/roles/any", { allow_any_name: true, key_type: "any", ttl: "1h" }));
  const { certificate, issuing_ca } = await done(core.post("pki/sign/any", { csr, common_name: "a" }));
  const certificate_chain = `${certificate}\n${issuing_ca}`;
  await done(core.post("transit/keys/k/set-certificate", { certificate_chain }));
  assert.equal((await core.get("transit/export/certificate-chain/k")).data.keys[1], certificate_chain);
});

test("an import carries OpenBao's keys, and names Vault's keys that have the same type numbers", async () => {
  const seed = new Uint8Array(32).fill(7);
  const { publicKey } = independentMlDsa(65).keygen(seed);
  const policy = (type: number, entry: object, more = {}) =>
    Buffer.from(JSON.stringify({ type, latest_version: 1, keys: { 1: entry }, ...more }));
  const { core, left } = await imported(transitEngine, {
    "policy/bao": policy(13, { key: b64(seed), public_key: b64(publicKey) }),
    "policy/cmac": policy(13, { key: b64(seed) }),
    "policy/vault": policy(14, { public_key: b64(publicKey) }, { ParameterSet: "65" }),
  });
  const { signature } = await done(core.post("old/sign/bao", { input }));
  assert.ok(independentMlDsa(65).verify(bytesOf(signature), MESSAGE, publicKey));
  assert.deepEqual((await core.list("old/keys")).data.keys, ["bao"]);
  assert.deepEqual(left, ["the transit key cmac", "the transit key vault"]);
});
