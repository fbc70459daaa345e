// The import stops at a policy that would grant in Coffer what it does not grant on the old server.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { bringEntries, OldVault, planEntries } from "#test/old-vault.ts";
import { InProcessServer } from "#test/server/in-process-server.ts";

describe("policies that would grant more", () => {
  let server: InProcessServer;
  before(async () => {
    server = await InProcessServer.start();
  });
  after(() => server[Symbol.asyncDispose]());

  /** @returns each obstacle up to its explanation */
  async function obstaclesOf(vault: OldVault, choice = {}): Promise<string[]> {
    const plan = await planEntries(server, vault.entries, choice);
    return (plan.obstacles as string[]).map((obstacle) => obstacle.replace(/[,:].*/, ""));
  }

  test("dormant grants stop the import by name", async () => {
    const vault = await OldVault.open();
    vault.mount("core/mounts", "ssh", {}, "hosts");
    vault.put("sys/policy/roles", { Raw: 'path "hosts/*" { capabilities = ["create", "read"] }' });
    vault.put("sys/policy/drop-box", { Raw: 'path "secret/*" { capabilities = ["create"] }' });
    vault.put("sys/policy/short", {
      Raw: 'path "hosts/sign/ops" { capabilities = ["update"] allowed_parameters = { ttl = [60] } }',
    });
    assert.deepEqual(await obstaclesOf(vault), [
      "the policy short has a number in the allowed_parameters of ttl",
      "the policy roles has create without update on hosts/roles/NAME",
    ]);
  });

  test("a restriction that a write would reject does not cost the import its policy", async () => {
    const vault = await OldVault.open();
    const count = async () => {
      const { imported } = await planEntries(server, vault.entries, {});
      return (imported as { policies: number }).policies;
    };
    const others = await count();
    vault.put("sys/policy/a,b", { Raw: 'path "secret/*/prod" { capabilities = ["deny"] }' });
    assert.deepEqual([await obstaclesOf(vault), await count()], [[], others + 1]);
  });

  test("-only stops if imported logins would get this cluster's own mount", async () => {
    const policy = 'path "hr/*" { capabilities = ["read"] }';
    (await server.root.put("/v1/sys/policies/acl/staff", { policy })).expect(204);
    (await server.root.put("/v1/sys/mounts/hr", { type: "kv" })).expect(204);
    const vault = await OldVault.open();
    vault.put("sys/policy/staff", { Raw: policy });
    vault.mount("core/mounts", "kv", {}, "hr");
    vault.mount("core/auth", "radius", { "user/ada": { Policies: ["staff"] } }, "staff");
    const renamed = { only: ["hr/", "auth/staff/"], rename: ["hr/=people/"] };
    for (const choice of [renamed, { only: ["auth/staff/"] }])
      assert.deepEqual(await obstaclesOf(vault, choice), [
        "the policy staff of imported logins would grant access to this cluster's own mount hr/",
      ]);
    assert.deepEqual(await obstaclesOf(vault, { ...renamed, only: ["hr/"] }), []);
  });

  const rule = (path: string, capability: string, more = "") =>
    `path "${path}" { capabilities = ["${capability}"] ${more} }\n`;

  /** Both servers have the policy `staff`, and this cluster has its own mount `live/`. */
  async function withStaff(policy: string): Promise<OldVault> {
    await server.root.put("/v1/sys/mounts/live", { type: "kv" });
    (await server.root.put("/v1/sys/policies/acl/staff", { policy, exact_allowed_parameters: true })).expect(
      204,
    );
    const vault = await OldVault.open();
    vault.put("sys/policy/staff", { Raw: policy });
    vault.mount("core/mounts", "ssh", {}, "hosts");
    vault.mount("core/auth", "radius", { "user/ada": { Policies: ["staff"] } }, "staff");
    return vault;
  }
  const BOTH = { only: ["hosts/", "auth/staff/"] };

  for (const path of [
    "*",
    "sys/mounts/*",
    "sys/policies/acl/staff",
    "auth/token/create/ci",
    "identity/group/*",
    "auth/staff/users/*",
  ])
    test(`-only stops if imported logins would administer this cluster through ${path}`, async () => {
      const obstacles = await obstaclesOf(await withStaff(rule(path, "update")), BOTH);
      assert.match(
        obstacles.join(),
        /^the policy staff of imported logins would grant access to this cluster's own/,
      );
    });

  test("-only accepts rules for the imported mounts and for the caller's own token", async () => {
    const paths = [
      "hosts/*",
      "sys/mounts/hosts/tune",
      "sys/leases/revoke/hosts/*",
      "auth/token/create",
      "sys/leases/renew",
      "auth/staff/users/+/password",
    ];
    const policy = paths.map((path) => rule(path, "update")).join("") + rule("sys/mounts/hosts", "read");
    assert.deepEqual(await obstaclesOf(await withStaff(policy), BOTH), []);
  });

  test("-only stops at an allowed number", async () => {
    const vault = await withStaff(rule("hosts/sign/ops", "update", "allowed_parameters = { ttl = [60] }"));
    assert.deepEqual(await obstaclesOf(vault, BOTH), [
      "the policy staff of imported logins has a number in the allowed_parameters of ttl",
    ]);
  });

  for (const [first, second] of [BOTH.only, BOTH.only.toReversed()])
    test(`-only stops at a dormant create if ${first} is imported before ${second}`, async (t) => {
      t.after(async () => {
        for (const path of ["mounts/hosts", "auth/staff"]) await server.root.delete(`/v1/sys/${path}`);
      });
      const vault = await withStaff(rule("hosts/roles/*", "create"));
      await bringEntries(server, vault.entries, { only: [first] });
      assert.deepEqual(await obstaclesOf(vault, { only: [second] }), [
        "the policy staff of imported logins has create without update on hosts/roles/NAME",
      ]);
    });

  test("a full import stops at a rule that names this cluster's own object, but not at one for all", async () => {
    const vault = await withStaff(rule("other", "read"));
    (await server.root.put("/v1/auth/token/roles/ci", {})).expect(204);
    (await server.root.put("/v1/sys/policies/acl/local", { policy: rule("live/*", "read") })).expect(204);
    const paths = [
      "sys/mounts/live",
      "auth/token/create/ci",
      "sys/policies/acl/local",
      "sys/*",
      "auth/token/create/*",
    ];
    for (const [at, path] of paths.entries()) vault.put(`sys/policy/p${at}`, { Raw: rule(path, "update") });
    assert.deepEqual(await obstaclesOf(vault, { allow_merge: true }), [
      "the policy p0 would grant access to this cluster's own mount live/",
      "the policy p1 would grant access to this cluster's own token role ci",
      "the policy p2 would grant access to this cluster's own policy local",
    ]);
  });
});

test("-since stops if the old server reuses the path of a kept mount", async () => {
  await using server = await InProcessServer.start();
  const vault = await OldVault.open();
  vault.mount("core/mounts", "kv", {}, "hr");
  await bringEntries(server, vault.entries, { only: ["hr/"] });
  await bringEntries(server, vault.entries, { keep: ["hr/"] });
  vault.changeMount("core/mounts", "hr/", { uuid: "another", accessor: "another" });
  vault.put("sys/policy/staff", { Raw: 'path "hr/*" { capabilities = ["read"] }' });
  const { obstacles } = await planEntries(server, vault.entries, { since: true });
  assert.match(String(obstacles), /the policy staff would grant access to this cluster's own mount hr\//);
});
