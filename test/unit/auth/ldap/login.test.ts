// Logins against a real directory.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { ldapEngine } from "#auth/ldap/ldap-engine.ts";
import type { AnyEngine } from "#sdk/logical/engine.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { connectOnlyTo } from "#test/core-harness/connect-only-to.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { ADMIN, Slapd, slapdMissing } from "#test/ldap/slapd.ts";
import { renewsImported } from "#test/logins-of-vault.ts";

const PEOPLE = "ou=people,dc=example,dc=org";
const GROUPS = "ou=groups,dc=example,dc=org";
const person = (uid: string, password: string, cn = uid) =>
  `dn: uid=${uid},${PEOPLE}\nobjectClass: inetOrgPerson\nuid: ${uid}\ncn: ${cn}\nsn: ${uid}\nuserPassword: ${password}\n\n`;
const LDIF = `dn: ${PEOPLE}\nobjectClass: organizationalUnit\nou: people\n\ndn: ${GROUPS}\nobjectClass: organizationalUnit\nou: groups\n
${person("ann", "ann-pw")}${person("bob", "bob-pw")}${person("carl", "carl-pw", "Carl (Ops)")}
dn: cn=Ops,${GROUPS}\nobjectClass: groupOfNames\ncn: Ops\nmember: uid=ann,${PEOPLE}

dn: cn=Domain Admins,${GROUPS}\nobjectClass: groupOfNames\ncn: Domain Admins\nmember: uid=carl,${PEOPLE}

dn: cn=Staff,${GROUPS}\nobjectClass: groupOfNames\ncn: Staff\nmember: cn=Ops,${GROUPS}

dn: uid=dora,${PEOPLE}\nobjectClass: inetOrgPerson\nobjectClass: principal\nuid: dora\ncn: dora\nsn: dora
userPrincipalName: dora@example.org\nsAMAccountName: dora17\nuserPassword: dora-pw

${person("Zoë", "zoe-pw")}${person("日本", "nippon-pw")}${person("Mia", "mia-pw")}
dn: cn=Vertrieb Süd,${GROUPS}\nobjectClass: groupOfNames\ncn: Vertrieb Süd\nmember: uid=Zoë,${PEOPLE}

dn: cn=R&D / QA,${GROUPS}\nobjectClass: groupOfNames\ncn: R&D / QA\nmember: uid=日本,${PEOPLE}

dn: cn=unix,${GROUPS}\nobjectClass: posixGroup\ncn: unix\ngidNumber: 1\nmemberUid: Mia\n`;

