// Wrong input to pki is refused with the name of the rule, and nothing is signed.
import assert from "node:assert/strict";
import { before, test } from "node:test";
import { pemOf } from "#lib/base/pem.ts";
import { AsymmetricKey } from "#lib/crypto/asymmetric-key.ts";
import { type Extension, readCertificate } from "#lib/crypto/x509/certificate.ts";
import { basicConstraintsExtension, extension, keyUsageExtension } from "#lib/crypto/x509/extensions.ts";
import { NO_NAMES, writeSubjectNames } from "#lib/crypto/x509/general-names.ts";
import { ATTRIBUTES, writeName } from "#lib/crypto/x509/name.ts";
import { makeKey } from "#lib/crypto/x509/new-key.ts";
import { writeCertificateRequest } from "#lib/crypto/x509/request.ts";
import { signerOf } from "#lib/crypto/x509/signer.ts";
import { objectId, sequence, writeDer } from "#lib/crypto/x509/write-der.ts";
import { TestAuthority } from "#test/certificates/test-authority.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { done, withPki, withRole } from "./pki-stage.ts";

const WEB = { key_type: "ec", allowed_domains: "example.org", allow_subdomains: true };
const key = await makeKey({ type: "ec", bits: 256 });
let core: TestCore;
before(async () => {
  core = await withRole();
});

interface Request {
  readonly name?: string;
  readonly extensions?: readonly Uint8Array[];
  readonly signedBy?: AsymmetricKey;
  readonly of?: AsymmetricKey;
}

async function requestOf({ name = "a.example.org", extensions = [], ...keys }: Request): Promise<string> {
  const subject = writeName([{ type: ATTRIBUTES.common_name, value: name }]);
  const { publicKey } = (keys.of ?? key).toBytes();
  const signer = signerOf(keys.signedBy ?? key);
  return pemOf(
    "CERTIFICATE REQUEST",
    await writeCertificateRequest({ subject, publicKey, extensions }, signer),
  );
}

const names = (given: object): Uint8Array =>
  extension("2.5.29.17", writeSubjectNames({ ...NO_NAMES, ...given }) ?? new Uint8Array());

async function rejection(path: string, body: object): Promise<string> {
  const { status, errors } = await core.post(path, body as never);
  assert.equal(status, 400, JSON.stringify(body).slice(0, 300));
  return errors.join();
}

test("K1, K2, K8: names that only look like allowed ones are refused", async () => {
  for (const name of [
    "a.example.org\0.evil.org",
    "*",
    "*.org",
    "a.*.example.org",
    "*.*.example.org",
    "-a.example.org",
    "a..example.org",
    "a.example.org.",
    '"a@b"@example.org',
    "a@b@example.org",
    "a@*.example.org",
    "example.org.evil.org",
  ]) {
    assert.match(await rejection("pki/issue/web", { common_name: name }), /not allowed by role web/, name);
    await rejection("pki/sign/web", { csr: await requestOf({ name }) });
  }
});

test("K3, K4, K5: alternative names of a request keep to the role as well", async () => {
  const sign = async (given: object) =>
    rejection("pki/sign/web", { csr: await requestOf({ extensions: [names(given)] }) });
  assert.match(await sign({ dns: ["evil.org"] }), /evil\.org not allowed by role web: allowed_domains/);
  assert.match(await sign({ dns: ["192.0.2.1"] }), /not allowed by role web/);
  assert.match(await sign({ emails: ["ann@evil.org"] }), /allowed_domains/);
  assert.match(await sign({ uris: ["spiffe://example.org/a"] }), /allowed_uri_sans/);
  await done(core.post("pki/roles/uris", { ...WEB, allowed_uri_sans: "spiffe://example.org/web/*" }));
  for (const uri of [
    "spiffe://example.org/web/../db",
    "spiffe://example.org/web/%2E%2e/db",
    "spiffe://example.org/web/a b",
  ]) {
    const body = { common_name: "a.example.org", uri_sans: [uri] };
    assert.match(await rejection("pki/issue/uris", body), /uri_sans must contain URIs/);
  }
});

