import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { generateKeyPairSync } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { utf8 } from "#lib/base/bytes.ts";
import { cleanPem, pemBlocks, pemFault } from "#lib/base/pem.ts";
import { AsymmetricKey } from "#lib/crypto/asymmetric-key.ts";
import { inspectCertificatePair } from "#lib/crypto/certificate-check.ts";
import { readPublicKeys } from "#lib/crypto/public-key.ts";
import { readCertificate } from "#lib/crypto/x509/certificate.ts";
import { TestAuthority } from "#test/certificates/test-authority.ts";
import { openssl } from "#test/openssl.ts";

const sample = (name: string) =>
  readFileSync(join(import.meta.dirname, "../../config/testdata", name), "utf8");
const certificate = sample("node.crt");
const key = sample("node.key");
const both = certificate + key;

/** The same two blocks as users save them. */
const savedForms: Record<string, string | Uint8Array> = {
  "joined without a line end between them": certificate.trimEnd() + key,
  "with Windows line ends": both.replaceAll("\n", "\r\n"),
  "with line ends of old Macs": both.replaceAll("\n", "\r"),
  "with empty lines": both.replaceAll("\n", "\n\n"),
  indented: both.replaceAll(/^/gm, "    "),
  "quoted in a mail": both.replaceAll(/^/gm, "> "),
  "in one line": both.replaceAll("\n", " "),
  "copied out of JSON": JSON.stringify(both),
  "copied out of JSON with escaped slashes and plus signs": JSON.stringify(both)
    .replaceAll("/", "\\/")
    .replaceAll("+", "\\u002B"),
  "with descriptions": `Bag Attributes\n    friendlyName: Müller\n${both}`,
  "with descriptions in Windows-1252": Buffer.from(`subject=/O=Müller\n${both}`, "latin1"),
  "in UTF-16 with a byte order mark": Buffer.from(`\ufeff${both}`, "utf16le"),
  "in UTF-16, sent as UTF-8": Buffer.from(`\ufeff${both}`, "utf16le").toString("utf8"),
  "in UTF-8 with a byte order mark": `\ufeff${both}`,
  "in base64 as a whole": Buffer.from(both).toString("base64"),
};

for (const [form, saved] of Object.entries(savedForms)) {
  test(`PEM is read ${form}`, () => {
    assert.equal(cleanPem(saved), both);
    assert.equal(pemFault(saved), undefined);
  });
}

test("encrypted keys keep the lines that say how", openssl, () => {
  const traditional = execFileSync("openssl", ["rsa", "-traditional", "-aes256", "-passout", "pass:horse"], {
    input: execFileSync("openssl", ["genrsa", "2048"], { stdio: ["ignore", "pipe", "ignore"] }),
    stdio: ["pipe", "pipe", "ignore"],
    encoding: "utf8",
  });
  assert.match(traditional, /Proc-Type: 4,ENCRYPTED\nDEK-Info/);
  assert.equal(cleanPem(traditional.replaceAll("\n", "\r\n").replaceAll(/^/gm, "  ")), traditional);
  const pair = { certificatePem: certificate, keyPem: traditional };
  assert.equal(inspectCertificatePair({ ...pair, passphrase: undefined }), "key encrypted");
  assert.equal(inspectCertificatePair({ ...pair, passphrase: utf8("horse") }), "mismatch");
});

test("invalid or truncated PEM is named", () => {
  assert.equal(pemFault("junk"), "contains no PEM block");
  assert.equal(pemFault(certificate + key.slice(0, -40)), "contains a corrupt PEM block, number 2 of 2");
  assert.equal(pemFault(certificate.replace("MII", "M*I")), "contains a corrupt PEM block, number 1 of 1");
  assert.deepEqual(pemBlocks(pemBlocks(certificate)[0]?.der ?? ""), []);
});

test("a text without a readable block stays as it is, so that OpenSSL does not trust the system's authorities", () => {
  assert.equal(cleanPem("junk"), "junk");
  assert.equal(cleanPem(utf8("junk")), "junk");
});

test("where one key or certificate is asked for, two are rejected", () => {
  assert.throws(() => AsymmetricKey.ofSecretPem(key + sample("other.key")), TypeError);
  assert.throws(() => AsymmetricKey.ofPublicPem(both), TypeError);
  assert.ok(AsymmetricKey.ofSecretPem(both).isPrivate);
  assert.ok(readCertificate(certificate + certificate));
});

test("all public keys of a text count, and no private one", () => {
  const [first, second] = [key, sample("other.key")].map((pem) => AsymmetricKey.ofSecretPem(pem).publicPem());
  assert.equal(readPublicKeys(`${first}${second}`)?.length, 2);
  assert.equal(readPublicKeys(`${first}${certificate}`)?.length, 2);
  assert.equal(readPublicKeys(first + key), undefined);
  assert.equal(readPublicKeys(`${first}${second?.slice(0, -40)}`), undefined);
});

test("a certificate is found among its issuers, and two of equal rank are rejected", async () => {
  const root = await TestAuthority.root();
  const below = await root.intermediate("CN=below");
  const [ann, ben] = await Promise.all(["CN=ann", "CN=ben"].map((subject) => below.issue({ subject })));
  assert.ok(ann && ben);
  const issuers = below.own.pem + root.own.pem;
  for (const file of [ann.pem + issuers, issuers + ann.pem]) {
    assert.deepEqual(readCertificate(file)?.der, new Uint8Array(ann.der));
    assert.equal(readPublicKeys(file)?.length, 1);
  }
  assert.equal(readCertificate(ann.pem + ben.pem), undefined);
  assert.equal(readPublicKeys(ann.pem + ben.pem)?.length, 2);
});

test("a certificate with OpenSSL's notes on trust is one", openssl, () => {
  const trusted = execFileSync("openssl", ["x509", "-trustout", "-addtrust", "clientAuth"], {
    input: certificate,
    encoding: "utf8",
  });
  assert.match(trusted, /TRUSTED CERTIFICATE/);
  assert.deepEqual(readCertificate(trusted)?.der, readCertificate(certificate)?.der);
});

test("the time for long lines before the content grows with their length alone", () => {
  const text = `-----BEGIN X-----\nA:${" ".repeat(1_000_000)}x\n  B: y\n\nAAAA\n-----END X-----`;
  const startedMs = performance.now();
  const [block] = pemBlocks(text);
  assert.ok(performance.now() - startedMs < 10_000);
  assert.match(block?.headers ?? "", /^A: +x\nB: y$/);
});

test("a private key is read whichever format its label names", () => {
  const rsa = generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey;
  const ec = generateKeyPairSync("ec", { namedCurve: "P-256" }).privateKey;
  const forms = [
    rsa.export({ format: "pem", type: "pkcs1" }),
    rsa.export({ format: "pem", type: "pkcs8" }),
    ec.export({ format: "pem", type: "sec1" }),
    ec.export({ format: "pem", type: "pkcs8" }),
    generateKeyPairSync("ed25519").privateKey.export({ format: "pem", type: "pkcs8" }),
  ].map(String);
  for (const label of ["PRIVATE KEY", "RSA PRIVATE KEY", "EC PRIVATE KEY"]) {
    const relabeled = (pem: string) => pem.replaceAll(/(?:RSA |EC )?PRIVATE KEY/g, label);
    for (const pem of forms) assert.equal(cleanPem(relabeled(pem)), pem);
    const pair = { certificatePem: certificate, keyPem: relabeled(key), passphrase: undefined };
    assert.equal(typeof inspectCertificatePair(pair), "object");
  }
});
