import assert from "node:assert/strict";
import { createPrivateKey, X509Certificate } from "node:crypto";
import { test } from "node:test";
import { pkiEngine } from "#engines/pki/pki-engine.ts";
import { pemBlocks, pemOf } from "#lib/base/pem.ts";
import { makeCertificateRequest } from "#lib/crypto/certificate-request.ts";
import { extensionValue, readCertificate } from "#lib/crypto/x509/certificate.ts";
import { derValue, derValues } from "#lib/crypto/x509/der.ts";
import { makeKey } from "#lib/crypto/x509/new-key.ts";
import { ocspRequestFor, provenStatus } from "#lib/crypto/x509/ocsp-proof.ts";
import { writeCertificateRequest } from "#lib/crypto/x509/request.ts";
import { signerOf } from "#lib/crypto/x509/signer.ts";
import { AcmeClient, prove } from "#test/acme/acme-client.ts";
import { Hosts } from "#test/acme/hosts.ts";
import { isMlDsaSigned } from "#test/certificates/independent-ml-dsa.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { imported } from "#test/imported-mount.ts";
import { withAcme } from "./acme-stage.ts";
import { done, ROOT, withPki, withRole } from "./pki-stage.ts";

const ML_DSA_ROOT = { ...ROOT, key_type: "mldsa" };
const LEAF = { common_name: "a.example.org", ttl: "1h" };
const keyTypeOf = (pem: string) => new X509Certificate(pem).publicKey.asymmetricKeyType;
const csrOf = async (bits: number) => makeCertificateRequest(await makeKey({ type: "mldsa", bits }));

async function issued(core: TestCore, mount: string, role: object) {
  await done(core.post(`${mount}/roles/any`, { allow_any_name: true, ...role }));
  return done(core.post(`${mount}/issue/any`, LEAF));
}

for (const key_bits of [44, 65, 87]) {
  test(`an independent library verifies an ML-DSA-${key_bits} root, intermediate and leaf`, async () => {
    const core = await withPki();
    const key = { key_type: "mldsa", key_bits };
    const { certificate: root } = await done(core.post("pki/root/generate/internal", { ...ROOT, ...key }));
    const { csr } = await done(
      core.post("below/intermediate/generate/internal", { common_name: "Sub", ...key }),
    );
    const { certificate } = await done(core.post("pki/root/sign-intermediate", { csr, ttl: "100h" }));
    await done(core.post("below/intermediate/set-signed", { certificate }));
    const leaf = await issued(core, "below", key);
    assert.ok(isMlDsaSigned(root, root) && isMlDsaSigned(csr, csr) && isMlDsaSigned(certificate, root));
    assert.ok(isMlDsaSigned(leaf.certificate, certificate) && !isMlDsaSigned(leaf.certificate, root));
    assert.equal(keyTypeOf(leaf.certificate), `ml-dsa-${key_bits}`);
    assert.equal(leaf.private_key_type, "mldsa");
    assert.ok(new X509Certificate(leaf.certificate).checkPrivateKey(createPrivateKey(leaf.private_key)));
    const usage = extensionValue(readCertificate(leaf.certificate)?.extensions ?? [], "keyUsage");
    assert.deepEqual([...(usage ?? [])], [3, 2, 7, 0x80], "only digitalSignature");
  });
}

test("an ML-DSA issuer signs CRLs and OCSP responses", async () => {
  const core = await withPki();
  const { certificate: root } = await done(core.post("pki/root/generate/internal", ML_DSA_ROOT));
  const leaf = await issued(core, "pki", { key_type: "ec" });
  await done(core.post("pki/revoke", { serial_number: leaf.serial_number }));
  assert.ok(isMlDsaSigned((await core.get("pki/cert/crl")).data.certificate, root));
  const [certificate, issuer] = [readCertificate(leaf.certificate), readCertificate(root)];
  assert.ok(certificate && issuer);
  const req = Buffer.from(ocspRequestFor({ certificate, issuer })).toString("base64");
  const { body } = await core.post("pki/ocsp", { req });
  const status = await provenStatus(body, {
    certificate,
    issuer,
    responders: [],
    nowMs: core.clock.wallMs(),
  });
  assert.equal(typeof status === "string" ? status : status.kind, "revoked");
  const [, wrapped] = derValues(derValue(body).content);
  const [, basic] = derValues(derValue(wrapped?.content ?? body).content);
  assert.ok(basic && isMlDsaSigned(basic.content, root));
});

test("the revocation algorithm must be the key's parameter set", async () => {
  const core = await withPki();
  await done(core.post("pki/root/generate/internal", ML_DSA_ROOT));
  const choose = (name: string) => core.post("pki/issuer/default", { revocation_signature_algorithm: name });
  assert.deepEqual((await choose("MLDSA87")).errors, [
    "revocation_signature_algorithm must be one of MLDSA44",
  ]);
  await done(choose("MLDSA44"));
  await done(core.get("pki/crl/rotate"));
});

