// The parameters of Vault and OpenBao that Coffer lacks, and must not drop.
import assert from "node:assert/strict";
import { test } from "node:test";
import { InProcessServer } from "#test/server/in-process-server.ts";

const JWT = { type: "jwt" };
const CA = { common_name: "ca", key_type: "ec" };
const SSH_ROLE = { key_type: "ca", allow_user_certificates: true };
const ACCOUNT = { allowed_kubernetes_namespaces: "*", kubernetes_role_name: "view" };
const TENANT = { tenant_id: "tenant", resource: "https://vault.example.org" };

type Row = readonly [name: string, path: string, body: object, rejected: unknown, harmless: unknown];

const ROWS: readonly Row[] = [
  ["case_sensitive_alias", "sys/auth/jwt", JWT, true, false],
  ["case_sensitive_alias", "sys/auth/jwt/tune", {}, "true", "false"],
  ["case_sensitive_alias", "sys/mounts/auth/jwt/tune", {}, true, null],
  ["seal", "sys/namespaces/a", {}, 'seal "shamir" {}', ""],
  ["pgp_keys", "sys/namespaces/b", {}, ["key"], []],
  ["external_key_ref", "transit/keys/k", {}, "hsm:key", ""],
  ["external_key_ref", "transit/keys/k/rotate", {}, "hsm:key", ""],
  ["external_key_ref", "pki/keys/generate/internal", { key_type: "ec" }, "hsm:key", ""],
  ["external_key_ref", "pki/root/generate/internal", CA, "hsm:key", ""],
  ["hash_algorithm", "transit/encrypt/k", { plaintext: "AAAA" }, "sha2-512", "sha2-256"],
  ["allow_wildcards_in_identity_templates", "ssh/roles/r", SSH_ROLE, true, false],
  ["kubernetes_role_ref_type", "kubernetes/roles/r", ACCOUNT, "ClusterRole", ""],
  ["auth_type", "auth/azure/config", TENANT, "msi", ""],
  ["authorization_code", "identity/oidc/client/c", {}, false, true],
];

test("unsupported parameters", async (t) => {
  await using server = await InProcessServer.start();
  const put = (path: string, body: object) => server.root.put(`/v1/${path}`, body);
  for (const type of ["transit", "pki", "ssh", "kubernetes"])
    (await put(`sys/mounts/${type}`, { type })).expect(204);
  (await put("sys/auth/azure", { type: "azure" })).expect(204);

  for (const [name, path, body, rejected, harmless] of ROWS) {
    await t.test(`${path} rejects ${name}=${JSON.stringify(rejected)} by name`, async () => {
      const { text } = (await put(path, { ...body, [name]: rejected })).expect(400);
      assert.match(text, new RegExp(`${name} is not supported: `));
    });
    await t.test(`${path} accepts ${name}=${JSON.stringify(harmless)}`, async () => {
      const { status, text } = await put(path, { ...body, [name]: harmless });
      assert.ok(status < 300 && !text.includes(name), text);
    });
  }

  await t.test("a new mount's config is checked too", async () => {
    const enable = (config: object) => put("sys/auth/people", { ...JWT, config });
    assert.match(
      (await enable({ case_sensitive_alias: true })).expect(400).text,
      /case_sensitive_alias is not/,
    );
    assert.match((await enable({ allow_logins: false })).expect(400).text, /allow_logins/);
    (await enable({ case_sensitive_alias: false })).expect(204);
  });

  await t.test("the items of a batch are checked too", async () => {
    const batch_input = [{ plaintext: "AAAA", hash_algorithm: "sha2-512" }];
    assert.match((await put("transit/encrypt/k", { batch_input })).expect(400).text, /hash_algorithm/);
  });
});
