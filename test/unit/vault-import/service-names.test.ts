// Objects that both servers have created under the same name.
import assert from "node:assert/strict";
import { test } from "node:test";
import { aGroup, anEnforcement } from "#test/in-process-import.ts";
import { OldVault, planEntries } from "#test/old-vault.ts";
import { InProcessServer } from "#test/server/in-process-server.ts";

test("objects of the same name", async (t) => {
  await using server = await InProcessServer.start();
  const create = async (path: string, body = {}) => {
    const response = await server.root.put(`/v1/${path}`, body);
    assert.ok(response.status < 300, response.text);
    return response;
  };
  const clashesOf = async (vault: OldVault) =>
    String((await planEntries(server, vault.entries)).obstacles).match(
      /(?<=both servers have created )[^,]+/g,
    );

  await t.test("stop the import if they are OIDC objects", async () => {
    const vault = await OldVault.open();
    const { uuid } = vault
      .json("core/mounts")
      .entries.find(({ type }: { type: string }) => type === "identity");
    for (const name of ["assignment/admins", "scope/groups"]) {
      await create(`identity/oidc/${name}`);
      vault.put(`logical/${uuid}/oidc_provider/${name}`, {});
    }
    assert.deepEqual(await clashesOf(vault), [
      "identity/oidc/assignment/admins",
      "identity/oidc/scope/groups",
    ]);
  });

  await t.test("stop the import if they are MFA enforcements", async () => {
    const vault = await OldVault.open();
    const { method_id } = (await create("identity/mfa/method/totp", { issuer: "here" })).data;
    await create("identity/mfa/login-enforcement/all", {
      mfa_method_ids: [method_id],
      auth_method_types: ["token"],
    });
    for (const [key, stored] of Object.entries(anEnforcement("all", "group", "method")))
      vault.putBytes(key, stored as Uint8Array);
    assert.deepEqual(await clashesOf(vault), ["the MFA enforcement all"]);
  });

  await t.test("stop the import if they are groups", async () => {
    const vault = await OldVault.open();
    const { uuid } = vault
      .json("core/mounts")
      .entries.find(({ type }: { type: string }) => type === "identity");
    await create("identity/group", { name: "shared" });
    vault.putBytes(
      `logical/${uuid}/packer/group/buckets/shared`,
      Object.values(aGroup("shared", {}))[0] as Uint8Array,
    );
    assert.deepEqual(await clashesOf(vault), ["the group shared"]);
  });

  await t.test("stop the import if they are token roles that differ", async () => {
    const vault = await OldVault.open();
    for (const name of ["different", "same"]) {
      await create(`auth/token/roles/${name}`, { allowed_policies: ["same"] });
      vault.put(`sys/token/roles/${name}`, { allowed_policies: [name] });
    }
    assert.deepEqual(await clashesOf(vault), ["the token role different"]);
  });

  await t.test("stop the import if they are password policies that differ", async () => {
    const vault = await OldVault.open();
    const policy = (length: number) => `length = ${length}\nrule "charset" { charset = "abcdefgh" }`;
    await create("sys/policies/password/strong", { policy: policy(30) });
    vault.put("sys/password_policy/strong", { policy: policy(8) });
    assert.deepEqual(await clashesOf(vault), ["the password policy strong"]);
  });

  await t.test("stop the import if they are quotas for different paths", async () => {
    const vault = await OldVault.open();
    await create("sys/quotas/rate-limit/logins", { path: "auth/token/", rate: 1000 });
    vault.put("sys/quotas/rate-limit/logins", { rate: 1000 });
    assert.deepEqual(await clashesOf(vault), ["the rate limit logins"]);
  });
});
