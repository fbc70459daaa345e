// Restrictions that Vault added after 2.0.1, and OpenBao after 2.6.2.
import assert from "node:assert/strict";
import { test } from "node:test";
import { BinaryWriter, WireType } from "@bufbuild/protobuf/wire";
import { bringEntries, OldVault, planEntries } from "#test/old-vault.ts";
import { InProcessServer } from "#test/server/in-process-server.ts";

const HOME = { Raw: 'path "homes/{{identity.entity.name}}/*" { capabilities = ["read"] }' };
const KV_ROOT = "logical/made-logical-kv/id";
const BAN = { limits: { deniesSlashes: true } };
const NO_BAN = { limits: { deniesSlashes: false } };

function upgrade(vault: OldVault, Version: string): void {
  const time = "2100-01-01T00:00:00Z";
  vault.put(`core/versions/${Version}`, { Version, TimestampInstalled: time, BuildDate: time });
}

/** Only Vault has an agent registry. */
function upgradeOpenBao(vault: OldVault, version: string): void {
  upgrade(vault, version);
  vault.changeMount("core/mounts", "agent-registry/", { type: "other" });
}

function withAliases(case_sensitive_alias: boolean) {
  return (vault: OldVault) => {
    vault.mount("core/auth", "jwt", {}, "people");
    vault.changeMount("core/auth", "people/", { config: { case_sensitive_alias } });
  };
}

/** A mount that keeps 5 versions, with a secret that keeps 2. */
function withVersionLimit(version: string) {
  return (vault: OldVault) => {
    upgradeOpenBao(vault, version);
    vault.mount("core/mounts", "kv", {}, "limited");
    vault.changeMount("core/mounts", "limited/", { options: { version: "2" }, backend_aware_uuid: "id" });
    limitMount(vault, 5);
    limitSecret(vault, 2);
  };
}

function limitMount(vault: OldVault, versions: number): void {
  vault.putBytes(`${KV_ROOT}/config`, new BinaryWriter().tag(1, WireType.Varint).uint32(versions).finish());
}

function limitSecret(vault: OldVault, versions: number): void {
  const secret = new BinaryWriter().tag(1, WireType.LengthDelimited).string("db");
  vault.putBytes(`${KV_ROOT}/metadata/a`, secret.tag(7, WireType.Varint).uint32(versions).finish());
}

function withHomes(vault: OldVault): void {
  upgrade(vault, "2.0.4");
  vault.put("sys/policy/home", HOME);
}

function withBinding(kubernetes_role_ref_type: string) {
  const role = {
    allowed_kubernetes_namespaces: ["*"],
    kubernetes_role_name: "view",
    kubernetes_role_type: "Role",
  };
  return (vault: OldVault) =>
    vault.mount(
      "core/mounts",
      "kubernetes",
      { "roles/view": { ...role, kubernetes_role_ref_type } },
      "cluster",
    );
}

type Row = readonly [title: string, change: (vault: OldVault) => void, keys: object, obstacle?: RegExp];

const ROWS: readonly Row[] = [
  ["case_sensitive_alias=false", withAliases(false), {}],
  [
    "case_sensitive_alias=true",
    withAliases(true),
    { skip_unknown: true },
    /^case_sensitive_alias of auth\/people/,
  ],
  ["a templated policy without -config", withHomes, {}, /deny_slash_in_templated_paths: .* -config$/],
  ["a templated policy with -config", withHomes, NO_BAN],
  ["only built-in templates without -config", (vault) => upgrade(vault, "2.2.3"), {}],
  [
    "templated URI SANs under the ban on slashes",
    (vault) => vault.mount("core/mounts", "pki", { "role/web": { allowed_uri_sans_template: true } }, "ca"),
    BAN,
    /ca\/roles\/web cannot be imported.*deny_slash_in_templated_paths/,
  ],
  ["a secret's lower max_versions from OpenBao 2.7.2", withVersionLimit("2.7.2"), {}],
  [
    "a secret's lower max_versions from OpenBao 2.7.3",
    withVersionLimit("2.7.3"),
    {},
    /metadata\/db .*max_versions/,
  ],
  ["Vault 2.3", (vault) => upgrade(vault, "2.3.0"), {}, /^the release vault-2.3.0 is unknown/],
  ["Vault 2.3 with -skip-unknown", (vault) => upgrade(vault, "2.3.0"), { skip_unknown: true }],
  ["OpenBao 2.8", (vault) => upgradeOpenBao(vault, "2.8.0"), {}, /^the release openbao-2.8.0 is unknown/],
  ["a Kubernetes role that binds its own kind", withBinding("Role"), {}],
];

