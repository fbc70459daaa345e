import assert from "node:assert/strict";
import { generateKeyPairSync } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { createSecureContext } from "node:tls";
import { readTlsFiles, secureContextOf, type TlsFiles } from "#lib/http/tls-options.ts";

const sample = (name: string) =>
  readFileSync(join(import.meta.dirname, "../../config/testdata", name), "utf8");
const [certificate, key, encrypted] = [sample("node.crt"), sample("node.key"), sample("encrypted.key")];

const saved: [string, string | Buffer, string | Buffer, string | Buffer | undefined][] = [
  ["a chain that was joined without a line end", certificate.trim() + certificate, key, undefined],
  [
    "files that PowerShell wrote",
    Buffer.from(`\ufeff${certificate}`, "utf16le"),
    Buffer.from(`\ufeff${key}`, "utf16le"),
    undefined,
  ],
  [
    "an encrypted key and its passphrase",
    certificate,
    encrypted.replaceAll("\n", "\r\n"),
    Buffer.from("\ufeffhorse\r\n", "utf16le"),
  ],
];
for (const [what, certificatePem, keyPem, passphrase] of saved) {
  test(`a listener takes ${what}`, (t) => {
    const folder = mkdtempSync(join(tmpdir(), "coffer-tls-"));
    t.after(() => rmSync(folder, { recursive: true }));
    const write = (name: string, content: string | Buffer) => {
      writeFileSync(join(folder, name), content);
      return join(folder, name);
    };
    const options = readTlsFiles({
      ...OTHERS,
      certFile: write("chain.crt", certificatePem),
      keyFile: write("own.key", keyPem),
      keyPassphraseFile: passphrase && write("passphrase", passphrase),
    });
    assert.ok(createSecureContext(secureContextOf(options)));
  });
}

test("a file that is cut off is named", (t) => {
  const folder = mkdtempSync(join(tmpdir(), "coffer-tls-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const certFile = join(folder, "cut.crt");
  writeFileSync(certFile, certificate + certificate.slice(0, -50));
  assert.throws(
    () => readTlsFiles({ ...OTHERS, certFile, keyFile: certFile, keyPassphraseFile: undefined }),
    /cut\.crt contains a corrupt PEM block, number 2 of 2/,
  );
});

for (const [what, files, reason] of [
  ["a key of another type", { keyFile: "other.key" }, /other\.key is not the key of the certificate/],
  ["a wrong key before the right one", { keyFile: "two.key" }, /two\.key is not the key/],
  ["a corrupt client CA", { clientCaFile: "corrupt.crt" }, /corrupt\.crt contains no certificate/],
  ["an empty client CA file", { clientCaFile: "empty.crt" }, /empty\.crt contains no certificate/],
] as const)
  test(`${what} is rejected by name`, (t) => {
    const folder = mkdtempSync(join(tmpdir(), "coffer-tls-"));
    t.after(() => rmSync(folder, { recursive: true }));
    const other = generateKeyPairSync("ed25519").privateKey.export({ type: "pkcs8", format: "pem" });
    const contents = {
      "own.crt": certificate,
      "own.key": key,
      "other.key": other,
      "empty.crt": "",
      "two.key": other + key,
      "corrupt.crt": certificate.split("\n").toSpliced(2, 1).join("\n"),
    };
    for (const [name, content] of Object.entries(contents)) writeFileSync(join(folder, name), content);
    const names = Object.entries({ certFile: "own.crt", keyFile: "own.key", ...files });
    const paths = Object.fromEntries(names.map(([setting, name]) => [setting, join(folder, name)]));
    assert.throws(() => readTlsFiles({ ...OTHERS, ...paths } as TlsFiles), reason);
  });

const OTHERS: Omit<TlsFiles, "certFile" | "keyFile" | "keyPassphraseFile"> = {
  minVersion: "TLSv1.2",
  maxVersion: "TLSv1.3",
  ciphers: undefined,
  keyExchangeGroups: undefined,
  clientCaFile: undefined,
  clientCertificates: "disabled",
};