test("K6: a request cannot make its certificate a CA", async () => {
  const ca = await requestOf({ extensions: [basicConstraintsExtension(true)] });
  const usage = await requestOf({ extensions: [keyUsageExtension(["certsign"])] });
  assert.match(await rejection("pki/sign/web", { csr: ca }), /asks for a CA/);
  assert.match(await rejection("pki/sign-verbatim", { csr: ca }), /asks for a CA/);
  assert.match(await rejection("pki/sign-verbatim", { csr: usage }), /CertSign/);
  const { certificate } = await done(core.post("pki/sign/web", { csr: usage }));
  const has = ({ oid }: Extension) => oid === "2.5.29.15";
  assert.equal(readCertificate(certificate)?.extensions.find(has)?.value.at(-1), 0x88);
});

test("K7: domains in another case or alphabet are compared as they are resolved", async () => {
  await done(
    core.post("pki/roles/idn", {
      ...WEB,
      allowed_domains: "bücher.example",
      allow_bare_domains: true,
    }),
  );
  await done(core.post("pki/issue/idn", { common_name: "WWW.BÜCHER.example" }));
  await done(core.post("pki/roles/empty", { ...WEB, allowed_domains: ["", " "], allow_bare_domains: true }));
  for (const name of ["a.", ".", "a", ".example.org"])
    await rejection("pki/issue/empty", { common_name: name });
});

test("K9: weak RSA keys are refused", async () => {
  await done(core.post("pki/roles/any", { key_type: "any", allow_any_name: true }));
  const short = await makeKey({ type: "rsa", bits: 1024 });
  assert.match(
    await rejection("pki/sign/any", { csr: await requestOf({ of: short, signedBy: short }) }),
    /1024 bits/,
  );
  const { n } = (await makeKey({ type: "rsa", bits: 2048 })).publicJwk();
  const even = Buffer.from(n ?? "", "base64url");
  even[even.length - 1] = (even.at(-1) ?? 0) & 0xfe;
  for (const jwk of [
    { kty: "RSA", n: n ?? "", e: "AQ" },
    { kty: "RSA", n: even.toString("base64url"), e: "AQAB" },
  ]) {
    const csr = await requestOf({ of: AsymmetricKey.ofPublicJwk(jwk), signedBy: short });
    assert.match(await rejection("pki/sign/any", { csr }), /csr/);
  }
});

test("K10, K13, K14: requests that are forged, doubled or without end are none", async () => {
  const forged = await requestOf({ signedBy: await makeKey({ type: "ec", bits: 256 }) });
  assert.match(await rejection("pki/sign/web", { csr: forged }), /signature does not match/);
  const doubled = await requestOf({
    extensions: [names({ dns: ["a.example.org"] }), names({ dns: ["evil.org"] })],
  });
  assert.match(await rejection("pki/sign/web", { csr: doubled }), /must be a certificate request/);
  let nested: Uint8Array = sequence();
  for (let depth = 0; depth < 10_000; depth++) nested = writeDer(0x30, nested);
  const endless = writeDer(0x06, new Uint8Array(5000).fill(0xff));
  for (const der of [nested, endless, sequence(endless, endless, endless), objectId("1.2.3")]) {
    const csr = pemOf("CERTIFICATE REQUEST", der);
    assert.match(await rejection("pki/sign/web", { csr }), /must be a certificate request/);
  }
});

test("K11: serial numbers are positive, random and of 20 bytes at most", async () => {
  const serials = new Set<string>();
  for (let round = 0; round < 50; round++) {
    const { serial_number: serial } = await done(
      core.post("pki/issue/web", { common_name: "a.example.org" }),
    );
    assert.match(serial, /^[0-7][0-9a-f](?::[0-9a-f]{2}){19}$/);
    serials.add(serial);
  }
  assert.equal(serials.size, 50);
  for (const serial of ["", "0x1", "zz", "1".repeat(200)])
    await rejection("pki/revoke", { serial_number: serial });
});

