import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, describe, test } from "node:test";
import { createSecureContext } from "node:tls";
import { readKeyStore, writeKeyStore } from "#lib/crypto/pkcs12/key-store.ts";
import { makeSelfSignedCertificate } from "#lib/crypto/self-signed-certificate.ts";
import { openssl } from "#test/openssl.ts";

const folder = mkdtempSync(join(tmpdir(), "coffer-pkcs12-"));
after(() => rmSync(folder, { recursive: true }));
const made = await makeSelfSignedCertificate({ names: ["a.example.com"], addresses: [] });
writeFileSync(join(folder, "both.pem"), made.keyPem + made.certificatePem);

function fileOfOpenssl(password: string, ...more: string[]): Uint8Array {
  const files = ["-in", join(folder, "both.pem"), "-out", join(folder, "file.p12")];
  execFileSync("openssl", ["pkcs12", "-export", ...files, "-passout", `pass:${password}`, ...more]);
  return readFileSync(join(folder, "file.p12"));
}

describe("a PKCS #12 file", () => {
  const tripleDes = ["-keypbe", "PBE-SHA1-3DES", "-certpbe", "PBE-SHA1-3DES", "-macalg", "sha1"];
  for (const [how, password, more] of [
    ["with AES", "pässword", []],
    ["with Triple DES", "password", tripleDes],
    ["without a password", "", []],
    ["with its certificate in the clear", "password", ["-certpbe", "NONE", "-macalg", "sha512"]],
  ] as const)
    test(`of OpenSSL is read: ${how}`, openssl, () => {
      const file = fileOfOpenssl(password, ...more);
      const { key, certificates } = readKeyStore(file, password);
      assert.ok(
        key && made.keyPem.includes(Buffer.from(key.toBytes().secret).toString("base64").slice(0, 60)),
      );
      assert.deepEqual(certificates.map(Buffer.from), [Buffer.from(made.der)]);
      assert.throws(() => readKeyStore(file, "other"), /the password is wrong/);
    });

  test("of ours is read by OpenSSL, with the right password", openssl, () => {
    const { key } = readKeyStore(fileOfOpenssl("a"), "a");
    const pfx = Buffer.from(writeKeyStore({ key, certificates: [made.der] }, "pässword"));
    createSecureContext({ pfx, passphrase: "pässword" });
    assert.throws(() => createSecureContext({ pfx, passphrase: "other" }), /mac verify failure/);
  });

  test("that is none is rejected, and one that asks for years of work", () => {
    for (const text of ["", "0", "0\x80", "no file"])
      assert.throws(() => readKeyStore(Buffer.from(text), ""));
    const file = Buffer.from(writeKeyStore({ key: undefined, certificates: [made.der] }, "a"));
    // It ends with a salt of 16 bytes and the rounds in two: here are 15, and the rounds in three.
    const slow = Buffer.concat([
      file.subarray(0, -22),
      Buffer.of(4, 15),
      Buffer.alloc(15),
      Buffer.of(2, 3, 127, 0, 0),
    ]);
    assert.throws(() => readKeyStore(slow, "a"), /too many hash iterations/);
  });
});
