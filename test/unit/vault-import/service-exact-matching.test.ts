import assert from "node:assert/strict";
import { test } from "node:test";
import { bringEntries, OldVault, planEntries } from "#test/old-vault.ts";
import { InProcessServer } from "#test/server/in-process-server.ts";

const PATH = "/v1/sys/policies/acl/limited";
const ROLE = "/v1/auth/token/roles/ci";
const policy = `path "auth/token/roles/ci" {
  capabilities = ["create", "update"]
  allowed_parameters = { allowed_policies = ["a", "b", "web-*", ["a", "c"]] }
}`;

function upgrade(vault: OldVault, Version: string, year: number): void {
  const time = `${year}-01-01T00:00:00Z`;
  vault.put(`core/versions/${Version}`, { Version, TimestampInstalled: time, BuildDate: time });
}

async function vault119(): Promise<OldVault> {
  const vault = await OldVault.open();
  upgrade(vault, "1.19.0", 2100);
  vault.put("sys/policy/limited", { Raw: policy });
  return vault;
}

test("allowed_parameters from Vault before 1.21", async (t) => {
  await using server = await InProcessServer.start();
  const { root } = server;
  const vault = await vault119();
  await bringEntries(server, vault.entries);
  const other =
    'path "auth/token/roles/ci" {\ncapabilities = ["update"]\nallowed_parameters = { orphan = [] }\n}';
  (await root.put("/v1/sys/policies/acl/other", { policy: other })).expect(204);
  const made = await root.put("/v1/auth/token/create", { policies: ["limited", "other"] });
  const holder = root.with({
    token: (made.expect(200).json as { auth: { client_token: string } }).auth.client_token,
  });
  const allows = async (value: unknown) =>
    (await holder.put(ROLE, { allowed_policies: value })).status !== 403;

  await t.test("allow the listed values", async () => {
    for (const value of ["a", "web-1", ["a", "c"]]) assert.equal(await allows(value), true, String(value));
  });

  await t.test("deny empty values, combinations and other spellings", async () => {
    for (const value of ["", [], "a,b", ["a"], ["a", "b"], "A", " a", "web-1,root"])
      assert.equal(await allows(value), false, JSON.stringify(value));
  });

  await t.test("are matched by item after an upgrade of the old server and -since", async () => {
    upgrade(vault, "1.21.0", 2101);
    // A change to a policy with a longer name must not count as a change to this one.
    vault.put("sys/policy/limited-too", { Raw: policy });
    await bringEntries(server, vault.entries, { since: true });
    assert.equal(await allows(["a", "b"]), true);
  });

  await t.test("stay exact after a write that omits the setting", async () => {
    (await root.put(PATH, { policy, exact_allowed_parameters: true })).expect(204);
    (await root.put(PATH, { policy })).expect(204);
    assert.equal(await allows(""), false);
  });

  await t.test("keep a local setting during -since", async () => {
    await bringEntries(server, vault.entries, { since: true });
    assert.equal(await allows(""), false);
  });
});

test("an import stops if it would change how a policy matches values", async () => {
  await using server = await InProcessServer.start();
  (await server.root.put(PATH, { policy })).expect(204);
  const { obstacles } = await planEntries(server, (await vault119()).entries);
  assert.match(String(obstacles), /policy limited .* exact_allowed_parameters=true/);
});