test("K12: no certificate ends before it begins, or after its CA", async () => {
  const common_name = "a.example.org";
  const issue = (more: object) => rejection("pki/issue/web", { common_name, ...more });
  assert.match(await issue({ not_after: "2099-01-01T00:00:00Z" }), /expiration of the CA/);
  assert.match(await issue({ not_after: "2020-01-01T00:00:00Z" }), /later than not_before/);
  assert.match(await issue({ not_after: "tomorrow" }), /must be a time like/);
  assert.match(await issue({ ttl: "1h", not_after: "2026-02-01T00:00:00Z" }), /cannot be combined/);
});

test("CVE-2022-25243: a role for single names gives no wildcard", async () => {
  const role = {
    key_type: "ec",
    allowed_domains: "example.org",
    allow_bare_domains: true,
    allow_subdomains: false,
  };
  await done(core.post("pki/roles/bare", role));
  assert.match(
    await rejection("pki/issue/bare", { common_name: "*.example.org" }),
    /allow_subdomains = false/,
  );
  await done(
    core.post("pki/roles/glob", {
      ...role,
      allowed_domains: "*.example.org",
      allow_glob_domains: true,
      allow_wildcard_certificates: false,
    }),
  );
  assert.match(
    await rejection("pki/issue/glob", { common_name: "*.example.org" }),
    /allow_wildcard_certificates = false/,
  );
});

test("GHSA-g892-p242-8g86: a signing request does not pass the role's constraints", async () => {
  await done(core.post("pki/roles/strict", { ...WEB, allowed_ip_sans_cidr: "10.0.0.0/8" }));
  const address = names({ addresses: [Uint8Array.of(192, 0, 2, 1)] });
  const csr = await requestOf({ extensions: [address] });
  assert.match(await rejection("pki/sign/strict", { csr }), /192\.0\.2\.1 .*: allowed_ip_sans_cidr = /);
  const wide = await requestOf({ extensions: [extension("2.5.29.30", sequence(), true)] });
  const { certificate } = await done(core.post("pki/sign/strict", { csr: wide }));
  assert.equal(
    readCertificate(certificate)?.extensions.some(({ oid }) => oid === "2.5.29.30"),
    false,
  );
});

test("CVE-2021-29653: a tidy leaves revoked certificates in the list until they have expired", async () => {
  const own = await withPki();
  await done(own.post("pki/root/generate/internal", { common_name: "Root", key_type: "ec", ttl: "8000h" }));
  await done(own.post("pki/roles/web", WEB));
  const { serial_number: serial } = await done(
    own.post("pki/issue/web", { common_name: "a.example.org", ttl: "720h" }),
  );
  await done(own.post("pki/revoke", { serial_number: serial }));
  own.clock.advanceSeconds(20 * 86_400);
  const all = { tidy_cert_store: true, tidy_revoked_certs: true, safety_buffer: "1s" };
  await done(own.post("pki/tidy", all));
  assert.deepEqual((await own.list("pki/certs/revoked")).data.keys, [serial]);
  own.clock.advanceSeconds(11 * 86_400);
  await done(own.post("pki/tidy", all));
  assert.equal((await own.list("pki/certs/revoked")).status, 404);
});

test("an oversized certificate is rejected before it is parsed", async () => {
  const pem = pemOf("CERTIFICATE", Buffer.alloc(128 * 1024 + 1, "a"));
  assert.match(await rejection("pki/issuers/import/cert", { pem_bundle: pem }), /larger than 128 KiB/);
  assert.match(await rejection("pki/root/sign-self-issued", { certificate: pem }), /larger than 128 KiB/);
});

test("revoke rejects a certificate with an oversized serial number", async () => {
  const { pem } = await (await TestAuthority.root()).issue({ serialNumber: "11".repeat(129) });
  assert.match(await rejection("pki/revoke", { certificate: pem }), /longer than 128 bytes/);
});

test("a CSR with too many ASN.1 values is rejected before it is parsed", async () => {
  const csr = pemOf("CERTIFICATE REQUEST", sequence(Buffer.alloc(100_000, "0500", "hex")));
  assert.match(await rejection("pki/sign-verbatim", { csr }), /csr: exceeds the limit of 50000 ASN.1 values/);
});
