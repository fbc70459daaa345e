import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { test } from "node:test";
import { readCertificate } from "#lib/crypto/x509/certificate.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import type { TestResponse } from "#test/core-harness/test-response.ts";
import { done, openssl, ROOT, signingRequest, withPki } from "./pki-stage.ts";

/** The certificate that a request's names and times ask for, where its owner is in the right domain. */
const PROGRAM = {
  variables: [
    { name: "host", expression: "use_csr ? parsed_csr.DNSNames[0] : request.common_name" },
    {
      name: "cert",
      expression: `CertTemplate{
        Subject: PKIX.Name{CommonName: host, Organization: ['Shop']},
        DNSNames: [host],
        IPAddresses: [net.IP{IP: b"\\x0a\\x00\\x00\\x01"}],
        URIs: [url.URL{Scheme: 'spiffe', Host: 'shop', Path: '/web'}],
        KeyUsage: KeyUsage.KeyUsageDigitalSignature,
        ExtKeyUsage: [ExtKeyUsage.ExtKeyUsageServerAuth],
        NotBefore: now,
        NotAfter: now + duration(request.ttl),
      }`,
    },
    {
      name: "output",
      expression: `ValidationOutput{
        template: cert, key_type: 'ec', key_bits: 256u, generate_lease: true, warnings: ['made for ' + host],
      }`,
    },
  ],
  expression: "host.endsWith('.shop.test') ? output : 'no host of the shop: ' + host",
};

async function withProgram(program: object = PROGRAM): Promise<TestCore> {
  const core = await withPki();
  await done(core.post("pki/root/generate/internal", ROOT));
  await done(core.post("pki/cel/roles/shop", { cel_program: program } as never));
  return core;
}

function issue(core: TestCore, parameters: object = {}): Promise<TestResponse> {
  const given = { common_name: "web.shop.test", ttl: "1h", ...parameters };
  return core.post("pki/cel/issue/shop", given as never);
}

