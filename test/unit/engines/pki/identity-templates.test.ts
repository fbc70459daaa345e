// Roles that depend on who asks.
import assert from "node:assert/strict";
import { test } from "node:test";
import { pkiEngine } from "#engines/pki/pki-engine.ts";
import { identityCore, login, MOUNTS } from "../../core/identity/stage/identity-core.ts";
import { loginEngine } from "../../core/tokens/stage/login-engine.ts";
import { done, ROOT } from "./pki-stage.ts";

const HOST = "{{identity.entity.metadata.host}}";

/** Asks for certificates as somebody whose entity has this metadata. */
async function asker(host: string, more: object = {}) {
  const users = { ada: {} };
  const core = await identityCore(users, {
    engines: [loginEngine(users), pkiEngine],
    mounts: [...MOUNTS, { path: "pki/", type: "pki", config: { maxTtlSeconds: 400_000_000 } }],
    policyTexts: { default: 'path "pki/issue/own" { capabilities = ["update"] }' },
  });
  await done(core.post("pki/root/generate/internal", ROOT));
  const role = {
    key_type: "ec",
    allowed_domains: `${HOST}.example.org`,
    allowed_domains_template: true,
    allowed_uri_sans: `spiffe://example.org/${HOST}`,
    allowed_uri_sans_template: true,
    allow_bare_domains: true,
    allow_glob_domains: true,
  };
  await done(core.post("pki/roles/own", { ...role, ...more }));
  const { auth } = await login(core, "ada");
  await core.post(`identity/entity/id/${auth.entity_id}`, { metadata: { host } });
  return (common_name: string, uri_sans: string[] = []) =>
    core.post("pki/issue/own", { common_name, uri_sans }, auth.client_token);
}

test("programs get certificates for their own names", async () => {
  const ask = await asker("db1");
  assert.equal((await ask("db1.example.org", ["spiffe://example.org/db1"])).status, 200);
  assert.equal((await ask("db2.example.org")).status, 400);
  assert.equal((await ask("db1.example.org", ["spiffe://example.org/db2"])).status, 400);
});

test("CVE-2026-71543, GHSA-59w7: values of identities do not widen what a role allows", async () => {
  for (const host of ["*", "d*", "", "x,db1.example.org", "db1.example.org,x", ".."]) {
    const ask = await asker(host);
    assert.equal((await ask("db1.example.org")).status, 400, host);
    assert.equal((await ask("localhost", ["spiffe://example.org/db1"])).status, 400, host);
  }
  const trusting = await asker("d*", { allow_globs_in_identity_templates: true });
  assert.equal((await trusting("db1.example.org")).status, 200);
});
