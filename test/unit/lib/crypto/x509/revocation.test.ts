import assert from "node:assert/strict";
import { test } from "node:test";
import { pemOf } from "#lib/base/pem.ts";
import { ATTRIBUTES, writeName } from "#lib/crypto/x509/name.ts";
import { makeKey } from "#lib/crypto/x509/new-key.ts";
import {
  isIssuedBy,
  ocspFailure,
  readOcspRequest,
  readOcspResponse,
  signOcspResponse,
  writeOcspRequest,
} from "#lib/crypto/x509/ocsp.ts";
import { readRevocationList, readRevocationLists } from "#lib/crypto/x509/read-revocation-list.ts";
import { signRevocationList, writeRevokedEntry } from "#lib/crypto/x509/sign-revocation-list.ts";
import { isSignedBy, keyIdOf, signerOf } from "#lib/crypto/x509/signer.ts";

const AT_MS = Date.UTC(2026, 5, 1);
const name = writeName([{ type: ATTRIBUTES.common_name, value: "ca" }]);
const key = await makeKey({ type: "ec", bits: 256 });
const { publicKey } = key.toBytes();

test("a revocation list is read as it was signed", async () => {
  const entries = [Uint8Array.of(0x80, 1), Uint8Array.of(5)].map((serialNumber, at) =>
    writeRevokedEntry({ serialNumber, revokedAtMs: AT_MS, reason: at }),
  );
  const der = await signRevocationList(
    {
      issuer: name,
      issuerKeyId: keyIdOf(publicKey),
      thisUpdateMs: AT_MS,
      nextUpdateMs: AT_MS + 1000,
      entries: Buffer.concat(entries),
      number: 300,
      baseNumber: 299,
    },
    signerOf(key),
  );
  const pem = pemOf("X509 CRL", der);
  const list = readRevocationList(pem);
  assert.ok(list);
  assert.deepEqual(
    [...list.entries()].map(({ serialNumber, revokedAtMs }) => [serialNumber, revokedAtMs]),
    [
      ["8001", AT_MS],
      ["5", AT_MS],
    ],
  );
  assert.deepEqual([list.thisUpdateMs, list.nextUpdateMs], [AT_MS, AT_MS + 1000]);
  assert.deepEqual(
    list.extensions.map(({ oid }) => oid),
    ["2.5.29.35", "2.5.29.20", "2.5.29.27"],
  );
  assert.equal(isSignedBy(list.signature, key), true);
  assert.equal(isSignedBy(list.signature, await makeKey({ type: "ec", bits: 256 })), false);
  assert.deepEqual(
    [...list.serials()].map((serial) => serial.toHex()),
    ["8001", "05"],
  );
  assert.equal(readRevocationLists(pem + pem).length, 2);
  assert.deepEqual(readRevocationLists(pem + pem.slice(0, -60)), []);
  assert.equal(readRevocationList(name), undefined);
});

test("a request about a certificate returns its status", async () => {
  const issuer = { name, publicKey };
  const asked = readOcspRequest(writeOcspRequest(issuer, Uint8Array.of(0, 0x99, 2)));
  const [id] = asked?.certificates ?? [];
  assert.ok(id && isIssuedBy(id, issuer));
  assert.equal(id.serialNumber, "9902");
  assert.equal(isIssuedBy(id, { ...issuer, name: writeName([]) }), false);
  const der = await signOcspResponse(
    {
      statuses: [{ id, status: { kind: "revoked", atMs: AT_MS, reason: 1 } }],
      responderKeyId: keyIdOf(publicKey),
      thisUpdateMs: AT_MS,
      nextUpdateMs: AT_MS + 5000,
      nonce: undefined,
    },
    signerOf(key),
  );
  const response = readOcspResponse(der);
  assert.deepEqual(response?.statuses[0]?.status, { kind: "revoked", atMs: AT_MS, reason: 1 });
  assert.equal(response?.statuses[0]?.nextUpdateMs, AT_MS + 5000);
  assert.equal(response && isSignedBy(response.signature, key), true);
  // Go's clients would take one for that of a delegate, whom the issuer must have signed.
  assert.deepEqual(response?.certificates, []);
  for (const failure of ["malformed", "unauthorized"] as const) {
    assert.equal(readOcspResponse(ocspFailure(failure)), undefined);
  }
  for (const bytes of [new Uint8Array(), new Uint8Array(50).fill(0x30), name]) {
    assert.equal(readOcspRequest(bytes), undefined);
  }
});
