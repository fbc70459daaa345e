import assert from "node:assert/strict";
import { test } from "node:test";
import { ldapEngine } from "#auth/ldap/ldap-engine.ts";
import { imported } from "#test/imported-mount.ts";

const CONFIG = { url: "ldap://127.0.0.1:1", groupdn: "dc=example", CaseSensitiveNames: false };

for (const [title, stopsAt, config] of [
  ["stops", ["config"], CONFIG],
  ["without a groupdn does not stop", [], { ...CONFIG, groupdn: "" }],
] satisfies [string, string[], object][])
  test(`an empty groupfilter ${title} the import`, async () => {
    const { stopped } = await imported(ldapEngine, { config: { ...config, groupfilter: "" } });
    assert.deepEqual(stopped, stopsAt);
  });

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

for (const [stops, settings] of [
  [true, { dereference_aliases: "always" }],
  [false, { dereference_aliases: "never" }],
  [true, { groupattr: "memberof" }],
  [false, { groupattr: "memberOf" }],
  [true, { use_pre111_group_cn_behavior: true, groupattr: "memberOf" }],
  [false, { use_pre111_group_cn_behavior: true, groupattr: "cn" }],
] satisfies [boolean, object][])
  test(`a group search with ${JSON.stringify(settings)} ${stops ? "stops" : "does not stop"} the import`, async () => {
    const { stopped } = await imported(ldapEngine, { config: { ...CONFIG, ...settings } });
    assert.deepEqual(stopped, stops ? ["config"] : []);
  });

test("the plan lists logins by sAMAccountName without a Bind DN", async () => {
  const config = { ...CONFIG, upndomain: "example.org", EnableSamaccountnameLogin: true };
  assert.deepEqual((await imported(ldapEngine, { config })).left, ["logins by sAMAccountName"]);
});

for (const [stops, settings] of [
  [true, { userfilter: "(|(uid={{.Username}})(mail={{.Username}}))" }],
  [true, { upndomain: "example.org", EnableSamaccountnameLogin: true }],
  [false, { userfilter: "(uid={{.Username}})" }],
] satisfies [boolean, object][])
  test(`username_as_alias with ${JSON.stringify(settings)} ${stops ? "stops" : "does not stop"} the import`, async () => {
    const config = { ...CONFIG, discoverdn: true, username_as_alias: true, ...settings };
    assert.deepEqual((await imported(ldapEngine, { config })).stopped, stops ? ["config"] : []);
  });