test("a program says what is in a certificate", async () => {
  const core = await withProgram();
  const { data, body } = await issue(core);
  const certificate = new X509Certificate(data.certificate as string);
  assert.equal(certificate.subject, "O=Shop\nCN=web.shop.test");
  assert.equal(certificate.subjectAltName, "DNS:web.shop.test, IP Address:10.0.0.1, URI:spiffe://shop/web");
  assert.deepEqual(certificate.keyUsage, ["1.3.6.1.5.5.7.3.1"]);
  assert.equal(certificate.validToDate.getTime() - certificate.validFromDate.getTime(), 3_600_000);
  assert.equal(data.private_key_type, "ec");
  assert.match(String(body.lease_id), /^pki\/cel\/issue\/shop\//);
  assert.deepEqual(body.warnings, ["made for web.shop.test"]);
});

test("a certificate that is not stored has no lease, which could not revoke it", async () => {
  const [host, cert, output] = PROGRAM.variables;
  const expression = output?.expression.replace(
    "generate_lease: true",
    "generate_lease: true, no_store: true",
  );
  const core = await withProgram({ ...PROGRAM, variables: [host, cert, { name: "output", expression }] });
  const { status, body } = await issue(core);
  assert.deepEqual([status, body.lease_id], [200, ""]);
});

test("a program sees a signing request, whose key it certifies", openssl, async () => {
  const core = await withProgram();
  const csr = await signingRequest("/CN=x", ["subjectAltName=DNS:db.shop.test"]);
  const data = await done(core.post("pki/cel/sign/shop", { csr, ttl: "1h" }));
  assert.match(new X509Certificate(data.certificate as string).subject, /CN=db\.shop\.test/);
  assert.equal(data.private_key, undefined);
});

const rejections: [string, object, object, RegExp][] = [
  [
    "in its own words",
    PROGRAM,
    { common_name: "a.example.org" },
    /role "shop" rejected.*no host of the shop: a\.exam/,
  ],
  ["for a parameter that is wrong", PROGRAM, { ttl: "soon" }, /variable cert: Failed to parse duration/],
  ["without a template", { expression: "ValidationOutput{}" }, {}, /no template/],
  ["for an end after that of the CA", PROGRAM, { ttl: "100000h" }, /beyond the expiration of the CA/],
  ["for a field that is not there", { expression: "CertTemplate{Nope: 1}" }, {}, /Nope/],
];
for (const [how, program, parameters, reason] of rejections) {
  test(`a certificate is refused ${how}`, async () => {
    const { status, errors } = await issue(await withProgram(program), parameters);
    assert.equal(status, 400);
    assert.match(errors.join(), reason);
  });
}

test("a program may make a CA, but none that the root's own constraints forbid", async () => {
  const ca = {
    expression: `ValidationOutput{template: CertTemplate{
      Subject: PKIX.Name{CommonName: 'CA'}, BasicConstraintsValid: true, IsCA: true, MaxPathLenZero: true}}`,
  };
  const core = await withProgram(ca);
  const { certificate } = await done(issue(core));
  assert.equal(new X509Certificate(certificate as string).ca, true);
  await done(core.post("below/root/generate/internal", { ...ROOT, max_path_length: 0 }));
  await done(core.post("below/cel/roles/shop", { cel_program: ca } as never));
  const { errors } = await core.post("below/cel/issue/shop", {});
  assert.match(errors.join(), /cannot have intermediates/);
});

test("the host and path of a URI are escaped", async () => {
  const uri = "url.URL{Scheme: 'spiffe', Host: request.host, Path: request.role + '?a'}";
  const expression = `ValidationOutput{key_type: 'ec', template: CertTemplate{URIs: [${uri}], NotAfter: now + duration('1h')}}`;
  const core = await withProgram({ expression });
  const { data } = await core.post("pki/cel/issue/shop", { host: "prod/.test" });
  assert.equal(
    new X509Certificate(String(data.certificate)).subjectAltName,
    "URI:spiffe://prod%2F.test/shop%3Fa",
  );
});

test("integers in a request are ints", async () => {
  const core = await withProgram({ expression: "string(request.a.b + 1) + ' ' + string(request.c + 1.0)" });
  const { errors } = await core.post("pki/cel/issue/shop", { a: { b: 1 }, c: 0.5 });
  assert.match(errors.join(), /: 2 1\.5$/);
});

test("a CA from a CSR cannot have intermediates unless the program allows them", openssl, async () => {
  const csr = await signingRequest("/CN=x");
  for (const [fields, expected] of [
    ["", 0],
    ["MaxPathLen: -1, MaxPathLenZero: true", Number.POSITIVE_INFINITY],
  ] as const) {
    const template = `Subject: PKIX.Name{CommonName: 'CA'}, BasicConstraintsValid: true, IsCA: true, ${fields}`;
    const core = await withProgram({ expression: `ValidationOutput{template: CertTemplate{${template}}}` });
    const { certificate } = await done(core.post("pki/cel/sign/shop", { csr }));
    assert.equal(readCertificate(String(certificate))?.maxPathLength, expected);
  }
});

test("a program sees the scheme of a CSR's URI in lowercase", openssl, async () => {
  const core = await withProgram({ expression: "parsed_csr.URIs[0]" });
  const csr = await signingRequest("/CN=x", ["subjectAltName=URI:SPIFFE://shop/Web"]);
  assert.match((await core.post("pki/cel/sign/shop", { csr })).errors.join(), /: spiffe:..shop.Web$/);
});

test("alternative names that a certificate cannot hold are rejected", async () => {
  for (const names of ["DNSNames: ['é.test']", "IPAddresses: [net.IP{IP: b'10.0.0.1'}]"]) {
    const expression = `ValidationOutput{key_type: 'ec', template: CertTemplate{${names}}}`;
    assert.match((await issue(await withProgram({ expression }))).errors.join(), /program returned an/);
  }
});

test("programs of version 0.1.0 can still combine a request's integers with doubles", async () => {
  const core = await withProgram({
    expression: "string(request.n / 2.0) + ' ' + string(0.5 + request.n * 2.0)",
  });
  const { errors } = await core.post("pki/cel/issue/shop", { n: 3 });
  assert.match(errors.join(), /: 1\.5 6\.5$/);
});
