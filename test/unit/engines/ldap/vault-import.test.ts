import assert from "node:assert/strict";
import { test } from "node:test";
import { ldapSecretsEngine } from "#engines/ldap/ldap-secrets-engine.ts";
import { imported, isRenewable } from "#test/imported-mount.ts";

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

test("an imported lease is renewed only while its role exists", async () => {
  const web = {
    creation_ldif: "dn: cn=a\nobjectClass: person\n",
    deletion_ldif: "dn: cn=a\nchangetype: delete\n",
  };
  const { mount } = await imported(ldapSecretsEngine, { "role/web": web });
  for (const RoleName of ["web", "deleted"]) {
    const internal = { template_data: { Username: "a", RoleName } };
    assert.equal(await isRenewable(ldapSecretsEngine, mount, "creds", internal), RoleName === "web");
  }
});

test("an imported check-out is renewed with the current TTLs of its library set", async () => {
  const team = { service_account_names: ["bob"], ttl: "1h", max_ttl: "2h" };
  const { mount } = await imported(ldapSecretsEngine, { "library/team": team });
  const loan = ldapSecretsEngine.secrets?.find(({ name }) => name === "loan");
  const terms = await mount.change(({ cachedStorage }) =>
    loan?.terms?.(undefined as never, { username: "bob", id: "of-vault" }, cachedStorage),
  );
  assert.deepEqual(terms, { ttlSeconds: 3600, maxTtlSeconds: 7200 });
});

test("as in Vault, clients reach a library set by any case of its name", async () => {
  const { core } = await imported(ldapSecretsEngine, { "library/team": { service_account_names: ["bob"] } });
  assert.deepEqual(Object.keys((await core.get("old/library/Team/status")).data), ["bob"]);
});