describe("ldap", { skip: slapdMissing() }, () => {
  let slapd: Slapd;
  before(async () => {
    slapd = await Slapd.start(LDIF);
  });
  after(() => slapd[Symbol.asyncDispose]());

  async function withLdap(config: object = {}, engine: AnyEngine = ldapEngine): Promise<TestCore> {
    const own = { "auth/token/*": ["read", "update"] } as const;
    const core = await aCore({
      engines: [engine],
      mounts: [{ path: "auth/ldap/", type: "ldap" }],
      policies: { default: own, ops: own },
      egress: () => connectOnlyTo([slapd.url, slapd.tlsUrl]),
    });
    const base = { url: slapd.url, userdn: PEOPLE, userattr: "uid", groupdn: GROUPS };
    const { status, errors } = await core.post("auth/ldap/config", { ...base, ...config });
    assert.equal(status, 204, errors.join());
    await core.post("auth/ldap/groups/ops", { policies: "ops" });
    return core;
  }
  const login = (core: TestCore, name: string, password: string) =>
    core.post(`auth/ldap/login/${name}`, { password }, null);

  const modes: [string, () => object][] = [
    ["by the user's own name", () => ({})],
    ["found without an account", () => ({ discoverdn: true })],
    ["found by an account", () => ADMIN],
    ["over StartTLS", () => ({ starttls: true, certificate: slapd.caPem })],
    ["over TLS", () => ({ url: slapd.tlsUrl, certificate: slapd.caPem })],
    ["by the second server", () => ({ url: `ldap://127.0.0.1:1,${slapd.url}` })],
  ];
  for (const [mode, config] of modes) {
    test(`${mode}, a right password gets the policies of the user's groups`, async () => {
      const core = await withLdap(config());
      const { status, auth, errors } = await login(core, "Ann", "ann-pw");
      assert.equal(status, 200, errors?.join());
      assert.deepEqual(auth.token_policies, ["default", "ops"]);
      assert.equal((await login(core, "bob", "bob-pw")).auth.token_policies.length, 1);
    });

    test(`${mode}, a wrong password and an unknown user get one answer (CVE-2020-35177, CVE-2023-3462)`, async () => {
      const core = await withLdap(config());
      for (const [name, password] of [
        ["ann", "bob-pw"],
        ["eve", "ann-pw"],
      ] as const) {
        const { status, errors } = await login(core, name, password);
        assert.deepEqual([status, errors], [400, ["invalid credentials"]], name);
      }
    });
  }

  test("names with blanks and brackets are names: of users, of groups, and no filters", async () => {
    const core = await withLdap({ userattr: "cn", discoverdn: true });
    await core.post("auth/ldap/groups/Domain Admins", { policies: "ops" });
    const { auth } = await login(core, "Carl (Ops)", "carl-pw");
    assert.deepEqual(auth.token_policies, ["default", "ops"]);
    for (const name of ["*", "ann)(cn=*", "carl*"])
      assert.equal((await login(core, name, "carl-pw")).status, 400, name);
    for (const name of [" ann", "ann ", "carl  (ops)"])
      assert.equal((await login(core, name, "ann-pw")).status, 403);
  });

  test("names have letters of all alphabets, and those of groups slashes", async () => {
    for (const config of [{}, ADMIN]) {
      const core = await withLdap(config);
      await core.post("auth/ldap/groups/Vertrieb Süd", { policies: "south" });
      await core.post("auth/ldap/groups/R&D / QA", { policies: "quality" });
      await core.post("auth/ldap/users/zoe\u0308", { policies: "of-zoë" });
      assert.deepEqual((await core.list("auth/ldap/groups")).data.keys, ["ops", "r&d / qa", "vertrieb süd"]);
      const policiesOf = async (name: string, password: string) =>
        (await login(core, name, password)).auth.token_policies;
      assert.deepEqual(await policiesOf("ZOË", "zoe-pw"), ["default", "of-zoë", "south"]);
      assert.deepEqual(await policiesOf("日本", "nippon-pw"), ["default", "quality"]);
    }
  });

  test("members by memberUid are found as the directory writes them, whatever the user types", async () => {
    const core = await withLdap(ADMIN);
    await core.post("auth/ldap/groups/unix", { policies: "shell" });
    assert.deepEqual((await login(core, "mIa", "mia-pw")).auth.token_policies, ["default", "shell"]);
    await core.post("auth/ldap/config", { binddn: "", bindpass: "" });
    assert.deepEqual((await login(core, "Mia", "mia-pw")).auth.token_policies, ["default", "shell"]);
  });

  test("guesses at one password count together, however the name is spelled", async () => {
    const core = await withLdap();
    for (const name of ["Zoë", "zoe", "ZÖE", "zoe\u0308", "Žoë"]) await login(core, name, "x");
    assert.equal((await login(core, "Zoë", "zoe-pw")).status, 403);
  });

  test("no password is no way in (CVE-2025-13357)", async () => {
    const core = await withLdap({ deny_null_bind: false });
    assert.equal((await login(core, "ann", "")).status, 400);
    assert.equal((await login(core, "ann", "\0x")).status, 400);
  });

  test("a server whose certificate is not trusted gets no password", async () => {
    const core = await withLdap({ starttls: true });
    const { status, thrown } = await login(core, "ann", "ann-pw");
    assert.equal(status, 502);
    assert.match(String((thrown as Error).cause), /self-signed certificate/);
    const line = core.logger.lines.find(({ message }) => message === "the directory cannot be used");
    assert.match(String(line?.fields.reason), /self-signed certificate/);
  });

  test("waits of many days are no short ones", async () => {
    const core = await withLdap({ connection_timeout: "60d", request_timeout: "60d" });
    assert.equal((await login(core, "ann", "ann-pw")).status, 200);
  });

  test("a renewal asks the directory again", async () => {
    const core = await withLdap();
    const { auth } = await login(core, "ann", "ann-pw");
    assert.equal((await core.post("auth/token/renew-self", {}, auth.client_token)).status, 200);
    await core.post("auth/ldap/users/ann", { policies: "more" });
    assert.equal((await core.post("auth/token/renew-self", {}, auth.client_token)).status, 400);
  });

  test("a token that a Vault has given is renewed", async () => {
    const ofVault = { metadata: { username: "ann" }, internal: { password: "ann-pw" }, policies: ["ops"] };
    const core = await withLdap({}, renewsImported(ldapEngine, ofVault));
    const { auth } = await login(core, "ann", "ann-pw");
    const { status, errors } = await core.post("auth/token/renew-self", {}, auth.client_token);
    assert.equal(status, 200, errors.join());
  });

  test("groups within groups count, where the directory tells of them", async () => {
    const nested = { groupdn: PEOPLE, groupfilter: "(uid={{.Username}})", groupattr: "memberOf" };
    const core = await withLdap({ ...ADMIN, ...nested });
    await core.post("auth/ldap/groups/staff", { policies: "all-staff" });
    const { auth } = await login(core, "ann", "ann-pw");
    assert.deepEqual(auth.token_policies, ["all-staff", "default", "ops"]);
    assert.deepEqual((await login(core, "bob", "bob-pw")).auth.token_policies, ["default"]);
  });

  test("with upndomain the account finds users by their principal name", async () => {
    const core = await withLdap({ ...ADMIN, upndomain: "example.org" });
    assert.equal((await login(core, "dora", "dora-pw")).status, 200);
    assert.equal((await login(core, "ann", "ann-pw")).status, 400);
    await core.post("auth/ldap/config", { upndomain: "other.example" });
    assert.equal((await login(core, "dora", "dora-pw")).status, 400);
  });

  test("with enable_samaccountname_login people may use their older names too", async () => {
    const core = await withLdap({ ...ADMIN, upndomain: "example.org" });
    assert.equal((await login(core, "dora17", "dora-pw")).status, 400);
    await core.post("auth/ldap/config", { enable_samaccountname_login: true });
    for (const name of ["dora17", "dora"]) assert.equal((await login(core, name, "dora-pw")).status, 200);
  });

  test("an emptied userfilter searches by userattr", async () => {
    const core = await withLdap(ADMIN);
    await core.post("auth/ldap/config", { userfilter: "" });
    assert.equal((await login(core, "ann", "ann-pw")).status, 200);
    assert.equal((await login(core, "ann", "bob-pw")).status, 400);
  });

  for (const login_compatibility of ["", "vault-2.0.1"])
    test(`userfilter applies without a search, with login_compatibility="${login_compatibility}"`, async () => {
      const userfilter = "(&({{.UserAttr}}={{.Username}})(sn=ann))";
      const core = await withLdap({ userfilter, login_compatibility });
      assert.equal((await login(core, "ann", "ann-pw")).status, 200);
      assert.deepEqual((await login(core, "bob", "bob-pw")).errors, ["invalid credentials"]);
    });

  test("a userfilter that only names the user admits users who cannot read their entries", async () => {
    await using closed = await Slapd.start(
      LDIF,
      "access to attrs=userPassword by * auth\naccess to attrs=entry by anonymous auth",
    );
    const core = await aCore({
      engines: [ldapEngine],
      mounts: [{ path: "auth/ldap/", type: "ldap" }],
      egress: () => connectOnlyTo([closed.url]),
    });
    for (const [userfilter, status] of Object.entries({
      "(UID={{.Username}})": 200,
      "{{ .UserAttr }}={{ .Username }}": 200,
      "(uid=a)": 400,
      "(&(uid={{.Username}})(sn=bob))": 400,
    })) {
      await core.post("auth/ldap/config", { url: closed.url, userdn: PEOPLE, userattr: "uid", userfilter });
      assert.equal((await login(core, "ann", "ann-pw")).status, status, userfilter);
    }
  });

  test("userfilter also restricts logins by sAMAccountName", async () => {
    const userfilter = "(&({{.UserAttr}}={{.Username}})(!(sn=dora)))";
    const core = await withLdap({
      ...ADMIN,
      upndomain: "example.org",
      enable_samaccountname_login: true,
      userfilter,
    });
    assert.equal((await login(core, "dora17", "dora-pw")).status, 400);
  });

  test("names here differ by case where the mount wants it", async () => {
    const core = await withLdap({ case_sensitive_names: true, username_as_alias: true });
    await core.post("auth/ldap/groups/Ops", { policies: "ops-as-written" });
    await core.post("auth/ldap/users/Ann", { policies: "ann-as-written" });
    assert.deepEqual((await core.list("auth/ldap/groups")).data.keys, ["Ops", "ops"]);
    const policiesOf = async (name: string) => (await login(core, name, "ann-pw")).auth.token_policies;
    assert.deepEqual(await policiesOf("Ann"), ["ann-as-written", "default", "ops-as-written"]);
    assert.deepEqual(await policiesOf("ann"), ["default", "ops-as-written"]);
  });
});
