// Accounts in a real directory: dynamic, rotated and checked out.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { ldapSecretsEngine } from "#engines/ldap/ldap-secrets-engine.ts";
import { MountEgress } from "#integrations/egress/mount-egress.ts";
import { asTimePasses } from "#test/core-harness/as-time-passes.ts";
import { engineCore } from "#test/core-harness/engine-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { withEarlierRecords } from "#test/core-harness/with-earlier-records.ts";
import { stopped } from "#test/databases/postgresql-core.ts";
import { unleasedAccounts } from "#test/effects/unleased-accounts.ts";
import { LossyWay } from "#test/ldap/lossy-way.ts";
import { ADMIN, Slapd, slapdMissing } from "#test/ldap/slapd.ts";

const PEOPLE = "ou=people,dc=example,dc=org";
const person = (uid: string) =>
  `dn: uid=${uid},${PEOPLE}\nobjectClass: inetOrgPerson\nuid: ${uid}\ncn: ${uid}\nsn: ${uid}\nuserPassword: ${uid}-pw\n\n`;
const LDIF = `dn: ${PEOPLE}\nobjectClass: organizationalUnit\nou: people\n\n${["robot", "shared1", "shared2", "Zoë"].map(person).join("")}
dn: cn=crew,${PEOPLE}\nobjectClass: groupOfNames\ncn: crew\nmember: uid=robot,${PEOPLE}\n`;

const DN = `uid={{.Username}},${PEOPLE}`;
const ROLE = {
  creation_ldif: `dn: ${DN}\nobjectClass: inetOrgPerson\nuid: {{.Username}}\ncn: {{.Username}}\nsn: {{.RoleName}}\nuserPassword: {{.Password}}`,
  deletion_ldif: `dn: ${DN}\nchangetype: delete`,
};

const serverAt = (url: string) =>
  ({
    url,
    startTls: false,
    tls: { isUnverified: false, minVersion: "TLSv1.2", maxVersion: "TLSv1.3" },
    connectTimeoutMs: 5000,
    requestTimeoutMs: 5000,
  }) as const;

