import assert from "node:assert/strict";
import { test } from "node:test";
import { ldapSecretsEngine } from "#engines/ldap/ldap-secrets-engine.ts";
import { imported } from "#test/imported-mount.ts";

const LDAP = { url: "ldap://127.0.0.1:1", binddn: "cn=admin", bindpass: "secret" };

for (const [field, value] of [
  ["password_policy", "strong"],
  ["length", 30],
] as const)
  test(`the imported configuration keeps ${field}`, async () => {
    const { core } = await imported(ldapSecretsEngine, { config: { LDAP, [field]: value } });
    assert.equal((await core.get("old/config")).data[field], value);
  });

test("a dynamic role with uppercase letters, which Vault cannot use, is skipped", async () => {
  const role = {
    creation_ldif: "dn: cn={{.Username}}\nobjectClass: person\n",
    deletion_ldif: "dn: cn={{.Username}}\nchangetype: delete\n",
  };
  const { core, left } = await imported(ldapSecretsEngine, { "role/Ops": role, "role/ops": role });
  assert.deepEqual(left, ["role/Ops"]);
  assert.deepEqual((await core.list("old/role")).data.keys, ["ops"]);
});
