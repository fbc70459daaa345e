// Another library reads the requests that are made here.
import "reflect-metadata/lite";
import assert from "node:assert/strict";
import { webcrypto } from "node:crypto";
import { test } from "node:test";
import * as x509 from "@peculiar/x509";
import { makeCertificateRequest } from "#lib/crypto/certificate-request.ts";
import { makeKey } from "#lib/crypto/x509/new-key.ts";

const KEYS = [
  { type: "rsa", bits: 2048 },
  { type: "ec", bits: 256 },
  { type: "ec", bits: 384 },
  { type: "ed25519", bits: 256 },
] as const;

for (const shape of KEYS) {
  test(`a request of ${shape.type} ${shape.bits} has the name and attributes of its template`, async () => {
    const algorithm = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" };
    const template = await x509.Pkcs10CertificateRequestGenerator.create({
      name: "CN=db.example.org, O=Example",
      attributes: [new x509.ChallengePasswordAttribute("challenge")],
      extensions: [new x509.SubjectAlternativeNameExtension([{ type: "dns", value: "db.example.org" }])],
      keys: await webcrypto.subtle.generateKey(algorithm, true, ["sign", "verify"]),
      signingAlgorithm: algorithm,
    });
    const key = await makeKey(shape);
    const made = new x509.Pkcs10CertificateRequest(
      await makeCertificateRequest(key, template.toString("pem")),
    );
    assert.equal(await made.verify(), true);
    assert.equal(made.subject, template.subject);
    const attributesOf = (one: x509.Pkcs10CertificateRequest) =>
      one.attributes.map(({ rawData }) => Buffer.from(rawData).toString("hex"));
    assert.deepEqual(attributesOf(made), attributesOf(template));
    assert.deepEqual(new Uint8Array(made.publicKey.rawData), new Uint8Array(key.publicDer()));
  });
}

test("without a template a request is for the key alone, and another text is no template", async () => {
  const key = await makeKey({ type: "ec", bits: 256 });
  const bare = new x509.Pkcs10CertificateRequest(await makeCertificateRequest(key));
  assert.deepEqual([await bare.verify(), bare.subject, bare.attributes.length], [true, "", 0]);
  await assert.rejects(makeCertificateRequest(key, "text"), RangeError);
});
