// OpenSSL reads, through Node, what is written here.
import assert from "node:assert/strict";
import { sign, X509Certificate } from "node:crypto";
import { test } from "node:test";
import { pemBlocks, pemOf } from "#lib/base/pem.ts";
import { readCertificate } from "#lib/crypto/x509/certificate.ts";
import {
  authorityKeyIdExtension,
  basicConstraintsExtension,
  crlPointsExtension,
  extendedKeyUsageExtension,
  keyUsageExtension,
  subjectKeyIdExtension,
  subjectNamesExtension,
} from "#lib/crypto/x509/extensions.ts";
import { NO_NAMES, readSubjectNames } from "#lib/crypto/x509/general-names.ts";
import { addressBytes, addressText } from "#lib/crypto/x509/ip-address.ts";
import { ATTRIBUTES, nameText, readName, writeName } from "#lib/crypto/x509/name.ts";
import { makeKey } from "#lib/crypto/x509/new-key.ts";
import { readCertificateRequest, writeCertificateRequest } from "#lib/crypto/x509/request.ts";
import { signCertificate } from "#lib/crypto/x509/sign-certificate.ts";
import { isSignedBy, type KeyShape, keyIdOf, shapeOf, signerOf } from "#lib/crypto/x509/signer.ts";
import { objectId, octetString, sequence, setOf, TAGS, time, writeDer } from "#lib/crypto/x509/write-der.ts";

const NAME = writeName([
  { type: ATTRIBUTES.country, value: "DE" },
  { type: ATTRIBUTES.organization, value: "Müller & Söhne" },
  { type: ATTRIBUTES.common_name, value: "web.example.org" },
]);
const NAMES = {
  ...NO_NAMES,
  dns: ["web.example.org", "*.example.org"],
  emails: ["ann@example.org"],
  uris: ["spiffe://example.org/web"],
  addresses: [addressBytes("192.0.2.7"), addressBytes("2001:db8::7")].map(
    (bytes) => bytes ?? new Uint8Array(),
  ),
  others: [{ oid: "1.3.6.1.4.1.311.20.2.3", value: "ann@corp" }],
};

const SHAPES: readonly (KeyShape & { isPss?: boolean })[] = [
  { type: "rsa", bits: 2048 },
  { type: "rsa", bits: 2048, isPss: true },
  { type: "ec", bits: 224 },
  { type: "ec", bits: 256 },
  { type: "ec", bits: 384 },
  { type: "ec", bits: 521 },
  { type: "ed25519", bits: 256 },
];

for (const { isPss = false, ...shape } of SHAPES) {
  test(`certificates and requests are signed with ${shape.type} ${shape.bits}${isPss ? " and PSS" : ""}`, async () => {
    const key = await makeKey(shape);
    assert.deepEqual(shapeOf(key), shape);
    const { publicKey } = key.toBytes();
    const extensions = [
      basicConstraintsExtension(true, 0),
      keyUsageExtension(["certsign", "crlsign"]),
      extendedKeyUsageExtension(["1.3.6.1.5.5.7.3.1"]),
      subjectKeyIdExtension(keyIdOf(publicKey)),
      authorityKeyIdExtension(keyIdOf(publicKey)),
      subjectNamesExtension(NAMES, false) ?? new Uint8Array(),
      crlPointsExtension(["http://crl.example.org/a"]) ?? new Uint8Array(),
    ];
    const signer = signerOf(key, { isPss });
    const der = await signCertificate(
      {
        serialNumber: Uint8Array.of(0, 0x8f, 1),
        issuer: NAME,
        subject: NAME,
        notBeforeMs: Date.UTC(2026, 0, 1),
        notAfterMs: Date.UTC(2056, 0, 1),
        publicKey,
        extensions,
      },
      signer,
    );
    const native = new X509Certificate(der);
    assert.equal(native.verify(key.publicHalf), true);
    assert.equal(native.subject, "C=DE\nO=Müller & Söhne\nCN=web.example.org");
    assert.equal(native.serialNumber, "8F01");
    assert.equal(native.validToDate.getTime(), Date.UTC(2056, 0, 1));
    assert.match(
      native.subjectAltName ?? "",
      /DNS:\*\.example\.org.*IP Address:192\.0\.2\.7, IP Address:2001:DB8/,
    );
    const facts = readCertificate(pemOf("CERTIFICATE", der));
    assert.equal(facts?.maxPathLength, 0);

    const request = await writeCertificateRequest({ subject: NAME, publicKey, extensions }, signer);
    const read = readCertificateRequest(pemOf("CERTIFICATE REQUEST", request));
    assert.equal(read?.isSigned, true);
    assert.deepEqual(read.subject, NAME);
    const names = read.extensions.find(({ oid }) => oid === "2.5.29.17");
    assert.deepEqual(names && readSubjectNames(names.value), NAMES);
    request[40] = (request[40] ?? 0) ^ 1;
    assert.notEqual(readCertificateRequest(request)?.isSigned, true);
  });
}

