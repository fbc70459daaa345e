// Names and passwords that try to be more than that, against a real directory.
import assert from "node:assert/strict";
import { type AddressInfo, createServer } from "node:net";
import { after, before, describe, test } from "node:test";
import { ldapEngine } from "#auth/ldap/ldap-engine.ts";
import type { Directory, Egress } from "#sdk/logical/egress.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { connectOnlyTo } from "#test/core-harness/connect-only-to.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { ADMIN, Slapd, slapdMissing } from "#test/ldap/slapd.ts";

const PEOPLE = "ou=people,dc=example,dc=org";
const person = (uid: string, more = "") =>
  `dn: uid=${uid},${PEOPLE}\nobjectClass: inetOrgPerson\nuid: ${uid}\ncn: ${uid}\nsn: ${uid}\nuserPassword: pw\n${more}\n`;
const mounts = [{ path: "auth/ldap/", type: "ldap" }];
const WRONG = [400, ["invalid credentials"]];

describe("names for a directory", { skip: slapdMissing() }, () => {
  let slapd: Slapd;
  let visits = 0;
  const foreign = createServer((socket) => {
    visits++;
    socket.destroy();
  });
  before(async () => {
    await new Promise<void>((resolve) => foreign.listen(0, "127.0.0.1", resolve));
    const { port } = foreign.address() as AddressInfo;
    const referral = `dn: ou=away,${PEOPLE}\nobjectClass: referral\nobjectClass: extensibleObject\nou: away\nref: ldap://127.0.0.1:${port}/${PEOPLE}\n`;
    const locked = "pwdAccountLockedTime: 000001010000Z\n";
    const policy = `dn: cn=policy,dc=example,dc=org\nobjectClass: device\nobjectClass: pwdPolicy\ncn: policy\npwdAttribute: userPassword\npwdLockout: TRUE\n\n`;
    const people = `dn: ${PEOPLE}\nobjectClass: organizationalUnit\nou: people\n\n`;
    slapd = await Slapd.start(`${policy}${people}${person("admin")}${person("eric", locked)}${referral}`);
  });
  after(async () => {
    foreign.close();
    await slapd[Symbol.asyncDispose]();
  });

  async function withLdap(config: object): Promise<TestCore> {
    const core = await aCore({ engines: [ldapEngine], mounts, egress: () => connectOnlyTo([slapd.url]) });
    const base = { url: slapd.url, userdn: PEOPLE, userattr: "uid", ...config };
    assert.equal((await core.post("auth/ldap/config", base)).status, 204);
    return core;
  }
  const respondTo = async (core: TestCore, name: string, password: string) => {
    const { status, errors } = await core.post(`auth/ldap/login/${name}`, { password }, null);
    return [status, errors];
  };

  const names: [id: string, name: string, what: string][] = [
    ["L1", "*", "a wildcard"],
    ["L2", "admin)(|(uid=*", "a filter"],
    ["L3", ")(objectClass=*", "the end of a filter"],
    ["L5", "\\2a", "an escape"],
    ["L6", "cn=x,dc=y", "a whole name"],
    ["L9", "a".repeat(4096), "4 KB"],
  ];
  for (const [mode, config] of [
    ["searched", ADMIN],
    ["bound to", {}],
  ] as const) {
    test(`CVE-2026-55770: ${mode}, names that are none are wrong names`, async () => {
      const core = await withLdap(config);
      assert.equal((await respondTo(core, "admin", "pw"))[0], 200);
      for (const [id, name] of names) assert.deepEqual(await respondTo(core, name, "pw"), WRONG, id);
    });
  }

  test("L4, L7, L10: names with control characters, blanks at the ends or letters that look alike are no names", async () => {
    const core = await withLdap(ADMIN);
    for (const name of ["admin\0", " admin", "admin ", "\u0430dmin"]) {
      const [status] = await respondTo(core, name, "pw");
      assert.ok(status === 400 || status === 403, `${JSON.stringify(name)}: ${status}`);
    }
  });

  test("L8: an empty password is none, whatever the directory says of it", async () => {
    const core = await withLdap({ deny_null_bind: false });
    assert.equal((await respondTo(core, "admin", ""))[0], 400);
  });

  test("L11: a referral to another server is not followed", async () => {
    const core = await withLdap(ADMIN);
    assert.equal((await respondTo(core, "admin", "pw"))[0], 200);
    assert.deepEqual(await respondTo(core, "nobody", "pw"), WRONG);
    assert.equal(visits, 0);
  });

  test("an account that the directory has locked is answered like a wrong password and an unknown user", async () => {
    for (const config of [ADMIN, {}]) {
      const core = await withLdap(config);
      for (const [name, password] of [
        ["eric", "pw"],
        ["eric", "x"],
        ["admin", "x"],
        ["nobody", "x"],
      ] as const) {
        assert.deepEqual(await respondTo(core, name, password), WRONG, name);
      }
    }
  });
});

test("the directory is asked the same for an unknown user and a wrong password, so that the time tells nothing", async () => {
  const said: string[] = [];
  const directory: Directory = {
    async bind(name, password) {
      said.push(name === ADMIN.binddn ? "bind account" : "bind user");
      return password === ADMIN.bindpass;
    },
    changePassword: async () => {},
    change: async () => "done",
    async search(_base, { filter }) {
      said.push("search");
      return filter.includes("ann") ? [{ dn: `uid=ann,${PEOPLE}`, attributes: new Map() }] : [];
    },
  };
  const egress: Egress = { ...connectOnlyTo([]), withDirectory: (_server, work) => work(directory) };
  const core = await aCore({ engines: [ldapEngine], mounts, egress: () => egress });
  for (const config of [ADMIN, { binddn: "", bindpass: "" }, { upndomain: "example.org" }]) {
    await core.post("auth/ldap/config", { url: "ldap://127.0.0.1:1", userdn: PEOPLE, ...config });
    const conversation = async (name: string) => {
      said.length = 0;
      assert.equal((await core.post(`auth/ldap/login/${name}`, { password: "x" }, null)).status, 400);
      return said.join();
    };
    assert.equal(await conversation("ann"), await conversation("eve"));
  }
});

for (const [name, status] of [
  ["ann", 200],
  ["eve", 400],
] as const)
  test(`with upndomain, a user ${status === 200 ? "with" : "without"} an entry below userdn gets ${status}`, async () => {
    const directory: Directory = {
      bind: async () => true,
      changePassword: async () => {},
      change: async () => "done",
      search: async (_base, { filter }) =>
        filter.includes("ann@") ? [{ dn: `uid=ann,${PEOPLE}`, attributes: new Map() }] : [],
    };
    const egress: Egress = { ...connectOnlyTo([]), withDirectory: (_server, work) => work(directory) };
    const core = await aCore({ engines: [ldapEngine], mounts, egress: () => egress });
    await core.post("auth/ldap/config", {
      url: "ldap://127.0.0.1:1",
      userdn: PEOPLE,
      upndomain: "example.org",
    });
    assert.equal((await core.post(`auth/ldap/login/${name}`, { password: "x" }, null)).status, status);
  });
