// An import keeps what restricts logins on the old server.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { bringEntries, OldVault, planEntries } from "#test/old-vault.ts";
import { InProcessServer } from "#test/server/in-process-server.ts";

describe("logins after an import", () => {
  test("an LDAP auth method without login_compatibility is converted again, or cannot be kept", async () => {
    await using server = await InProcessServer.start();
    const vault = await OldVault.open();
    vault.mount("core/auth", "ldap", { config: { url: "ldap://127.0.0.1:1" } }, "staff");
    const config = "/v1/auth/staff/config";
    const clear = () => server.root.put(config, { login_compatibility: "" });
    await bringEntries(server, vault.entries, { only: ["auth/staff/"] });
    await clear();
    const { obstacles } = await planEntries(server, vault.entries, { keep: ["auth/staff/"] });
    assert.match(String(obstacles), /set login_compatibility=vault-/);
    await bringEntries(server, vault.entries, { replace: ["auth/staff/"], allow_merge: true });
    await clear();
    await bringEntries(server, vault.entries, { since: true });
    assert.match((await server.root.get(config)).data.login_compatibility, /^vault-/);
  });

  test("a skipped role that was written again is deleted once the old server changes it", async () => {
    await using server = await InProcessServer.start();
    const vault = await OldVault.open();
    const role = (expression: string) => ({ cel_program: { expression } });
    const names = ["same", "changed", "deleted"];
    const records = Object.fromEntries(names.map((name) => [`cel/role/${name}`, role("false")]));
    vault.mount("core/auth", "jwt", records, "ci");
    await bringEntries(server, vault.entries);
    for (const name of names)
      (await server.root.put(`/v1/auth/ci/cel/role/${name}`, role("false"))).expect(200, 204);
    vault.put("auth/made-auth-jwt/cel/role/changed", role("'closed'"));
    vault.delete("auth/made-auth-jwt/cel/role/deleted");
    const { overwritten } = await bringEntries(server, vault.entries, { since: true });
    assert.deepEqual(overwritten, ["auth/ci/cel/role/changed", "auth/ci/cel/role/deleted"]);
    assert.deepEqual((await server.root.get("/v1/auth/ci/cel/role?list=true")).data.keys, ["same"]);
  });

  test("a token of a login without an alias is renewed by its auth method", async () => {
    await using server = await InProcessServer.start();
    const vault = await OldVault.open();
    vault.mount("core/auth", "jwt", {}, "ci");
    const [id, path, hour] = ["s.withoutAlias", "auth/ci/cel/login", 3_600_000_000_000];
    const creation_time = Math.floor(Date.now() / 1000);
    vault.put("sys/token/id/h1", {
      id,
      accessor: "a1",
      policies: ["default"],
      path,
      creation_time,
      ttl: hour,
    });
    vault.put(`sys/expire/id/${path}/h1`, {
      path,
      auth: {
        renewable: true,
        lease: hour,
        max_ttl: 2 * hour,
        policies: ["default"],
        internal_data: { role: "job" },
      },
      issue_time: new Date().toISOString(),
      expire_time: new Date(Date.now() + 3_600_000).toISOString(),
    });
    await bringEntries(server, vault.entries);
    const renew = () => server.root.put("/v1/auth/token/renew", { token: id, increment: "90h" });
    (await renew()).expect(400);
    await server.root.put("/v1/auth/ci/cel/role/job", { cel_program: { expression: "false" } });
    assert.ok((await renew()).expect(200).json.auth.lease_duration <= 7200);
  });

  test("a GitHub mapping with one policy per line stops the import", async () => {
    const vault = await OldVault.open();
    const teams = {
      "struct/map/teams/a": { value: "dev\nadmin" },
      "struct/map/teams/b": { value: "dev, ops,\n" },
    };
    vault.mount("core/auth", "github", teams, "staff");
    await using server = await InProcessServer.start();
    const obstacles = String((await planEntries(server, vault.entries)).obstacles);
    assert.match(obstacles, /teams\/a cannot be imported/);
    assert.doesNotMatch(obstacles, /teams\/b/);
  });

  test("a rejected LDAP configuration stops the import", async () => {
    const vault = await OldVault.open();
    vault.mount("core/auth", "ldap", { config: { url: "ldap://127.0.0.1:1/dc=example" } }, "staff");
    await using server = await InProcessServer.start();
    assert.match(
      String((await planEntries(server, vault.entries)).obstacles),
      /auth\/staff\/config cannot be imported/,
    );
  });

  test("lockouts apply to names with accents or uppercase letters", async () => {
    await using server = await InProcessServer.start();
    const vault = await OldVault.open();
    vault.mount("core/auth", "ldap", {}, "staff");
    vault.mount("core/auth", "approle", {}, "robots");
    for (const name of ["auth_ldap/Zoë", "auth_approle/My-Role"])
      vault.put(`core/login/lockedUsers/root/${name}`, Math.floor(Date.now() / 1000));
    await bringEntries(server, vault.entries);
    (await server.root.put("/v1/auth/staff/login/zo%C3%AB", { password: "pw" })).expect(403);
    (await server.root.put("/v1/auth/robots/login", { role_id: "My-Role", secret_id: "s" })).expect(403);
  });
});