test("an ECDSA root and an ML-DSA root cross-sign each other", async () => {
  const core = await withRole();
  const { certificate: root } = await done(core.post("below/root/generate/internal", ML_DSA_ROOT));
  const crossSigned = async (mount: string, by: string): Promise<string> => {
    const request = { common_name: "Cross", key_ref: "default" };
    const { csr } = await done(core.post(`${mount}/intermediate/cross-sign`, request));
    return (await done(core.post(`${by}/root/sign-intermediate`, { csr, ttl: "1h" }))).certificate;
  };
  assert.ok(isMlDsaSigned(await crossSigned("pki", "below"), root));
  const classical = new X509Certificate((await core.get("pki/cert/ca")).data.certificate);
  assert.ok(new X509Certificate(await crossSigned("below", "pki")).verify(classical.publicKey));
});

test("a role enforces the key type and the minimum parameter set of a CSR", async () => {
  const core = await withRole({ key_type: "mldsa", key_bits: 65 });
  const sign = async (bits: number) => core.post("pki/sign/web", { ...LEAF, csr: await csrOf(bits) });
  assert.deepEqual((await sign(44)).errors, [
    "csr: its key has parameter set 44, but the role has key_bits = 65",
  ]);
  assert.equal(keyTypeOf((await done(sign(87))).certificate), "ml-dsa-87");
  await done(core.post("pki/roles/web", { allow_any_name: true, key_type: "rsa" }));
  assert.match((await sign(87)).errors.join(), /its key is of type mldsa/);
});

test("a CSR with a wrong ML-DSA signature is rejected", async () => {
  const core = await withRole({ key_type: "any" });
  const [key, other] = [
    await makeKey({ type: "mldsa", bits: 44 }),
    await makeKey({ type: "mldsa", bits: 44 }),
  ];
  const content = { subject: Uint8Array.of(0x30, 0), publicKey: key.publicDer(), extensions: [] };
  const csr = pemOf("CERTIFICATE REQUEST", await writeCertificateRequest(content, signerOf(other)));
  assert.match((await core.post("pki/sign/web", { ...LEAF, csr })).errors.join(), /signature does not match/);
});

test("key_type may name the parameter set, which key_bits must not contradict", async () => {
  const core = await withPki();
  const { key_type, key_bits } = await done(core.post("pki/roles/r", { key_type: "ml-dsa-65" }));
  assert.deepEqual([key_type, key_bits], ["mldsa", 65]);
  for (const role of [
    { key_type: "ml-dsa-65", key_bits: 87 },
    { key_type: "mldsa", key_bits: 2048 },
  ])
    assert.match((await core.post("pki/roles/r", role)).errors.join(), /^key_bits must be/);
});

test("an ML-DSA CA arrives by bundle and by import from OpenBao", async () => {
  const source = await withPki();
  const { certificate, private_key } = await done(source.post("pki/root/generate/exported", ML_DSA_ROOT));
  await done(source.post("below/issuers/import/bundle", { pem_bundle: `${private_key}\n${certificate}` }));
  assert.ok(isMlDsaSigned((await issued(source, "below", { key_type: "ec" })).certificate, certificate));
  const { core } = await imported(pkiEngine, {
    "config/key/key-1": { id: "key-1", name: "", private_key },
    "config/issuer/issuer-1": { key_id: "key-1", certificate, usage: 15 },
    "config/issuers": { default: "issuer-1" },
    "role/web": { allow_any_name: true, key_type: "mldsa", key_bits: 65 },
  });
  const leaf = await done(core.post("old/issue/web", LEAF));
  assert.ok(isMlDsaSigned(leaf.certificate, certificate));
  assert.equal(keyTypeOf(leaf.certificate), "ml-dsa-65");
});

test("ACME issues a certificate for an ML-DSA-87 key", async () => {
  await using hosts = await Hosts.start();
  const client = new AcmeClient(await withAcme(hosts));
  await client.register({});
  const { body: order } = await client.order("www.example.org");
  await prove(hosts, client, order.authorizations[0], "http-01");
  const template = pemOf(
    "CERTIFICATE REQUEST",
    Buffer.from((await client.csr(["www.example.org"])).csr, "base64url"),
  );
  const key = await makeKey({ type: "mldsa", bits: 87 });
  const [block] = pemBlocks(await makeCertificateRequest(key, template));
  const { body } = await client.send(order.finalize, {
    csr: Buffer.from(block?.der ?? []).toString("base64url"),
  });
  assert.equal(keyTypeOf((await client.send(body.certificate)).body), "ml-dsa-87");
});
