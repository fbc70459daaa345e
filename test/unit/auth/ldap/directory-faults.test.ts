// Servers that refuse for reasons of their own: nobody's password is wrong then, and the log says what to do.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ldapEngine } from "#auth/ldap/ldap-engine.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { connectOnlyTo } from "#test/core-harness/connect-only-to.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { ADMIN, Slapd, slapdMissing } from "#test/ldap/slapd.ts";

const BASE = "dc=example,dc=org";
const LDIF = ["ann", "bob", "carl"]
  .map(
    (uid) =>
      `dn: uid=${uid},${BASE}\nobjectClass: inetOrgPerson\nuid: ${uid}\ncn: ${uid}\nsn: ${uid}\nuserPassword: pw\n`,
  )
  .join("\n");
const TRIES = 6;

async function coreAt(slapd: Slapd, config: object = {}): Promise<TestCore> {
  const outside = () => connectOnlyTo([slapd.url, slapd.tlsUrl]);
  const core = await aCore({
    engines: [ldapEngine],
    mounts: [{ path: "auth/ldap/", type: "ldap" }],
    egress: outside,
  });
  const base = { url: slapd.url, userdn: BASE, userattr: "uid", certificate: slapd.caPem };
  assert.equal((await core.post("auth/ldap/config", { ...base, ...config })).status, 204);
  return core;
}
const login = (core: TestCore) => core.post("auth/ldap/login/ann", { password: "pw" }, null);
const logged = (core: TestCore) => String(core.logger.lines.at(-1)?.fields.reason);

const skip = slapdMissing();

test("a server that wants TLS locks nobody out, and the log says so", { skip }, async () => {
  await using slapd = await Slapd.start(LDIF, "security simple_bind=128");
  for (const config of [{}, ADMIN]) {
    const core = await coreAt(slapd, config);
    for (let times = 0; times < TRIES; times++) assert.equal((await login(core)).status, 502);
    assert.match(logged(core), /the server requires encrypted connections: use ldaps:\/\/ or starttls=true/);
    await core.post("auth/ldap/config", { starttls: true });
    assert.equal((await login(core)).status, 200);
  }
});

test("an account that the server does not admit gets the answer to a wrong password, and is not locked", {
  skip,
}, async () => {
  await using slapd = await Slapd.start(LDIF, "disallow bind_simple");
  const core = await coreAt(slapd);
  for (let times = 0; times < TRIES; times++) {
    const { status, errors } = await login(core);
    assert.deepEqual([status, errors], [400, ["invalid credentials"]]);
  }
  assert.match(logged(core), /unwilling/);
  const account = await coreAt(slapd, ADMIN);
  assert.equal((await login(account)).status, 502);
  assert.match(logged(account), /rejected binddn and bindpass: .*unwilling/);
});

test("a search takes as long as the server lets it, and one that is cut names the setting", {
  skip,
}, async () => {
  // To ask for more time than is allowed is refused at once.
  await using slapd = await Slapd.start(
    LDIF,
    "timelimit time.soft=5 time.hard=5\nsizelimit size.soft=2 size.hard=2",
  );
  const core = await coreAt(slapd, { discoverdn: true });
  assert.equal((await login(core)).status, 200);
  await core.post("auth/ldap/config", { userfilter: "(objectClass=*)" });
  assert.equal((await login(core)).status, 502);
  assert.match(logged(core), /the search exceeded the server's size limit: set max_page_size/);
});
