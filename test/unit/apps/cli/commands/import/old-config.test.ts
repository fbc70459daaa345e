import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { readOldConfig } from "#apps/cli/commands/import/old-config.ts";

function configOf(text: string) {
  const folder = mkdtempSync(join(tmpdir(), "coffer-old-config-"));
  try {
    writeFileSync(join(folder, "vault.hcl"), text);
    return readOldConfig(folder);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

test("the configuration of an old server names its storage, and its seals are all that is sent on", () => {
  const { storage, seal = "" } = configOf(`
    storage "mysql" {
      username = "vault"
      password = "of the database"
      max_parallel = 64
    }
    seal "transit" { address = "https://peer:8200" }
    seal "awskms" { disabled = true }`);
  assert.equal(storage?.type, "mysql");
  assert.equal(storage.settings.get("max_parallel"), "64");
  assert.deepEqual(JSON.parse(seal), { seal: [{ transit: { address: "https://peer:8200" } }] });
});

test("lease TTLs and user lockouts are sent for comparison", () => {
  const { limits } = configOf(`
    max_lease_ttl = "1h"
    default_lease_ttl = 600
    api_addr = "https://vault:8200"
    user_lockout "LDAP" { lockout_threshold = "2" }`);
  assert.deepEqual(limits, {
    ttls: { max_lease_ttl: "1h", default_lease_ttl: "600" },
    lockouts: { ldap: { lockout_threshold: "2" } },
  });
});

test("a server with unseal keys has no seal to pass on", () => {
  assert.equal(configOf('backend "file" { path = "/data" }').seal, undefined);
});
