// Revoked certificates, as OpenSSL's own CA and OCSP responder tell of them.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { certEngine } from "#auth/cert/cert-engine.ts";
import { OpensslAuthority, type OpensslCertificate } from "#test/certificates/openssl-authority.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { connectOnlyTo } from "#test/core-harness/connect-only-to.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { saveRole } from "./cert-stage.ts";

describe("revocation", () => {
  let authority: OpensslAuthority;
  let good: OpensslCertificate;
  let revoked: OpensslCertificate;
  before(async () => {
    authority = await OpensslAuthority.start();
    good = await authority.issue("good");
    revoked = await authority.issue("revoked");
    await authority.revoke(revoked);
  });
  after(() => authority[Symbol.asyncDispose]());

  async function withRole(role: object = {}): Promise<TestCore> {
    Object.assign(authority, { status: 200, signer: "ca", options: ["-ndays", "1"] });
    authority.asked.length = 0;
    const core = await aCore({
      engines: [certEngine],
      mounts: [{ path: "auth/cert/", type: "cert" }],
      policies: { default: { "auth/token/*": ["read", "update"] } },
      egress: () => connectOnlyTo([authority.url]),
    });
    // OpenSSL's clock is the real one.
    core.clock.advanceMs(Date.now() - core.clock.wallMs());
    await saveRole(core, "web", { certificate: authority.pem, ...role });
    return core;
  }

  const ocsp = () => ({ ocsp_enabled: true, ocsp_servers_override: `${authority.url}/ocsp` });
  async function statusOf(core: TestCore, { der }: OpensslCertificate): Promise<number> {
    const request = { method: "POST", path: "auth/cert/login", token: null, certificates: [der] } as const;
    return (await core.request(request)).status;
  }

  test("on a full disk, a CRL is replaced, but none is added", async () => {
    const core = await withRole();
    const list = { url: `${authority.url}/crl` };
    assert.equal((await core.post("auth/cert/crls/known", list)).status, 204);
    core.thread.space = { level: "reserved", fullDisk: "the disk" };
    assert.equal((await core.post("auth/cert/crls/known", list)).status, 204);
    assert.equal((await core.post("auth/cert/crls/new", list)).status, 423);
  });

  test("an OCSP server decides, and is asked again when its answer ends (CVE-2024-2660)", async () => {
    const core = await withRole(ocsp());
    assert.deepEqual([await statusOf(core, good), await statusOf(core, revoked)], [200, 400]);
    assert.deepEqual([await statusOf(core, good), await statusOf(core, revoked)], [200, 400]);
    assert.equal(authority.asked.length, 2);
    core.clock.advanceSeconds(3601);
    assert.equal(await statusOf(core, good), 200);
    assert.equal(authority.asked.length, 3);
  });

  test("a renewal asks too", async () => {
    const late = await authority.issue("late");
    const core = await withRole(ocsp());
    const call = { method: "POST", certificates: [late.der] } as const;
    const { auth } = await core.request({ ...call, path: "auth/cert/login", token: null });
    const renew = () => core.request({ ...call, path: "auth/token/renew-self", token: auth.client_token });
    assert.equal((await renew()).status, 200);
    await authority.revoke(late);
    core.clock.advanceSeconds(3601);
    assert.equal((await renew()).status, 400);
  });

  test("only the issuer, whom it has named, or whom the role names may answer", async () => {
    const delegate = await authority.issue("delegate", "responder");
    const core = await withRole(ocsp());
    authority.signer = delegate.name;
    assert.equal(await statusOf(core, good), 200);
    const other = await withRole({ ...ocsp(), ocsp_max_retries: 0 });
    authority.signer = "good";
    assert.equal(await statusOf(other, good), 400);
    await saveRole(other, "web", { ocsp_ca_certificates: good.pem });
    assert.equal(await statusOf(other, good), 200);
  });

  test("without an answer nobody logs in, unless the role fails open; a revoked one never does", async () => {
    const core = await withRole({ ...ocsp(), ocsp_max_retries: 2 });
    authority.status = 500;
    assert.equal(await statusOf(core, good), 400);
    assert.equal(authority.asked.length, 3);
    await saveRole(core, "web", { ocsp_fail_open: true });
    assert.equal(await statusOf(core, good), 200);
    authority.status = 200;
    assert.equal(await statusOf(core, revoked), 400);
  });

  test("all servers must agree where the role wants it, else the first that answers counts", async () => {
    const servers = `${authority.url}/ocsp,http://127.0.0.1:1/ocsp`;
    const core = await withRole({ ...ocsp(), ocsp_servers_override: servers, ocsp_max_retries: 0 });
    assert.equal(await statusOf(core, good), 200);
    await saveRole(core, "web", { ocsp_query_all_servers: true });
    assert.equal(await statusOf(core, good), 400);
  });

  test("an answer is good until its end, and no longer than the role wants", async () => {
    const core = await withRole({ ...ocsp(), ocsp_max_retries: 0, ocsp_this_update_max_age: 60 });
    core.clock.advanceSeconds(120);
    assert.equal(await statusOf(core, good), 400);
    await saveRole(core, "web", { ocsp_this_update_max_age: 0 });
    assert.equal(await statusOf(core, good), 200);
    authority.options = ["-nmin", "1"];
    core.clock.advanceSeconds(3601);
    assert.equal(await statusOf(core, good), 400);
  });

  test("a server that only the certificate names is not called on this machine", async () => {
    const named = await authority.issue("named", "named");
    const core = await withRole({ ocsp_enabled: true, ocsp_max_retries: 0 });
    assert.equal(await statusOf(core, named), 400);
    assert.deepEqual(authority.asked, []);
    const reasons = core.logger.lines.map(({ fields }) => String(fields.reason));
    assert.match(reasons.join(), /which is a loopback/);
  });

  test("a list is fetched, fetched again, and serves on while its server is away", async () => {
    const later = await authority.issue("later");
    const core = await withRole();
    const url = `${authority.url}/crl`;
    assert.equal((await core.post("auth/cert/crls/own", { url })).status, 204);
    const { cdp, serials } = (await core.get("auth/cert/crls/own")).data;
    assert.equal(cdp.url, url);
    assert.ok(Date.parse(cdp.valid_until) > Date.now() && Object.keys(serials).length > 0);
    assert.deepEqual([await statusOf(core, good), await statusOf(core, revoked)], [200, 400]);
    await authority.revoke(later);
    assert.equal(await statusOf(core, later), 200);
    authority.asked.length = 0;
    authority.status = 500;
    core.clock.advanceSeconds(3601);
    core.startLeaderTasks();
    await core.until(() => authority.asked.length > 0, "the list is fetched again");
    assert.equal(await statusOf(core, revoked), 400);
    await core.stopLeaderTasks();
    authority.status = 200;
    const keys = await core.store.keys({ prefix: "", limit: 1000 });
    const record = keys.find((key) => key.endsWith("/revoked/own")) ?? assert.fail("no list is stored");
    const before = core.store.getRaw(record);
    core.startLeaderTasks();
    await core.until(() => core.store.getRaw(record) !== before, "the new list is stored");
    await core.stopLeaderTasks();
    assert.equal(await statusOf(core, later), 400);
  });

  test("a list that its CA has not signed is refused, and what is none", async () => {
    await using other = await OpensslAuthority.start();
    const core = await aCore({
      engines: [certEngine],
      mounts: [{ path: "auth/cert/", type: "cert" }],
      egress: () => connectOnlyTo([other.url]),
    });
    core.clock.advanceMs(Date.now() - core.clock.wallMs());
    // Both CAs have the same name.
    await saveRole(core, "web", { certificate: authority.pem });
    for (const path of ["crl", "nothing"]) {
      const { status, errors } = await core.post("auth/cert/crls/own", { url: `${other.url}/${path}` });
      assert.deepEqual([status, /cannot be fetched/.test(errors.join())], [400, true]);
    }
  });
});
