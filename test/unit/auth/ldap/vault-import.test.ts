import assert from "node:assert/strict";
import { test } from "node:test";
import { ldapEngine } from "#auth/ldap/ldap-engine.ts";
import { imported } from "#test/imported-mount.ts";

const CONFIG = {
  url: "ldap://127.0.0.1:1",
  groupdn: "dc=example",
  groupattr: "cn",
  CaseSensitiveNames: false,
};

for (const [isCaseSensitive, status] of [
  [false, 404],
  [true, 200],
] as const)
  test(`uppercase names are ${isCaseSensitive ? "imported with" : "skipped without"} case_sensitive_names`, async () => {
    const { core } = await imported(ldapEngine, {
      config: { ...CONFIG, CaseSensitiveNames: isCaseSensitive },
      "group/Admins": { Policies: ["admin"] },
      "user/Ada": { Policies: ["admin"] },
    });
    for (const path of ["groups/Admins", "users/Ada"])
      assert.equal((await core.get(`auth/old/${path}`)).status, status, path);
  });

for (const [serverVersion, isKept] of [
  ["openbao-2.6.2", true],
  ["vault-1.15.6", true],
  ["vault-1.16.0", false],
] as const)
  test(`an empty groupfilter of ${serverVersion} ${isKept ? "finds no groups" : "is the default"}`, async () => {
    const { core } = await imported(
      ldapEngine,
      { config: { ...CONFIG, groupfilter: "" } },
      { serverVersion },
    );
    assert.equal((await core.get("auth/old/config")).data.groupfilter === "", isKept);
  });

const SEARCHED_UPN = { upndomain: "example.org", discoverdn: true };
for (const [stops, serverVersion, settings] of [
  [true, "vault-2.0.1", { dereference_aliases: "always" }],
  [false, "vault-2.0.1", { dereference_aliases: "never" }],
  [true, "vault-2.0.1", { userfilter: "(cn;lang-de={{.Username}})" }],
  [true, "vault-2.0.1", { groupfilter: "(2.5.4.31={{.UserDN}})" }],
  [false, "vault-2.0.1", { groupfilter: "(member:1.2.840.113556.1.4.1941:={{.UserDN}})" }],
  [true, "vault-2.0.1", { userfilter: "uid={{.Username}}", discoverdn: true }],
  [false, "vault-2.0.1", { userfilter: "uid={{.Username}}" }],
  [true, "vault-2.0.1", { userfilter: "(&(uid={{.Username}})" }],
  [false, "vault-2.0.1", { userfilter: "", discoverdn: true }],
  [true, "vault-2.0.1", { groupfilter: "member={{.UserDN}}" }],
  [false, "vault-2.0.1", { groupfilter: "member={{.UserDN}}", groupdn: "" }],
  [false, "vault-2.0.1", { groupfilter: "member={{.UserDN}}", use_token_groups: true }],
  [true, "vault-2.0.1", { groupfilter: "(|(member={{.UserDN}})(memberUid={{.Username}})" }],
  [true, "vault-2.0.1", { groupfilter: "(&(!(cn=a) (member={{.UserDN}}))" }],
  [true, "vault-2.0.1", { groupfilter: "((member={{.UserDN}}))" }],
  [true, "vault-2.0.1", { groupfilter: "(&(member={{.UserDN}})(!cn=a))" }],
  [true, "vault-2.0.1", { groupfilter: "(&(member={{.UserDN}})())" }],
  [false, "vault-2.0.1", { groupfilter: "(&(|(member={{ .UserDN }})(cn=a\\28*))(!(ou:dn:=Città))(n>=1))" }],
  [true, "vault-1.8", SEARCHED_UPN],
  [false, "vault-1.8", { ...SEARCHED_UPN, anonymous_group_search: false }],
  [false, "vault-1.9.0", SEARCHED_UPN],
  [true, "vault-1.8", { groupattr: "memberOf" }],
  [false, "vault-1.8", { groupattr: "memberOf", use_pre111_group_cn_behavior: false }],
] satisfies [boolean, string, object][])
  test(`${JSON.stringify(settings)} of ${serverVersion} ${stops ? "stops" : "does not stop"} the import`, async () => {
    const { stopped } = await imported(ldapEngine, { config: { ...CONFIG, ...settings } }, { serverVersion });
    assert.deepEqual(stopped, stops ? ["config"] : []);
  });

test("the plan names a userfilter that restricts logins only in Coffer", async () => {
  const userfilter = "(&(cn={{.Username}})(ou=staff))";
  for (const [settings, expected] of [
    [{ userfilter }, ["config"]],
    [{ userfilter, discoverdn: true }, []],
    [{ userfilter: "({{.UserAttr}}={{.Username}})" }, []],
  ] as const)
    assert.deepEqual((await imported(ldapEngine, { config: { ...CONFIG, ...settings } })).warned, expected);
});

test("login_compatibility stays until it is cleared", async () => {
  const { core } = await imported(ldapEngine, { config: CONFIG });
  const after = async (body: Record<string, unknown>) => {
    await core.post("auth/old/config", body);
    return (await core.get("auth/old/config")).data.login_compatibility;
  };
  assert.equal(await after({ userattr: "uid" }), "vault-2.0.1");
  assert.equal(await after({ login_compatibility: "" }), undefined);
});

test("a login_compatibility that is not a version is rejected", async () => {
  const { core } = await imported(ldapEngine, { config: CONFIG });
  const { errors } = await core.post("auth/old/config", { login_compatibility: "vault" });
  assert.match(errors.join(), /invalid login_compatibility/);
});

test("an empty userattr does not become the default", async () => {
  const { core } = await imported(ldapEngine, { config: { ...CONFIG, userattr: "" } });
  assert.equal((await core.get("auth/old/config")).data.userattr, "");
});
