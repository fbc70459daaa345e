// The versions that test/compatibility/ldap-import.test.ts does not run in CI.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { ldapEngine } from "#auth/ldap/ldap-engine.ts";
import { imported } from "#test/imported-mount.ts";
import { Slapd, slapdMissing } from "#test/ldap/slapd.ts";

const BASE = "dc=example,dc=org";
const user = (uid: string, more = "") =>
  `dn: uid=${uid},${BASE}\nobjectClass: inetOrgPerson\ncn: x\nsn: x\nuserPassword: pw\n${more}\n`;
const LDIF =
  user("zoë#1") +
  user("bob", "uid: robert\nuid: bob\n") +
  user("Mia") +
  `dn: cn=İK,${BASE}\nobjectClass: posixGroup\ngidNumber: 1\nmemberUid: Mia\n\n`;
const SEARCH = { discoverdn: true };
const BY_NAME = { ...SEARCH, username_as_alias: true };

describe("login_compatibility", { skip: slapdMissing() }, () => {
  let slapd: Slapd;
  before(async () => {
    slapd = await Slapd.start(LDIF);
  });
  after(() => slapd[Symbol.asyncDispose]());

  for (const [serverVersion, settings, name, alias] of [
    ["vault-1.8", SEARCH, "robert", "robert"],
    ["vault-1.9.0", {}, "zoë#1", `uid=zoë#1,${BASE}`],
    ["vault-1.14.1", {}, "zoë#1", `uid=zoë#1,${BASE}`],
    ["vault-1.13.6", {}, "zoë#1", `uid=zo\\c3\\ab\\#1,${BASE}`],
    ["openbao-2.6.2", {}, "ZOË#1", `uid=zo\\c3\\ab\\#1,${BASE}`],
    ["openbao-2.6.2", SEARCH, "mia", "Mia"],
    ["openbao-2.6.2", SEARCH, "bob", undefined],
    ["vault-1.16.0", {}, "bob", "robert"],
    ["vault-1.20.1", BY_NAME, "robert", "robert"],
    ["vault-1.19.8", BY_NAME, "robert", "bob"],
  ] satisfies [string, object, string, string | undefined][])
    test(`${serverVersion} with ${JSON.stringify(settings)} gives ${name} ${alias ?? "no login"}`, async () => {
      const config = {
        url: slapd.url,
        userdn: BASE,
        userattr: "uid",
        CaseSensitiveNames: false,
        ...settings,
      };
      const { core } = await imported(ldapEngine, { config }, { serverVersion, servers: [slapd.url] });
      const { auth } = await core.post(`auth/old/login/${name}`, { password: "pw" }, null);
      const entity = auth && (await core.get(`identity/entity/id/${auth.entity_id}`)).data;
      assert.equal(entity?.aliases[0].name, alias);
    });

  const configOf = (more: object = {}) => ({
    url: slapd.url,
    userdn: BASE,
    groupdn: BASE,
    userattr: "uid",
    CaseSensitiveNames: false,
    ...more,
  });

  for (const [serverVersion, isMember] of [
    ["openbao-2.3.1", true],
    ["openbao-2.3.2", false],
  ] as const)
    test(`${serverVersion} searches for groups with the name ${isMember ? "as typed" : "in lowercase"}`, async () => {
      const config = configOf({ groupattr: "cn", groupfilter: "(memberUid={{.Username}})" });
      const records = { config, "group/ik": { Policies: ["limits"] } };
      const { core } = await imported(ldapEngine, records, { serverVersion, servers: [slapd.url] });
      const { auth } = await core.post("auth/old/login/Mia", { password: "pw" }, null);
      assert.equal(auth.policies.includes("limits"), isMember);
    });

  test("a group alias in the old server's lowercase matches", async () => {
    const { core } = await imported(ldapEngine, { config: configOf() }, { servers: [slapd.url] });
    const { entity_id } = (await core.post("auth/old/login/Mia", { password: "pw" }, null)).auth;
    const accessor = (await core.get(`identity/entity/id/${entity_id}`)).data.aliases[0].mount_accessor;
    const { id } = (await core.post("identity/group", { type: "external", policies: ["limits"] })).data;
    await core.post("identity/group-alias", { name: "ik", mount_accessor: accessor, canonical_id: id });
    const { auth } = await core.post("auth/old/login/Mia", { password: "pw" }, null);
    assert.deepEqual(auth.identity_policies, ["limits"]);
  });
});
