// The password of the account that searches is changed by a request and automatically, at a real directory.

import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { ldapEngine } from "#auth/ldap/ldap-engine.ts";
import { passwordPolicyPaths } from "#core/policies/passwords/password-policy-paths.ts";
import { MountEgress } from "#integrations/egress/mount-egress.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { connectOnlyTo } from "#test/core-harness/connect-only-to.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { LossyProxy } from "#test/databases/lossy-proxy.ts";
import { ADMIN, Slapd, slapdMissing } from "#test/ldap/slapd.ts";

const PEOPLE = "ou=people,dc=example,dc=org";
const person = (uid: string) =>
  `dn: uid=${uid},${PEOPLE}\nobjectClass: inetOrgPerson\nuid: ${uid}\ncn: ${uid}\nsn: ${uid}\nuserPassword: ${uid}-pw\n\n`;
const ROOT_ENTRY = `dn: ${ADMIN.binddn}\nobjectClass: person\ncn: admin\nsn: admin\n\n`;
const LDIF = `${ROOT_ENTRY}dn: ${PEOPLE}\nobjectClass: organizationalUnit\nou: people\n\n${person("ann")}${person("searcher")}${["guest", "binddn", "bindpass", "proxied11", "proxied52", "proxied80"].map(person).join("")}`;
/** Accounts change their own passwords, and nobody reads any. The guest may not. */
const ACCESS = `access to dn.exact="uid=guest,${PEOPLE}" attrs=userPassword by anonymous auth by * none
access to attrs=userPassword by self write by anonymous auth by * none
access to * by * read`;

const system = {
  type: "system",
  kind: "secret",
  isBuiltIn: true,
  paths: passwordPolicyPaths(),
  open: () => undefined,
} as const;

describe("the password of binddn", { skip: slapdMissing() }, () => {
  let slapd: Slapd;
  before(async () => {
    slapd = await Slapd.start(LDIF, ACCESS);
  });
  after(() => slapd[Symbol.asyncDispose]());

  const isPassword = (uid: string, password: string) =>
    new MountEgress().withDirectory(
      {
        url: slapd.url,
        startTls: false,
        tls: { isUnverified: false, minVersion: "TLSv1.2", maxVersion: "TLSv1.3" },
        connectTimeoutMs: 5000,
        requestTimeoutMs: 5000,
      },
      (directory) => directory.bind(`uid=${uid},${PEOPLE}`, password),
    );

  async function withLdap(config: object, url = slapd.url): Promise<TestCore> {
    const own = { "auth/token/*": ["read", "update"] } as const;
    const core = await aCore({
      engines: [ldapEngine, system],
      mounts: [
        { path: "auth/ldap/", type: "ldap" },
        { path: "sys/", type: "system" },
      ],
      policies: { default: own },
      egress: () => connectOnlyTo([url]),
    });
    const base = { url, userdn: PEOPLE, userattr: "uid" };
    const { status, errors } = await core.post("auth/ldap/config", { ...base, ...config });
    assert.equal(status, 204, errors.join());
    return core;
  }
  const login = async (core: TestCore) =>
    (await core.post("auth/ldap/login/ann", { password: "ann-pw" }, null)).status;

  test("fails to rotate if it is the rootpw, which keeps working, and logins continue", async () => {
    const core = await withLdap(ADMIN);
    const { errors } = await core.post("auth/ldap/config/rotate-root", {});
    assert.match(errors.join(), /the old one still works.*rootpw/);
    assert.equal(await login(core), 200);
  });

  test("is replaced by one that only Coffer knows, by its policy", async () => {
    const binddn = `uid=searcher,${PEOPLE}`;
    const core = await withLdap({ binddn, bindpass: "searcher-pw", password_policy: "digits" });
    await core.post("sys/policies/password/digits", {
      policy: 'length = 30 rule "charset" { charset = "0123456789" }',
    });
    const token = (await core.post("auth/ldap/login/ann", { password: "ann-pw" }, null)).auth.client_token;
    assert.equal((await core.post("auth/ldap/config/rotate-root")).status, 204);
    assert.equal(await isPassword("searcher", "searcher-pw"), false);
    assert.equal(await login(core), 200);
    assert.equal((await core.post("auth/token/renew-self", {}, token)).status, 200);
    assert.equal((await core.post("auth/ldap/config/rotate-root")).status, 204, "once more");
    assert.equal(await login(await core.restarted()), 200);
  });

  for (const field of ["binddn", "bindpass"] as const)
    test(`is retained while ${field} is empty`, async () => {
      const account = { binddn: `uid=${field},${PEOPLE}`, bindpass: `${field}-pw` };
      const core = await withLdap(account);
      assert.equal((await core.post("auth/ldap/config/rotate-root")).status, 204);
      for (const value of ["", account[field]]) {
        assert.equal((await core.post("auth/ldap/config", { [field]: value })).status, 204);
        assert.equal(await login(core), 200);
      }
    });

  for (const code of [11, 52, 80])
    test(`is kept when a proxy reports result ${code} for a change that was applied`, async () => {
      using proxy = await LossyProxy.to(Number(new URL(slapd.url).port));
      const account = { binddn: `uid=proxied${code},${PEOPLE}`, bindpass: `proxied${code}-pw` };
      const core = await withLdap(account, `ldap://127.0.0.1:${proxy.port}`);
      // The tenth byte of the response to Password Modify is its result code.
      proxy.loseResponseTo("1.3.6.1.4.1.4203.1.11.1", (response) => response.fill(code, 9, 10));
      const { status, errors } = await core.post("auth/ldap/config/rotate-root");
      assert.equal(status, 409);
      assert.match(errors.join(), new RegExp(`0x${code.toString(16)}`));
      assert.equal(await login(core), 200);
    });

  test("changes automatically, and the configuration shows when", async () => {
    const core = await withLdap({
      binddn: `uid=ann,${PEOPLE}`,
      bindpass: "ann-pw",
      rotation_period: "1h",
    });
    assert.equal((await core.get("auth/ldap/config")).data.rotation_period, 3600);
    core.startLeaderTasks();
    core.clock.advanceSeconds(3601);
    const deadline = Date.now() + 60_000;
    while (await isPassword("ann", "ann-pw")) assert.ok(Date.now() < deadline, "it never changed");
    await core.stopLeaderTasks();
  });

  test("stays where the directory refuses the change", async () => {
    const core = await withLdap({ binddn: `uid=guest,${PEOPLE}`, bindpass: "guest-pw" });
    const { status, errors } = await core.post("auth/ldap/config/rotate-root");
    assert.ok(status >= 400, `${status}`);
    assert.match(errors.join(), /the account has insufficient access rights/);
    assert.equal(await isPassword("guest", "guest-pw"), true);
  });

  test("cannot be changed where nobody searches", async () => {
    const core = await withLdap({});
    assert.deepEqual((await core.post("auth/ldap/config/rotate-root")).errors, [
      "auth is not using authenticated search, no root to rotate",
    ]);
  });
});
