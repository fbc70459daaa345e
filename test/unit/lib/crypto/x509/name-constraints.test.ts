// Constraints on the names of certificates, judged as `openssl verify` judges them.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { readCertificate } from "#lib/crypto/x509/certificate.ts";
import { allowsNames } from "#lib/crypto/x509/name-constraints.ts";

const folder = mkdtempSync(join(tmpdir(), "coffer-names-"));
after(() => rmSync(folder, { recursive: true }));
const openssl = (...words: string[]) => execFileSync("openssl", words, { cwd: folder, stdio: "pipe" });
const KEY = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"];

function certificate(file: string) {
  return readCertificate(readFileSync(join(folder, file), "utf8")) ?? assert.fail(`${file} cannot be read`);
}

function makeAuthority(at: number, constraints: string): void {
  const config = `[req]\ndistinguished_name=dn\n[dn]\n[ca]\nbasicConstraints=critical,CA:true\nnameConstraints=critical,${constraints}\n[shop]\nO=Shop\n`;
  writeFileSync(join(folder, "ca.cnf"), config);
  const files = ["-keyout", `ca${at}.key`, "-out", `ca${at}.pem`];
  openssl(
    "req",
    "-x509",
    ...KEY,
    ...files,
    "-subj",
    "/O=Shop/CN=ca",
    "-config",
    "ca.cnf",
    "-extensions",
    "ca",
  );
}

function issue(at: number, subject: string, names: string): void {
  writeFileSync(join(folder, "leaf.cnf"), names === "" ? "" : `subjectAltName=${names}\n`);
  openssl("req", "-new", ...KEY, "-keyout", "leaf.key", "-subj", subject, "-out", "leaf.csr");
  const ca = ["-CA", `ca${at}.pem`, "-CAkey", `ca${at}.key`, "-CAcreateserial"];
  openssl("x509", "-req", "-in", "leaf.csr", ...ca, "-extfile", "leaf.cnf", "-out", "leaf.pem");
}

const cases: [constraints: string, names: [subject: string, alternatives: string, isAllowed: boolean][]][] = [
  [
    "permitted;DNS:example.com,excluded;DNS:secret.example.com",
    [
      ["/CN=a", "DNS:example.com", true],
      ["/CN=a", "DNS:web.Example.com,email:a@b.test", true],
      ["/CN=a", "DNS:web.example.com,DNS:other.test", false],
      ["/CN=a", "DNS:notexample.com", false],
      ["/CN=a", "DNS:a.secret.example.com", false],
      ["/CN=a", "", true],
    ],
  ],
  [
    "permitted;email:example.com,permitted;email:ann@other.test,permitted;URI:.example.com",
    [
      ["/CN=a", "email:bob@example.com", true],
      ["/CN=a", "email:bob@web.example.com", false],
      ["/CN=a", "email:ann@other.test", true],
      ["/CN=a", "email:bob@other.test", false],
      ["/CN=a/emailAddress=bob@evil.test", "", false],
      ["/CN=a", "URI:https://web.example.com/x", true],
      ["/CN=a", "URI:https://example.com/x", false],
    ],
  ],
  [
    "permitted;IP:10.0.0.0/255.0.0.0",
    [
      ["/CN=a", "IP:10.1.2.3", true],
      ["/CN=a", "IP:11.1.2.3", false],
      ["/CN=a", "IP:fd00::1", false],
    ],
  ],
  [
    "permitted;dirName:shop",
    [
      ["/O=shop/CN=a", "", true],
      ["/O=Other/CN=a", "", false],
      ["/CN=a/O=Shop", "", false],
    ],
  ],
];

for (const [at, [constraints, names]] of cases.entries()) {
  test(`${constraints} allows what OpenSSL allows`, () => {
    makeAuthority(at, constraints);
    for (const [subject, alternatives, isAllowed] of names) {
      issue(at, subject, alternatives);
      const { status } = spawnSync("openssl", ["verify", "-CAfile", `ca${at}.pem`, "leaf.pem"], {
        cwd: folder,
      });
      const ours = allowsNames(certificate(`ca${at}.pem`), certificate("leaf.pem"));
      assert.deepEqual([status === 0, ours], [isAllowed, isAllowed], `${subject} ${alternatives}`);
    }
  });
}

test("a wildcard does not stand for names that are excluded", () => {
  makeAuthority(9, "excluded;DNS:secret.example.com");
  issue(9, "/CN=a", "DNS:*.example.com");
  assert.equal(allowsNames(certificate("ca9.pem"), certificate("leaf.pem")), false);
  issue(9, "/CN=a", "DNS:*.example.net");
  assert.equal(allowsNames(certificate("ca9.pem"), certificate("leaf.pem")), true);
});

test("an invalid host name or mailbox is within no domain", () => {
  makeAuthority(10, "permitted;DNS:example.com,permitted;email:example.com");
  for (const name of ["DNS:.example.com", "DNS:a..example.com", "email:ann@other.test@example.com"]) {
    issue(10, "/CN=a", name);
    assert.equal(allowsNames(certificate("ca10.pem"), certificate("leaf.pem")), false, name);
  }
});

test("too many comparisons of names with constraints are rejected with the limit", () => {
  const list = (prefix: string): string =>
    Array.from({ length: 500 }, (_, at) => `${prefix}${at}.test`).join();
  makeAuthority(11, list("excluded;DNS:x"));
  issue(11, "/CN=a", list("DNS:h"));
  assert.throws(() => allowsNames(certificate("ca11.pem"), certificate("leaf.pem")), /exceeds the limit/);
});
