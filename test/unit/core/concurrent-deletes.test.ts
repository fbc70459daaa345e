// A delete that lists the children of a record must not miss one that is being created.
import assert from "node:assert/strict";
import { test } from "node:test";
import { overlapping } from "#test/core-harness/overlapping.ts";
import { accountsCore } from "#test/effects/accounts-core.ts";
import { identityCore } from "./identity/stage/identity-core.ts";

test("a namespace is not deleted while a child namespace is created", async () => {
  const { core } = await accountsCore();
  await core.post("sys/namespaces/team");
  const [, deleted] = await overlapping(
    core,
    () => core.post("team/sys/namespaces/child"),
    () => core.delete("sys/namespaces/team"),
  );
  assert.deepEqual(deleted.errors, ["unable to delete namespace containing child namespaces"]);
});

for (const [parent, child, body] of [
  ["key", "role", { key: "used" }],
  ["key", "client", { key: "used" }],
  ["assignment", "client", { key: "other", assignments: "used" }],
  ["scope", "provider", { scopes_supported: "used" }],
] as const)
  test(`an OIDC ${parent} is not deleted while a ${child} begins to use it`, async () => {
    const core = await identityCore({});
    await core.post("identity/oidc/key/other", { algorithm: "ES256" });
    await core.post(`identity/oidc/${parent}/used`, parent === "key" ? { algorithm: "ES256" } : {});
    const [, deleted] = await overlapping(
      core,
      () => core.post(`identity/oidc/${child}/new`, body),
      () => core.delete(`identity/oidc/${parent}/used`),
    );
    assert.match(deleted.errors.join(), /currently referenced/);
  });
