// The limits for submitted DER reject crafted input and accept real input.
import assert from "node:assert/strict";
import { test } from "node:test";
import { rootCertificates } from "node:tls";
import { pemOf } from "#lib/base/pem.ts";
import { derValue, oidText } from "#lib/crypto/x509/der.ts";
import { DerBudget } from "#lib/crypto/x509/der-budget.ts";
import { readRevocationLists } from "#lib/crypto/x509/read-revocation-list.ts";
import { integer, objectId, octetString, sequence, writeDer } from "#lib/crypto/x509/write-der.ts";

const TOO_MANY = /field: exceeds the limit of 50000 ASN.1 values per request/;
const nulls = (count: number): Uint8Array => Buffer.alloc(count * 2, "0500", "hex");
const TIME = writeDer(0x17, Buffer.from("200101000000Z"));

function crlOf(entries: Uint8Array, ...more: Uint8Array[]): Uint8Array {
  const body = sequence(sequence(), sequence(), TIME, sequence(entries), ...more);
  return sequence(body, sequence(), writeDer(0x03, new Uint8Array(1)));
}

test("twice the public root CAs are within the limits", () => {
  assert.doesNotThrow(() => new DerBudget().addPem("field", rootCertificates.join("\n").repeat(2)));
});

for (const [place, der] of Object.entries({
  "in an extension's value": sequence(octetString(sequence(nulls(50_000)))),
  "under a primitive tag": writeDer(0x0c, nulls(50_000)),
  "after a truncated value": sequence(sequence(Uint8Array.of(0x04, 0x7f)), nulls(50_000)),
  "under an indefinite length": Buffer.concat([Uint8Array.of(0x30, 0x80), nulls(100_001)]),
})) {
  test(`values ${place} count`, () => {
    assert.throws(() => new DerBudget().addDer("field", der), TOO_MANY);
  });
}

test("the fields of a request share the limit", () => {
  const budget = new DerBudget();
  budget.addDer("other", nulls(30_000));
  assert.throws(() => budget.addDer("field", nulls(30_000)), TOO_MANY);
});

test("too many PEM blocks are rejected", () => {
  const pem = pemOf("CERTIFICATE", nulls(1)).repeat(1001);
  assert.throws(() => new DerBudget().addPem("field", pem), /field: exceeds the limit of 1000 PEM blocks/);
});

test("a large DSA private key is rejected", () => {
  const key = sequence(
    integer(0),
    sequence(objectId("1.2.840.10040.4.1")),
    octetString(new Uint8Array(1024)),
  );
  assert.throws(() => new DerBudget().addPem("field", pemOf("PRIVATE KEY", key)), /larger than 1024 bytes/);
});

test("the entries of a CRL do not count", () => {
  const entry = sequence(integer(1), TIME);
  const [list] = readRevocationLists(crlOf(Buffer.alloc(entry.length * 60_000, entry)));
  assert.equal([...(list?.serials() ?? [])].length, 60_000);
});

test("the extensions of a CRL count", () => {
  const crl = crlOf(nulls(0), writeDer(0xa0, sequence(nulls(50_000))));
  assert.throws(() => readRevocationLists(crl, "field"), TOO_MANY);
});

test("a long serial number in a CRL is rejected", () => {
  const [list] = readRevocationLists(crlOf(sequence(integer(new Uint8Array(129).fill(1)), TIME)), "field");
  assert.throws(() => [...(list?.serials() ?? [])], /field: a serial number is longer than 128 bytes/);
});

test("an object identifier keeps arcs that exceed a number's precision", () => {
  const oid = "2.25.329800735698586629295641978511506172918.1";
  assert.equal(oidText(derValue(objectId(oid)).content), oid);
});
