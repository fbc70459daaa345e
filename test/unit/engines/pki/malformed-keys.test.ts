// Malformed keys and JSON members are client errors.
import assert from "node:assert/strict";
import { generateKeyPairSync } from "node:crypto";
import { after, test } from "node:test";
import { utf8 } from "#lib/base/bytes.ts";
import { pemOf } from "#lib/base/pem.ts";
import { derValue, derValues } from "#lib/crypto/x509/der.ts";
import { basicConstraintsExtension } from "#lib/crypto/x509/extensions.ts";
import { ATTRIBUTES, writeName } from "#lib/crypto/x509/name.ts";
import { bitString, integer, objectId, sequence, writeDer } from "#lib/crypto/x509/write-der.ts";
import { AcmeClient } from "#test/acme/acme-client.ts";
import { Hosts } from "#test/acme/hosts.ts";
import { withAcme } from "./acme-stage.ts";

const hosts = await Hosts.start();
after(() => hosts[Symbol.asyncDispose]());
const core = await withAcme(hosts);

const ALGORITHM = sequence(objectId("1.2.840.10045.4.3.2"));
const NAME = writeName([{ type: ATTRIBUTES.common_name, value: "Other root" }]);
const P256 = sequence(objectId("1.2.840.10045.2.1"), objectId("1.2.840.10045.3.1.7"));
const LONG_NUMBER = writeDer(0x02, new Uint8Array(2049).fill(0x7f));

const signed = (body: Uint8Array): Uint8Array => sequence(body, ALGORITHM, bitString(Uint8Array.of(1)));

function certificateOf(point: Uint8Array): Uint8Array {
  const validity = sequence(...["260101000000Z", "460101000000Z"].map((time) => writeDer(0x17, utf8(time))));
  const extensions = writeDer(0xa3, sequence(basicConstraintsExtension(true)));
  const key = sequence(P256, bitString(point));
  return signed(
    sequence(writeDer(0xa0, integer(2)), integer(1), ALGORITHM, NAME, validity, NAME, key, extensions),
  );
}

async function rejection(path: string, body: Record<string, string>): Promise<string> {
  const { status, errors } = await core.post(path, body);
  assert.equal(status, 400);
  return errors.join();
}

for (const [name, point] of Object.entries({ "the point at infinity": [0], "an undecodable key": [4, 1] })) {
  const der = certificateOf(Uint8Array.from(point));
  const pem = pemOf("CERTIFICATE", der);

  test(`import rejects a certificate with ${name}`, async () =>
    assert.match(await rejection("pki/issuers/import/cert", { pem_bundle: pem }), /cannot be read/));

  test(`sign-self-issued rejects a certificate with ${name}`, async () => {
    const body = { certificate: pem };
    assert.match(await rejection("pki/root/sign-self-issued", body), /cannot be read/);
  });

  test(`ACME does not revoke a certificate with ${name}`, async () => {
    const certificate = Buffer.from(der).toString("base64url");
    assert.match((await new AcmeClient(core).send("revoke-cert", { certificate })).body.type, /unauthorized/);
  });
}

test("import rejects a private number that is longer than the modulus", async () => {
  const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
  const numbers = [...derValues(derValue(privateKey.export({ format: "der", type: "pkcs1" })).content)];
  const der = sequence(...numbers.map(({ tag, content }) => writeDer(tag, content)).with(3, LONG_NUMBER));
  const body = { pem_bundle: pemOf("RSA PRIVATE KEY", der) };
  assert.match(await rejection("pki/issuers/import/bundle", body), /cannot be read/);
});

test("names the limit for a CSR with an oversized RSA key", async () => {
  const rsa = sequence(objectId("1.2.840.113549.1.1.1"), writeDer(0x05, new Uint8Array()));
  const key = sequence(rsa, bitString(sequence(LONG_NUMBER, integer(3))));
  const csr = pemOf("CERTIFICATE REQUEST", signed(sequence(integer(0), NAME, key)));
  assert.match(await rejection("pki/sign/web", { csr }), /16384 bits/);
});

const NO_STRING = { toString: 1 };
for (const [name, [payload, header]] of Object.entries({
  alg: [{}, { alg: NO_STRING }],
  kty: [{}, { jwk: { kty: NO_STRING } }],
  contact: [{ contact: [NO_STRING] }, {}],
})) {
  test(`ACME rejects an object as ${name}`, async () =>
    assert.equal((await new AcmeClient(core).send("new-account", payload, header)).status, 400));
}
