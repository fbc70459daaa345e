// Signed messages as OpenSSL makes them: testdata/signed-messages.json tells how.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { utf8Text } from "#lib/base/bytes.ts";
import { type Certificate, readCertificate } from "#lib/crypto/x509/certificate.ts";
import { signedContent } from "#lib/crypto/x509/signed-data.ts";

const file = new URL("../testdata/signed-messages.json", import.meta.url);
const { document, certificates, messages } = JSON.parse(readFileSync(file, "utf8"));
const trusted = Object.values<string>(certificates).map((pem) => readCertificate(pem) as Certificate);
const read = (name: string, by = trusted) => {
  const content = signedContent(Uint8Array.fromBase64(messages[name]), by);
  return content && utf8Text(content);
};

test("a message tells its content when a trusted certificate has signed it", () => {
  for (const name of ["rsa", "dsa", "plain"]) assert.equal(read(name), document, name);
});

test("a certificate that comes with the message proves nothing", () => {
  assert.equal(read("sha1", []), undefined);
  assert.equal(read("rsa", trusted.slice(1)), undefined);
});

test("SHA-1 is good for old keys of DSA alone, and a message needs its content", () => {
  assert.equal(read("sha1"), undefined);
  assert.equal(read("detached"), undefined);
});

test("a message with any changed byte is rejected, whatever it is cut to", () => {
  const whole = Uint8Array.fromBase64(messages.rsa);
  const at = Buffer.from(whole).indexOf("accountId");
  const changed = whole.with(at, 0x62);
  assert.equal(signedContent(changed, trusted), undefined);
  for (let length = 0; length < whole.length - 12; length += 7) {
    assert.equal(signedContent(whole.subarray(0, length), trusted), undefined, String(length));
  }
});
