// What the proxy learns and reports, and what is left of each use.
import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { test } from "node:test";
import type { AuditSubject } from "#core/model/audit-log.ts";
import { decodeEvents } from "#core/state/event-record.ts";
import { aBroker, done, KEY } from "./broker-stage.ts";

test("a session tells who a program is and what it may use, with nothing of the source", async () => {
  const { core, proxy, program } = await aBroker();
  const asked = { token: program, address: "127.0.0.1" };
  const { data, body } = await done(core.post("broker/proxy/session", asked, proxy));
  assert.partialDeepStrictEqual(data, {
    display_name: "token",
    ttl: 10,
    services: {
      github: { place: "header", place_name: "Authorization", place_format: "Bearer {credential}" },
    },
  });
  assert.doesNotMatch(JSON.stringify(body), /secret\/data|author|R{36}/);
  await done(core.post("auth/token/revoke", { token: program }));
  const { status, errors } = await core.post("broker/proxy/session", asked, proxy);
  assert.deepEqual([status, errors], [403, ["the application's token is not valid here"]]);
});

test("certificates are for hosts of services, for an hour, by an authority whose key stays here", async () => {
  const { core, proxy, program } = await aBroker();
  await done(
    core.post("broker/services/more", { hosts: "*.example.com:8443", source: "secret/data/github" }),
  );
  const authority = await done(core.get("broker/ca"));
  assert.doesNotMatch(JSON.stringify(authority.body), /PRIVATE/);
  const ca = new X509Certificate(authority.data.certificate);
  const sign = (host: string, token = proxy) => core.post("broker/proxy/certificate", { host }, token);
  for (const host of ["api.github.com", "a.example.com"]) {
    const { data } = await done(sign(host));
    const made = new X509Certificate(data.certificate);
    assert.ok(made.verify(ca.publicKey) && made.checkHost(host) && !made.ca);
    assert.ok(made.validToDate.getTime() - Date.now() <= 3_600_000);
    assert.match(data.private_key, /PRIVATE KEY/);
  }
  for (const host of ["evil.example", "example.com", "", "*.example.com", "a.example.com,evil.example"])
    assert.equal((await sign(host)).status, 400, host);
  assert.equal((await sign("api.github.com", program)).status, 403);
});

test("each use is in the audit log as the program's", async () => {
  const subjects: AuditSubject[] = [];
  const { core, fetch, program } = await aBroker({
    audit: { isEnabled: true, request: (subject) => void subjects.push(subject), response: () => {} },
  });
  const { accessor } = (await done(core.post("auth/token/lookup", { token: program }))).data;
  subjects.length = 0;
  await done(fetch());
  assert.deepEqual(
    subjects.map(({ request, token }) => [request.path, token?.accessor === accessor]),
    [
      ["broker/proxy/fetch/github", false],
      ["broker/use/github", true],
      ["secret/data/github", true],
    ],
  );
  const { uses } = (await done(core.get("broker/uses"))).data;
  assert.equal(uses.length, 1);
  assert.partialDeepStrictEqual(uses[0], { accessor, service: "github", count: 1, display_name: "token" });
});

test("uses are forgotten after a week", async () => {
  const { core, fetch, program } = await aBroker();
  core.startLeaderTasks();
  await done(fetch());
  const used = () => core.store.allKeys("logical/").filter((key) => key.includes("/used/")).length;
  assert.equal(used(), 1);
  core.clock.advanceSeconds(9 * 86_400);
  await core.until(() => used() === 0, "the periodic task");
  await core.stopLeaderTasks();
  assert.deepEqual((await core.get("broker/uses")).data.uses, []);
  assert.ok(program);
});

test("people are told that a program waits, by an event without any value", async () => {
  const { core, fetch } = await aBroker();
  await done(core.post("broker/services/github", { approve: ["/user"] }));
  const events: string[] = [];
  core.consensus.intercept(({ events: bytes }) => {
    for (const { type, dataPath, metadata } of bytes ? decodeEvents(bytes) : [])
      events.push(`${type} ${dataPath} ${metadata.service}`);
    return undefined;
  });
  const [, id] = /approval (\S+):/.exec((await fetch()).errors.join()) ?? [];
  await fetch();
  assert.deepEqual(events, [`broker/approval-asked broker/approvals/${id} github`]);
  assert.ok(!events.join().includes(KEY));
});

test("a long path is truncated in the list of uses", async () => {
  const { core, program } = await aBroker();
  const use = { host: "api.github.com", method: "GET", path: `/${"a".repeat(2000)}` };
  await done(core.post("broker/use/github", use, program));
  assert.equal((await done(core.get("broker/uses"))).data.uses[0].path, `/${"a".repeat(1023)}…`);
});

test("the name of a new service is limited", async () => {
  const { core } = await aBroker();
  const { errors } = await core.post(`broker/services/${"a".repeat(257)}`, { template: "github" });
  assert.match(errors.join(), /name: at most 256 characters/);
});
