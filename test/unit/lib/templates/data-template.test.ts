// Templates of Secrets, with the functions of External Secrets and Vault Secrets Operator.
import assert from "node:assert/strict";
import { test } from "node:test";
import { createSecureContext } from "node:tls";
import { AsymmetricKey } from "#lib/crypto/asymmetric-key.ts";
import { createCa, issueCertificate } from "#lib/crypto/own-authority.ts";
import { encryptOaep } from "#lib/crypto/rsa/oaep.ts";
import { generateRsaOnPool } from "#lib/crypto/rsa-generation.ts";
import { readCertificates } from "#lib/crypto/x509/certificate.ts";
import { renderData } from "#lib/templates/data-template.ts";

type Data = Readonly<Record<string, string | Uint8Array>>;

function render(template: string, data: Data = {}, owner = "web"): string {
  const bytes = Object.entries(data).map(([name, value]) => [name, Buffer.from(value)] as const);
  return Buffer.from(renderData(template, new Map(bytes), { name: "a", owner })).toString();
}

const root = await createCa("root");
const leaf = await issueCertificate(root, { names: ["a.example.com"], addresses: ["10.0.0.1"] });
const data = { all: `${root.certificatePem}${leaf.keyPem}${leaf.certificatePem}`, key: leaf.keyPem };

test("certificates and keys are chosen out of PEM", () => {
  assert.equal(render('{{ .all | filterPEM "PRIVATE KEY" }}', data), leaf.keyPem);
  const chain = '{{ .all | filterPEM "certificate" | filterCertChain';
  assert.equal(render(`${chain} "leaf" }}`, data), leaf.certificatePem);
  assert.equal(render(`${chain} "root" }}`, data), root.certificatePem);
  assert.equal(render(`${chain} "intermediate" }}`, data), "");
  const names = '{{ .all | filterPEM "CERTIFICATE" | filterCertChain "leaf" | certSANs | join "," }}';
  assert.equal(render(names, data), "a.example.com,10.0.0.1");
  assert.throws(() => render('{{ .key | filterPEM "X" }}', { key: "p4ss" }), /contains no PEM/);
  assert.throws(() => render("{{ certSANs .key }}", data), /does not contain certificates in PEM/);
});

test("a PKCS #12 file is made of PEM, and PEM of it", () => {
  const made = render('{{ fullPemToPkcs12Pass .cert .key "pw" }}', {
    cert: leaf.certificatePem,
    key: leaf.keyPem,
  });
  const file = Buffer.from(made, "base64");
  createSecureContext({ pfx: file, passphrase: "pw" });
  assert.equal(render('{{ .file | pkcs12keyPass "pw" }}', { file }), leaf.keyPem);
  assert.equal(render('{{ .file | pkcs12certPass "pw" }}', { file }), leaf.certificatePem);
  assert.throws(() => render("{{ .file | pkcs12key }}", { file }), /PKCS #12: the password is wrong/);
  const trusted = Buffer.from(render("{{ pemTruststoreToPKCS12 .all }}", data), "base64");
  assert.equal(
    render("{{ .file | pkcs12cert }}", { file: trusted }),
    leaf.certificatePem + root.certificatePem,
  );
});

test("JSON Web Keys become PEM, and RSA decrypts", async () => {
  const key = AsymmetricKey.ofSecret(await generateRsaOnPool(2048));
  const jwk = JSON.stringify(key.privateHalf.export({ format: "jwk" }));
  const pem = render("{{ jwkPrivateKeyPem .jwk }}", { jwk });
  assert.ok(AsymmetricKey.ofSecretPem(pem).matches(key));
  assert.equal(
    render("{{ jwkPublicKeyPem .jwk }}", { jwk: JSON.stringify(key.publicJwk()) }),
    key.publicPem(),
  );
  const secret = encryptOaep(key, Buffer.from("hidden"), "sha1");
  assert.equal(render('{{ rsaDecrypt "RSA-OAEP" "SHA1" .secret .pem }}', { secret, pem }), "hidden");
  assert.throws(
    () => render("{{ jwkPublicKeyPem .jwk }}", { jwk: "p4ssw0rd" }),
    /: the JSON Web Key: it cannot be read$/,
  );
});

test("random values stay while template and data do, and nobody else gets them", () => {
  const template = "{{ randAlphaNum 32 }} {{ uuidv4 }} {{ randBytes 16 }}";
  const first = render(template);
  assert.match(first, /^[A-Za-z0-9]{32} [0-9a-f-]{36} [A-Za-z0-9+/]{22}==$/);
  assert.equal(render(template), first);
  for (const other of [render(template, {}, "db"), render(template, { a: "b" })])
    assert.notEqual(other, first);
  assert.match(render("{{ randInt 3 5 }}{{ randNumeric 3 }}{{ randAscii 2 | len }}"), /^[34]\d{3}2$/);
  assert.equal(render('{{ shuffle "cab" | splitList "" | sortAlpha | join "" }}'), "abc");
  assert.match(render('{{ htpasswd "a" "b" }} {{ bcrypt "b" }}'), /^a:\$2b\$.{56} \$2b\$.{56}$/);
});

test("dates are written in any time zone", () => {
  const date = '(toDate "2006-01-02 15:04" "2026-07-01 23:30")';
  assert.equal(render(`{{ date "02.01.2006" ${date} }} {{ htmlDate ${date} }}`), "01.07.2026 2026-07-01");
  assert.equal(
    render(`{{ dateInZone "2006-01-02T15:04Z07:00" ${date} "Europe/Berlin" }}`),
    "2026-07-02T01:30+02:00",
  );
  assert.equal(render(`{{ ${date} | dateModify "-24h" | date "2006-01-02" }}`), "2026-06-30");
  assert.match(render("{{ now | unixEpoch }}"), /^\d{10}$/);
});

test("certificates are made in templates", () => {
  const template = `{{ $ca := genCA "root" 3650 }}{{ $again := buildCustomCert ($ca.Cert | b64enc) ($ca.Key | b64enc) }}
    {{- with genSignedCert "web" (list "10.0.0.1") (list "web.shop") 30 $again }}{{ .Cert }}{{ .Key }}{{ end }}{{ $ca.Cert }}`;
  const [own, authority] = readCertificates(render(template));
  assert.ok(
    own &&
      authority &&
      own.native.checkIssued(authority.native) &&
      own.native.verify(authority.native.publicKey),
  );
  assert.deepEqual(
    [own.native.checkHost("web.shop"), own.native.checkIP("10.0.0.1")],
    ["web.shop", "10.0.0.1"],
  );
  assert.deepEqual([own.isCa, authority.isCa], [false, true]);
  const self =
    '{{ $key := genPrivateKey "ecdsa" }}{{ (genSelfSignedCertWithKey "web" nil nil 30 $key).Cert }}{{ $key }}';
  const pem = render(self);
  createSecureContext({ cert: pem, key: pem });
  assert.throws(() => render('{{ genSignedCert "web" nil nil 30 "x" }}'), /must come from genCA/);
});

test("functions that are left out say what does it instead", () => {
  assert.throws(
    () => render('{{ encryptAES "a" "b" }}'),
    /encryptAES is not supported: encrypt with Vault's transit/,
  );
});

test("a missing field is not written to a Secret", () => {
  assert.throws(
    () => renderData("{{ .Secrets.typo }}", '{"Secrets":{}}', { name: "a" }),
    /no value to print/,
  );
});
