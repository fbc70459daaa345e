import assert from "node:assert/strict";
import { test } from "node:test";
import { bringEntries, OldVault } from "#test/old-vault.ts";
import { InProcessServer } from "#test/server/in-process-server.ts";

test("skipped roles", async (t) => {
  await using server = await InProcessServer.start();
  const vault = await OldVault.open();
  const role = { role_type: "jwt", user_claim: "sub", bound_subject: "job" };
  const cel_program = { expression: "false" };
  const records = {
    "role/blank": { ...role, bound_audiences: [""] },
    "role/comma": { ...role, token_policies: ["a,b"] },
    "role/kept": { ...role, bound_audiences: ["a", ""], token_policies: [""] },
    "cel/role/first": { cel_program },
  };
  vault.mount("core/auth", "jwt", records, "ci");
  await bringEntries(server, vault.entries);
  const list = async (folder: string) => (await server.root.get(`/v1/auth/ci/${folder}?list=true`)).data.keys;

  await t.test("include those whose constraint would lose or split an item", async () => {
    assert.deepEqual(await list("role"), ["kept"]);
  });

  await t.test("survive a later import once they are written again", async () => {
    (await server.root.put("/v1/auth/ci/cel/role/first", { cel_program })).expect(200);
    vault.put("auth/made-auth-jwt/cel/role/second", { cel_program });
    await bringEntries(server, vault.entries, { since: true });
    assert.deepEqual(await list("cel/role"), ["first"]);
  });
});
