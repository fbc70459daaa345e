// An import into a cluster like the Helm chart's, by an administrator without a root token.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { bringEntries, OldVault, planEntries } from "#test/old-vault.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";

const MERGE = { allow_merge: true };
const ALL = 'path "*" { capabilities = ["create", "read", "update", "delete", "sudo"] }';
const server = await UnsealedServer.start({ tls: false });
after(() => server[Symbol.asyncDispose]());

/** Creates an auth method and a policy of this name, and logs in with them. */
async function anAdministrator(name: string): Promise<Pick<UnsealedServer, "root">> {
  const { root } = server;
  const password = "test-password";
  (await root.put(`/v1/sys/policies/acl/${name}`, { policy: ALL })).expect(204);
  (await root.put(`/v1/sys/auth/${name}`, { type: "userpass" })).expect(204);
  (await root.put(`/v1/auth/${name}/users/admin`, { password, token_policies: [name] })).expect(204);
  const { auth } = (await root.put(`/v1/auth/${name}/login/admin`, { password })).expect(200).json;
  return { root: root.with({ token: auth.client_token }) };
}

test("an import into a self-initialized cluster", async (t) => {
  const vault = await OldVault.open();
  vault.mount("core/mounts", "kv", { db: { value: "old" } }, "initial");
  vault.mount("core/auth", "kubernetes", {}, "both");
  vault.put("sys/policy/both", { Raw: 'path "auth/both/*" { capabilities = ["read"] }' });
  vault.put("sys/token/roles/open", { disallowed_policies: ["both"] });
  (await server.root.put("/v1/sys/mounts/initial", { type: "kv-v2" })).expect(204);
  const admin = await anAdministrator("coffer-admin");

  await t.test("never advises removing the caller's login", async () => {
    const caller = await anAdministrator("both");
    const obstacles = String((await planEntries(caller, vault.entries, MERGE)).obstacles);
    assert.match(obstacles, /policy both differs.* or keep it, because your login uses it/);
    assert.match(obstacles, /own mount auth\/both\/: keep it/);
    for (const path of ["auth", "policies/acl"])
      (await admin.root.delete(`/v1/sys/${path}/both`)).expect(204);
  });

  await t.test("keeps a mount that has a secret, even one written after the plan", async () => {
    const { id } = await planEntries(admin, vault.entries, MERGE);
    (await admin.root.put("/v1/initial/data/new", { data: { value: "new" } })).expect(200);
    assert.match((await admin.root.put(`/v1/sys/import/${id}`, {})).expect(400).text, /logical records/);
    assert.match(
      JSON.stringify(await planEntries(admin, vault.entries, MERGE)),
      /another mount is at initial/,
    );
    (await admin.root.delete("/v1/initial/metadata/new")).expect(204);
  });

  await t.test("replaces an empty mount", async () => {
    await bringEntries(admin, vault.entries, MERGE);
    assert.equal((await admin.root.get("/v1/initial/db")).expect(200).data.value, "old");
  });

  await t.test("keeps token roles from issuing the caller's policy, also after they change", async () => {
    const denylist = async () => (await admin.root.get("/v1/auth/token/roles/open")).data.disallowed_policies;
    assert.deepEqual(await denylist(), ["both", "coffer-admin"]);
    vault.put("sys/token/roles/open", { disallowed_policies: ["another"] });
    await bringEntries(server, vault.entries, { since: true });
    assert.deepEqual(await denylist(), ["another", "coffer-admin"]);
  });
});