describe("ldap", { skip: slapdMissing() }, () => {
  let slapd: Slapd;
  before(async () => {
    slapd = await Slapd.start(LDIF);
  });
  after(() => slapd[Symbol.asyncDispose]());

  const bind = (name: string, password: string) =>
    new MountEgress().withDirectory(serverAt(slapd.url), (directory) => directory.bind(name, password));
  const entry = async (rdn: string) =>
    await new MountEgress().withDirectory(serverAt(slapd.url), async (directory) => {
      await directory.bind(ADMIN.binddn, ADMIN.bindpass);
      const wanted = { scope: "entry", filter: "(objectClass=*)", attributes: [], pageSize: 0 } as const;
      return (await directory.search(`${rdn},${PEOPLE}`, wanted))[0];
    });
  const isPassword = (uid: string, password: string) => bind(`uid=${uid},${PEOPLE}`, password);

  /** @param ways to the directory; default: the direct one */
  async function configured(ways = [slapd.url]): Promise<TestCore> {
    const core = await engineCore(withEarlierRecords(ldapSecretsEngine), ...ways);
    const config = { ...ADMIN, url: ways.join(), userdn: PEOPLE, userattr: "uid" };
    const { status, errors } = await core.post("ldap/config", config);
    assert.equal(status, 204, errors.join());
    core.startLeaderTasks();
    return core;
  }

  test("an account logs in with its password until its lease expires", async () => {
    const core = await configured();
    assert.equal((await core.post("ldap/role/team/web", { ...ROLE, default_ttl: "1h" })).status, 204);
    const { body } = await core.get("ldap/creds/team/web");
    const { username, password, distinguished_names: names } = body.data;
    assert.deepEqual([body.lease_duration, names], [3600, [`uid=${username},${PEOPLE}`]]);
    assert.ok(await isPassword(username, password));
    assert.deepEqual(await unleasedAccounts(await configured()), [username]);
    assert.equal((await core.post("sys/leases/revoke", { lease_id: body.lease_id })).status, 204);
    assert.ok(!(await isPassword(username, password)));
    await stopped(core);
  });

  test("an account is deleted with its lease, whatever the directory says of its groups", async () => {
    const core = await configured();
    // It was already removed from the group, and a group may not lose its last member.
    for (const member of [DN, `uid=robot,${PEOPLE}`]) {
      const leave = `dn: cn=crew,${PEOPLE}\nchangetype: modify\ndelete: member\nmember: ${member}\n\n`;
      await core.post("ldap/role/crew", { ...ROLE, deletion_ldif: leave + ROLE.deletion_ldif });
      const { body } = await core.get("ldap/creds/crew");
      const { username, password } = body.data;
      const revoked = await core.post("sys/leases/revoke", { lease_id: body.lease_id });
      assert.equal(revoked.status, 204, revoked.errors.join());
      assert.ok(!(await isPassword(username, password)));
    }
    await stopped(core);
  });

  test("an account is deleted with its lease, although its role now creates accounts elsewhere", async () => {
    const core = await configured();
    await core.post("ldap/role/nomad", ROLE);
    const { body } = await core.get("ldap/creds/nomad");
    const { username, password } = body.data;
    const elsewhere = ROLE.deletion_ldif.replace(PEOPLE, "dc=example,dc=org");
    await core.post("ldap/role/nomad", { deletion_ldif: elsewhere });
    const revoked = await core.post("sys/leases/revoke", { lease_id: body.lease_id });
    assert.equal(revoked.status, 204, revoked.errors.join());
    assert.ok(!(await isPassword(username, password)));
    await stopped(core);
  });

  test("an account that has not reached all servers of the directory is deleted where it appears", async () => {
    await using other = await Slapd.start(LDIF);
    await using way = await LossyWay.to(slapd.url);
    const core = await configured([way.url]);
    await core.post("ldap/role/far", { ...ROLE, username_template: "far" });
    const { lease_id, data } = (await core.get("ldap/creds/far")).body;
    way.leadsTo(other.url);
    core.clock.advanceSeconds(1800);
    const { status, errors } = await core.post("sys/leases/revoke", { lease_id });
    assert.equal(status, 502);
    assert.match(errors[0] ?? "", /the server does not have the newly created account/);
    assert.ok(await isPassword("far", data.password));
    way.leadsTo(slapd.url);
    await asTimePasses(core, 20, async () => (await entry("uid=far")) === undefined);
    await stopped(core);
  });

  test("a change that the directory made without responding is still detected", async () => {
    await using way = await LossyWay.to(slapd.url);
    for (const ways of [[way.url], [way.url, slapd.url]]) {
      const core = await configured(ways);
      await core.post("ldap/role/lost", { ...ROLE, username_template: "lost" });
      way.losesResponse = true;
      const { status } = await core.get("ldap/creds/lost");
      assert.equal(status, 409);
      await asTimePasses(core, 20, async () => (await entry("uid=lost")) === undefined);
      way.losesResponse = true;
      const role = { username: "shared1", rotation_period: "1d" };
      assert.equal((await core.post("ldap/static-role/shared1", role)).status, 409);
      await asTimePasses(core, 20, async () => (await core.get("ldap/static-cred/shared1")).status === 200);
      const { password } = (await core.get("ldap/static-cred/shared1")).data;
      assert.ok(await isPassword("shared1", password));
      await stopped(core);
    }
  });

  test("changing the address does not send the stored password there", async () => {
    const core = await configured();
    for (const changes of [{ url: `ldap://127.0.0.2,${slapd.url}` }, { rotation_url: "ldap://127.0.0.3" }]) {
      const { errors } = await core.post("ldap/config", changes);
      assert.match(errors[0] ?? "", /^bindpass is missing: a new server address was added/);
      const { bindpass } = ADMIN;
      assert.equal((await core.post("ldap/config", { ...changes, bindpass })).status, 204);
    }
    assert.equal((await core.post("ldap/config", { url: slapd.url, rotation_url: "" })).status, 204);
    await stopped(core);
  });

  test("an account whose group does not exist is taken back", async () => {
    const core = await configured();
    const join = `\n\ndn: cn=none,dc=example,dc=org\nchangetype: modify\nadd: member\nmember: ${DN}`;
    await core.post("ldap/role/half", {
      ...ROLE,
      creation_ldif: ROLE.creation_ldif + join,
      username_template: "half",
    });
    for (let attempt = 0; attempt < 2; attempt++) {
      const { status, errors } = await core.get("ldap/creds/half");
      assert.deepEqual([status, errors], [502, ["the directory has no entry cn=none,dc=example,dc=org"]]);
    }
    await stopped(core);
  });

  test("an entry that exists already is no account of a role, and stays", async () => {
    const core = await configured();
    await core.post("ldap/role/taken", { ...ROLE, username_template: "robot" });
    const { status, errors } = await core.get("ldap/creds/taken");
    assert.deepEqual([status, errors], [502, [`the directory already has an entry uid=robot,${PEOPLE}`]]);
    assert.ok(await isPassword("robot", "robot-pw"));
    await stopped(core);
  });

  test("a static role takes an account over, and changes its password when it is due", async () => {
    const core = await configured();
    const role = { username: "robot", rotation_period: "1h" };
    assert.equal((await core.post("ldap/static-role/robot", role)).status, 204);
    const first = (await core.get("ldap/static-cred/robot")).data;
    assert.deepEqual(
      [await isPassword("robot", "robot-pw"), await isPassword("robot", first.password)],
      [false, true],
    );
    await asTimePasses(
      core,
      1801,
      async () => (await core.get("ldap/static-cred/robot")).data.password !== first.password,
    );
    const second = (await core.get("ldap/static-cred/robot")).data;
    assert.equal(second.last_password, first.password);
    assert.ok(await isPassword("robot", second.password));
    const { errors } = await core.post("ldap/library/robots", { service_account_names: "Robot" });
    assert.match(errors[0] ?? "", /"Robot" is already managed by the secrets engine/);
    await stopped(core);
  });

  test("a static role keeps its account, and takes none that another one has by any name", async () => {
    const core = await configured();
    const period = { rotation_period: "1h", skip_import_rotation: true };
    const owned = { shared1: "", "of shared2": `uid=shared2,${PEOPLE}` };
    for (const [username, dn] of Object.entries(owned))
      assert.equal(
        (await core.post(`ldap/static-role/${username}`, { ...period, username, dn })).status,
        204,
      );
    const moved = await core.post("ldap/static-role/shared1", { dn: `uid=robot,${PEOPLE}` });
    assert.deepEqual(moved.errors, ["cannot update static account distinguished name (dn)"]);
    assert.equal((await core.post("ldap/static-role/shared1", { dn: "", ...period })).status, 204);

    const thieves = {
      "of shared1": { dn: `uid=shared1,${PEOPLE}` },
      shared2: {},
      "also of shared2": { dn: `UID=shared2 , ${PEOPLE.replaceAll(",", ", ")}` },
    };
    for (const [username, sent] of Object.entries(thieves)) {
      const { errors } = await core.post("ldap/static-role/thief", {
        username,
        rotation_period: "1h",
        ...sent,
      });
      assert.match(errors[0] ?? "", /already managed by the secrets engine, in static-role\//);
      assert.equal((await core.get("ldap/static-role/thief")).status, 404);
    }
    const { errors } = await core.post("ldap/library/thief", { service_account_names: "shared2" });
    assert.match(errors[0] ?? "", /already managed by the secrets engine, in static-role\/$/);
    for (const name of Object.keys(owned))
      assert.equal((await core.post(`ldap/rotate-role/${name}`)).status, 204);
    await stopped(core);
  });

  test("a role whose dn was changed by an earlier release gets no password of another role's account", async () => {
    const core = await configured();
    const role = { rotation_period: "1h", skip_import_rotation: true };
    for (const username of ["robot", "shared1"])
      await core.post(`ldap/static-role/${username}`, { ...role, username });
    const rotation = { periodSeconds: 3600, cron: "", windowSeconds: 0 };
    const changed = { username: "shared1", dn: `uid=robot,${PEOPLE}`, rotation };
    const record = `ldap-static-role/1\n${JSON.stringify(changed)}`;
    await core.post("ldap/earlier-record/settings/static-role/shared1", { record });
    const { errors } = await core.post("ldap/rotate-role/shared1");
    assert.deepEqual(errors, ['"robot" is already managed by the secrets engine, in static-role/']);
    assert.equal((await core.post("ldap/rotate-role/robot")).status, 204);
    await stopped(core);
  });

  test("a library lends each account to one borrower, and rotates its password at check-in", async () => {
    const core = await configured();
    const library = { service_account_names: ["shared1", "shared2"], ttl: "1h", max_ttl: "2h" };
    assert.equal((await core.post("ldap/library/ops", library)).status, 204);
    const loans = [
      await core.post("ldap/library/ops/check-out"),
      await core.post("ldap/library/ops/check-out", { ttl: "10m" }),
    ].map(({ body }) => body);
    assert.deepEqual(loans.map(({ data }) => data.service_account_name).sort(), ["shared1", "shared2"]);
    assert.deepEqual((await core.post("ldap/library/ops/check-out")).errors, [
      "No service accounts available for check-out.",
    ]);
    for (const { data } of loans) assert.ok(await isPassword(data.service_account_name, data.password));
    const [returned, expired] = loans.map(({ data }) => data);
    const names = { service_account_names: returned.service_account_name };
    const { data } = await core.post("ldap/library/ops/check-in", names);
    assert.deepEqual(data.check_ins, [returned.service_account_name]);
    assert.ok(!(await isPassword(returned.service_account_name, returned.password)));
    await asTimePasses(
      core,
      601,
      async () => !(await isPassword(expired.service_account_name, expired.password)),
    );
    const status = (await core.get("ldap/library/ops/status")).data;
    assert.deepEqual(status, { shared1: { available: true }, shared2: { available: true } });
    await stopped(core);
  });

  test("disabling the mount rotates the password of a checked-out account", async () => {
    const core = await configured();
    await core.post("ldap/library/last", { service_account_names: "shared1" });
    const { password } = (await core.post("ldap/library/last/check-out")).data;
    assert.ok(await isPassword("shared1", password));
    const { transactor, mounts, removal } = core.thread;
    const entry = mounts.at("root", "ldap/") ?? assert.fail("no mount");
    await core.node.turns.during(transactor.run((transaction) => removal.begin(transaction, "root", entry)));
    await asTimePasses(core, 0, async () => core.store.allKeys("job/").length === 0);
    assert.ok(!(await isPassword("shared1", password)));
    await stopped(core);
  });

  for (const [removal, remove] of [
    ["deleting its set", (core: TestCore) => core.delete("ldap/library/gone")],
    ["removing it", (core: TestCore) => core.post("ldap/library/gone", { service_account_names: "shared2" })],
  ] as const)
    test(`${removal} right after a revocation waits for the account's rotation`, async () => {
      const core = await configured();
      await core.post("ldap/library/gone", { service_account_names: "shared1" });
      const { lease_id, data } = (await core.post("ldap/library/gone/check-out")).body;
      await core.post("sys/leases/revoke", { lease_id });
      const { status, errors } = await remove(core);
      assert.equal(status, 204, errors.join());
      assert.ok(!(await isPassword("shared1", data.password)));
      await stopped(core);
    });

  test("deleting a set warns about an account that could not be rotated", async () => {
    const core = await configured();
    await core.post("ldap/library/gone", { service_account_names: "shared1" });
    const { lease_id } = (await core.post("ldap/library/gone/check-out")).body;
    await core.post("ldap/config", { userattr: "mail" });
    await core.post("sys/leases/revoke", { lease_id });
    const { body } = await core.delete("ldap/library/gone");
    assert.match(body.warnings.join(), /"shared1" could not be rotated/);
    await stopped(core);
  });

  test("two who ask for the only account of a library at once do not keep its borrower from returning it", async () => {
    const core = await configured();
    await core.post("ldap/library/busy", { service_account_names: "shared1" });
    const ask = () => core.post("ldap/library/busy/check-out");
    for (let loan = 0; loan < 2; loan++) {
      const responses = await Promise.all([ask(), ask()]);
      assert.deepEqual(responses.map(({ status }) => status).sort(), [200, 400]);
      const { lease_id, data } = responses.find(({ status }) => status === 200)?.body ?? {};
      const returned = await (loan === 0
        ? core.post("ldap/library/busy/check-in")
        : core.post("sys/leases/revoke", { lease_id }));
      assert.ok(returned.status < 300, returned.errors.join());
      await asTimePasses(core, 0, async () => !(await isPassword("shared1", data.password)));
    }
    await stopped(core);
  });

  test("an account that a library names twice, in other letters, is lent once", async () => {
    const core = await configured();
    const names = ["Zoë", "zoe\u0308", "ZOË"];
    assert.equal((await core.post("ldap/library/twice", { service_account_names: names })).status, 204);
    assert.deepEqual((await core.get("ldap/library/twice")).data.service_account_names, ["Zoë"]);
    assert.equal((await core.post("ldap/library/twice/check-out")).status, 200);
    assert.equal((await core.post("ldap/library/twice/check-out")).status, 400);
    const { errors } = await core.post("ldap/library/other", { service_account_names: "zoe\u0308" });
    assert.match(errors[0] ?? "", /already managed by the secrets engine, in library\/$/);
    await stopped(core);
  });

  test("a borrower may ask for a shorter time, also where the library has none", async () => {
    const core = await configured();
    await core.post("ldap/library/long", { service_account_names: "shared2", ttl: 0, max_ttl: 0 });
    const { body } = await core.post("ldap/library/long/check-out", { ttl: "10m" });
    assert.equal(body.lease_duration, 600);
    await core.post("ldap/library/short", { service_account_names: "shared1", ttl: "1h", max_ttl: "2h" });
    const short = (await core.post("ldap/library/short/check-out", { ttl: "9h" })).body;
    assert.ok(short.lease_duration <= 7200, String(short.lease_duration));
    await stopped(core);
  });

  test("only the borrower or a library manager checks an account in", async () => {
    const core = await configured();
    await core.post("ldap/library/own", { service_account_names: "shared1" });
    await core.post("ldap/library/own/check-out");
    const other = await core.post("auth/token/create", { policies: ["root"] });
    const token = other.auth.client_token;
    const wanted = { service_account_names: "shared1" };
    const rejected = await core.post("ldap/library/own/check-in", wanted, token);
    assert.match(rejected.errors[0] ?? "", /wasn't checked out by the caller/);
    const managed = await core.post("ldap/library/manage/own/check-in", wanted, token);
    assert.deepEqual(managed.data.check_ins, ["shared1"]);
    await stopped(core);
  });
});
