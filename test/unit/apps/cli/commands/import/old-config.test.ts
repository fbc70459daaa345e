import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { findStorage } from "#apps/cli/commands/import/import-source.ts";
import { readOldConfig } from "#apps/cli/commands/import/old-config.ts";
import { withEnvironment } from "#apps/cli/commands/import/old-limits.ts";

/** @param paths below the directory of the files */
function configOf(files: string | Record<string, string>, paths = ["."]) {
  const folder = mkdtempSync(join(tmpdir(), "coffer-old-config-"));
  try {
    for (const [name, text] of Object.entries(typeof files === "string" ? { "vault.hcl": files } : files))
      writeFileSync(join(folder, name), text);
    return readOldConfig(...paths.map((path) => join(folder, path)));
  } finally {
    rmSync(folder, { recursive: true });
  }
}

test("the configuration of an old server names its storage, and its seals are all that is sent on", () => {
  const { storages, seal = "" } = configOf(`
    storage "mysql" {
      username = "vault"
      password = "of the database"
      max_parallel = 64
    }
    seal "transit" { address = "https://peer:8200" }
    seal "awskms" { disabled = true }`);
  const [storage] = storages;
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
    deniesSlashes: false,
  });
});

const FILE_STORAGE = 'storage "file" { path = "/old" }';
const RAFT_STORAGE = 'storage "raft" { path = "/new" }';

test("different storage blocks in one directory stop the import, and equal ones do not", async () => {
  const config = configOf({ "a.hcl": FILE_STORAGE, "b.hcl": RAFT_STORAGE });
  await assert.rejects(findStorage(config, { environment: {}, warn() {} }), /different storage blocks/);
  assert.equal(configOf({ "a.hcl": RAFT_STORAGE, "b.hcl": RAFT_STORAGE }).storages.length, 1);
});

test("BAO_RAFT_PATH overrides the path, and must agree with VAULT_RAFT_PATH", async () => {
  const find = (environment: Record<string, string>) =>
    findStorage(configOf(RAFT_STORAGE), { environment, warn() {} });
  await assert.rejects(find({ BAO_RAFT_PATH: "/missing" }), /open \/missing/);
  await assert.rejects(
    find({ BAO_RAFT_PATH: "/a", VAULT_RAFT_PATH: "/b" }),
    /VAULT_RAFT_PATH and BAO_RAFT_PATH differ/,
  );
});

test("several paths are merged, and the last storage block wins", () => {
  const files = { "a.hcl": RAFT_STORAGE, "b.hcl": `${FILE_STORAGE}\ndefault_lease_ttl = "1h"` };
  const { storages, limits } = configOf(files, ["b.hcl", "a.hcl"]);
  assert.equal(storages.map(({ type }) => type).join(), "raft");
  assert.deepEqual(limits.ttls, { default_lease_ttl: "1h" });
});

test("limits are found in any case", () => {
  const { limits } = configOf('Max_Lease_TTL = "1h"\nUser_Lockout "ldap" { Lockout_Threshold = "2" }');
  assert.deepEqual(limits, {
    ttls: { max_lease_ttl: "1h" },
    lockouts: { ldap: { lockout_threshold: "2" } },
    deniesSlashes: false,
  });
});

test("hidden files count, and the largest TTL wins over 0 and smaller ones", () => {
  const { limits } = configOf({
    ".local.hcl": 'default_lease_ttl = "1h"',
    ".#a.hcl": "not HCL",
    "a.hcl": 'max_lease_ttl = "3h"',
    "b.hcl": 'default_lease_ttl = "0"\nmax_lease_ttl = "2h"',
  });
  assert.deepEqual(limits.ttls, { default_lease_ttl: "1h", max_lease_ttl: "3h" });
});

test("another block does not hide a stricter user lockout", () => {
  const block = (method: string, setting: string) => `user_lockout "${method}" { ${setting} }\n`;
  const strict = block("ldap", 'lockout_threshold = "3"');
  const disabled = (method: string) => block(method, 'disable_lockout = "true"');
  const ldapOf = (first: string, second = "ui = true") => {
    const { lockouts } = configOf({ "a.hcl": first, "b.hcl": second }).limits;
    const settings = { ...lockouts.all, ...lockouts.ldap };
    return settings.disable_lockout === "true" ? "disabled" : settings.lockout_threshold;
  };
  for (const other of [block("ldap", 'lockout_threshold = "10"'), disabled("ldap"), disabled("all")])
    assert.deepEqual([ldapOf(strict, other), ldapOf(other, strict)], ["3", "3"], other);
  assert.equal(ldapOf(disabled("all"), block("all", 'lockout_threshold = "3"')), "3");
  assert.equal(ldapOf(disabled("ldap") + strict), "3");
  assert.equal(ldapOf(disabled("all") + strict), "disabled");
});

test("a server with unseal keys has no seal to pass on", () => {
  assert.equal(configOf('backend "file" { path = "/data" }').seal, undefined);
});

test("a kms block is a seal", () => {
  const { seal = "" } = configOf('kms "transit" { key_name = "unseal" }');
  assert.deepEqual(JSON.parse(seal), { seal: [{ transit: { key_name: "unseal" } }] });
});

test("deny_slash_in_templated_paths applies if any file sets it, unless the environment overrides it", () => {
  const setting = "deny_slash_in_templated_paths";
  const { limits } = configOf({ "a.hcl": `${setting} = true`, "b.hcl": `${setting} = false` });
  assert.equal(limits.deniesSlashes, true);
  const overridden = (text: string) => withEnvironment(limits, { VAULT_DENY_SLASH_IN_TEMPLATED_PATHS: text });
  assert.deepEqual([overridden("").deniesSlashes, overridden("false").deniesSlashes], [true, false]);
});
