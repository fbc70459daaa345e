// Runs the Quarkus client on a plain listener, over Java's own HTTP client with its defaults.
import assert from "node:assert/strict";
import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { UnsealedServer } from "#test/server/unsealed-server.ts";
import { foreignTool, runTool } from "./foreign-tool.ts";

const SETUP = {
  "sys/mounts/secret": { type: "kv-v2" },
  "sys/mounts/transit": { type: "transit" },
  "sys/mounts/pki": { type: "pki" },
  "pki/config/crl": { auto_rebuild: true, enable_delta: true },
  "sys/policies/acl/app": { policy: 'path "secret/*" { capabilities = ["read"] }' },
  "sys/auth/approle": { type: "approle" },
  "auth/approle/role/app": { token_policies: "app" },
};

const EXPECTED = `list after a write: [db]
read: {password=second}
list after a read: [db]
roles: [app]
read after a login: {password=first}
decrypted: card
keys: [data]
revoked certificates: 1
-----BEGIN X509 CRL-----
-----BEGIN X509 CRL-----
existing issuers: 1
usage of a revoked issuer: crl-signing,ocsp-signing,read-only
`;

test("the Quarkus client uses KV, AppRole, transit and PKI", foreignTool("mvn"), async (t) => {
  const cwd = mkdtempSync(join(tmpdir(), "coffer-quarkus-"));
  t.after(() => rmSync(cwd, { recursive: true }));
  cpSync(join(import.meta.dirname, "quarkus"), cwd, { recursive: true });
  await runTool("mvn", ["-q", "-B", "dependency:copy-dependencies", "-DoutputDirectory=."], { cwd });
  await using server = await UnsealedServer.start({ tls: false });
  for (const [path, body] of Object.entries(SETUP))
    assert.ok((await server.root.put(`/v1/${path}`, body)).status < 300, path);
  const env = { VAULT_ADDR: server.process.address, VAULT_TOKEN: server.rootToken };
  assert.equal(await runTool("java", ["-cp", "*", "Main.java"], { cwd, env }), EXPECTED);
});