test("the plan of an import", async (t) => {
  await using server = await InProcessServer.start();
  const planOf = async (change: Row[1], keys = {}) => {
    const vault = await OldVault.open();
    change(vault);
    const plan = await planEntries(server, vault.entries, keys);
    if (plan.id) await server.root.send({ method: "DELETE", path: `/v1/sys/import/${plan.id}` });
    return plan;
  };

  for (const [title, change, keys, obstacle] of ROWS)
    await t.test(`${obstacle ? "stops at" : "accepts"} ${title}`, async () => {
      assert.match(String((await planOf(change, keys)).obstacles), obstacle ?? /^$/);
    });

  await t.test("skips a Kubernetes role that binds another kind", async () => {
    const plan = await planOf(withBinding("ClusterRole"), { skip_unknown: true });
    assert.match(JSON.stringify(plan.left_behind), /the role view in cluster\/[^}]*kubernetes_role_ref_type/);
  });

  await t.test("names a rule that allows merges without sudo", async () => {
    const Raw = 'path "identity/entity/merge" { capabilities = ["update"] }';
    const plan = await planOf((vault) => vault.put("sys/policy/merger", { Raw }));
    assert.match(String(plan.warnings), /acl\/merger: in Coffer, identity\/entity\/merge needs sudo/);
  });
});

test("a secret's max_versions from OpenBao 2.7.3", async (t) => {
  await using server = await InProcessServer.start();
  const vault = await OldVault.open();
  withVersionLimit("2.7.3")(vault);
  // The archive's own mount has a secret with a lower limit.
  vault.changeMount("core/mounts", "secret/", { type: "other" });
  limitMount(vault, 2);
  await bringEntries(server, vault.entries);
  const obstaclesSince = async () => {
    const plan = await planEntries(server, vault.entries, { since: true });
    if (plan.id) await server.root.send({ method: "DELETE", path: `/v1/sys/import/${plan.id}` });
    return String(plan.obstacles);
  };

  await t.test("stops -since if only the mount's limit was raised", async () => {
    limitMount(vault, 5);
    assert.match(await obstaclesSince(), /metadata\/db .*max_versions/);
  });

  await t.test("stops -since if only the secret's limit was lowered", async () => {
    limitMount(vault, 2);
    limitSecret(vault, 1);
    assert.match(await obstaclesSince(), /metadata\/db .*max_versions/);
  });
});

test("deny_slash_in_templated_paths", async (t) => {
  await using server = await InProcessServer.start();
  const vault = await OldVault.open();
  withHomes(vault);
  const allowsSlashesAfter = async (keys: object) => {
    await bringEntries(server, vault.entries, keys);
    const { text } = await server.root.get("/v1/sys/policies/acl/home");
    return JSON.parse(text).data.allow_slashes_in_identity_templates;
  };

  await t.test("is kept by the imported policies", async () => {
    assert.equal(await allowsSlashesAfter(BAN), false);
  });

  await t.test("changes unchanged policies during -since", async () => {
    assert.equal(await allowsSlashesAfter({ ...NO_BAN, since: true }), true);
    assert.equal(await allowsSlashesAfter({ ...BAN, since: true }), false);
  });
});
