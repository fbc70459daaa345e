// An import keeps what restricts logins on the old server.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { archivesMissing, bringEntries, OldVault, planEntries } from "#test/old-vault.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";

describe("logins after an import", { skip: archivesMissing }, () => {
  test("an LDAP auth method without login_compatibility is converted again, or cannot be kept", async () => {
    await using server = await UnsealedServer.start({ tls: false });
    const vault = await OldVault.open();
    vault.mount("core/auth", "ldap", { config: { url: "ldap://127.0.0.1:1" } }, "staff");
    const config = "/v1/auth/staff/config";
    const clear = () => server.root.put(config, { login_compatibility: "" });
    await bringEntries(server, vault.entries, { only: ["auth/staff/"] });
    await clear();
    const { obstacles } = await planEntries(server, vault.entries, { keep: ["auth/staff/"] });
    assert.match(String(obstacles), /set login_compatibility=vault-/);
    await bringEntries(server, vault.entries, { replace: ["auth/staff/"] });
    await clear();
    await bringEntries(server, vault.entries, { since: true });
    assert.match((await server.root.get(config)).data.login_compatibility, /^vault-/);
  });

  test("a rejected LDAP configuration stops the import", async () => {
    const vault = await OldVault.open();
    vault.mount("core/auth", "ldap", { config: { url: "ldap://127.0.0.1:1/dc=example" } }, "staff");
    await using server = await UnsealedServer.start({ tls: false });
    assert.match(
      String((await planEntries(server, vault.entries)).obstacles),
      /auth\/staff\/config cannot be imported/,
    );
  });

  test("lockouts apply to names with accents or uppercase letters", async () => {
    await using server = await UnsealedServer.start({ tls: false });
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