test("names are read as they were written", () => {
  assert.equal(nameText(readName(NAME)), "CN=web.example.org,O=Müller & Söhne,C=DE");
  for (const [text, canonical] of [
    ["::", "::"],
    ["1:2:3:4:5:6:7:8", "1:2:3:4:5:6:7:8"],
    ["2001:DB8::0:1", "2001:db8::1"],
    ["::ffff:192.0.2.1", "192.0.2.1"],
    ["64:ff9b::192.0.2.33", "64:ff9b::c000:221"],
  ] as const) {
    assert.equal(addressText(addressBytes(text) ?? new Uint8Array()), canonical);
  }
  for (const text of ["", "1.2.3", "fe80::1%eth0", "g::"]) assert.equal(addressBytes(text), undefined);
});

test("an invalid object identifier, PEM or request is rejected", () => {
  for (const text of ["", "1", "3.1", "1.40.1", "1..2", "1.2.a", `1.2.${"9".repeat(400)}`]) {
    assert.throws(() => objectId(text), RangeError);
  }
  assert.deepEqual(objectId("2.999.3").toHex(), "0603883703");
  assert.deepEqual(pemBlocks("-----BEGIN A-----\nAAAA\n-----END B-----"), []);
  assert.equal(readCertificateRequest(pemOf("CERTIFICATE REQUEST", objectId("1.2.3"))), undefined);
  assert.equal(time(Date.UTC(2049, 11, 31)).length, 15);
  assert.equal(time(Date.UTC(2050, 0, 1)).length, 17);
});

test("requests with damaged names, or with numbers that take minutes to read, are none", async () => {
  const key = await makeKey({ type: "ec", bits: 256 });
  const signer = signerOf(key);
  const publicKey = key.publicDer();
  const request = (subject: Uint8Array, names: Uint8Array) => {
    const extensions = [sequence(objectId("2.5.29.17"), octetString(names))];
    return writeCertificateRequest({ subject, publicKey, extensions }, signer);
  };
  assert.ok(readCertificateRequest(await request(NAME, sequence())));
  assert.equal(readCertificateRequest(await request(NAME, Uint8Array.of(0x30, 5, 0x82))), undefined);
  const endless = writeDer(TAGS.oid, new Uint8Array(1_000_000).fill(0x81));
  const subject = sequence(setOf(sequence(endless, octetString())));
  assert.equal(readCertificateRequest(await request(subject, sequence())), undefined);
});

test("a signature whose algorithm cannot be read proves nothing", async () => {
  const key = await makeKey({ type: "ec", bits: 256 });
  const algorithm = Uint8Array.of(TAGS.oid, 9, 1);
  assert.equal(isSignedBy({ body: NAME, algorithm, bytes: NAME }, key), false);
});

for (const [shape, oid] of [
  [{ type: "rsa", bits: 2048 }, "1.2.840.113549.1.1.5"],
  [{ type: "ec", bits: 256 }, "1.2.840.10045.4.1"],
] as const) {
  test(`a CSR's ${shape.type} signature with SHA-1 is verified`, async () => {
    const key = await makeKey(shape);
    const isSignedWith = async (hash: string): Promise<boolean | undefined> => {
      const signer = {
        algorithm: sequence(objectId(oid)),
        sign: async (message: Uint8Array) => sign(hash, message, key.privateHalf),
      };
      const content = { subject: NAME, publicKey: key.publicDer(), extensions: [] };
      return readCertificateRequest(await writeCertificateRequest(content, signer))?.isSigned;
    };
    assert.deepEqual([await isSignedWith("sha1"), await isSignedWith("sha256")], [true, false]);
  });
}
