import assert from "node:assert/strict";
import { test } from "node:test";
import { bringEntries, OldVault } from "#test/old-vault.ts";
import { InProcessServer } from "#test/server/in-process-server.ts";

test("the plan warns about names that need their lowercase spelling", async () => {
  await using server = await InProcessServer.start();
  const vault = await OldVault.open();
  const role = { allowed_kubernetes_namespaces: ["shop"], service_account_name: "deployer" };
  vault.mount("core/mounts", "kubernetes", { "roles/deployer": role }, "cluster");
  vault.mount("core/auth", "approle", {}, "apps");
  const paths = ["Web/secret-id", "Batch/*", "Both/*", "both/*"].map((path) => `auth/apps/role/${path}`);
  const rules = [...paths, "kv/Web"].map((path) => `path "${path}" { capabilities = ["update"] }`);
  vault.put("sys/policy/spelled", {
    Raw: [...rules, 'path "auth/apps/role/web/*" { capabilities = ["deny"] }'].join("\n"),
  });
  const warnings = String((await bringEntries(server, vault.entries)).warnings);
  assert.match(warnings, /names in cluster\/roles\/ are case-sensitive/);
  assert.deepEqual(warnings.match(/\S+(?= is the same object)/g), ["auth/apps/role/web/secret-id"]);
});
