import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempDisposableSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { readCertificate } from "#lib/crypto/x509/certificate.ts";
import { meetsTlsClientRules } from "#lib/crypto/x509/tls-client-rules.ts";
import { openssl } from "#test/openssl.ts";

const { skip } = openssl;
const EC = "-newkey ec -pkeyopt ec_paramgen_curve:P-256";
const RSA = "-newkey rsa:2048";
const PSS = "-sigopt rsa_padding_mode:pss";

for (const [ca, client, isAccepted] of [
  [EC, `${EC} -addext keyUsage=digitalSignature -addext nsCertType=client`, true],
  [EC, `${EC} -addext keyUsage=keyEncipherment`, false],
  [EC, `${EC} -addext nsCertType=server`, false],
  [EC, "-newkey rsa:1024", false],
  [EC.replace("P-256", "P-192"), EC, false],
  [RSA, `${EC} ${PSS} -sha256`, true],
  [RSA, `${EC} ${PSS} -sha1`, false],
  [`${EC} -addext nameConstraints=permitted;DNS:example`, EC, true],
  [`${EC} -addext nameConstraints=permitted;DNS:other`, EC, false],
] as const)
  test(`as in OpenSSL, "${client}" under "${ca}" is ${isAccepted ? "accepted" : "rejected"}`, {
    skip,
  }, () => {
    using folder = mkdtempDisposableSync(join(tmpdir(), "coffer-chain-"));
    const options = { cwd: folder.path, stdio: "ignore" } as const;
    const create = (name: string, flags: string) => {
      const words = `req -x509 -nodes -subj /CN=${name}.example -keyout ${name}.key -out ${name} ${flags}`;
      execFileSync("openssl", words.split(" "), options);
      return readCertificate(readFileSync(join(folder.path, name), "utf8")) ?? assert.fail();
    };
    const chain = [create("ca", ca), create("client", `${client} -CA ca -CAkey ca.key`)].reverse();
    const verify = "verify -purpose sslclient -auth_level 2 -CAfile ca client".split(" ");
    assert.deepEqual(
      [meetsTlsClientRules(chain), spawnSync("openssl", verify, options).status === 0],
      [isAccepted, isAccepted],
    );
  });
