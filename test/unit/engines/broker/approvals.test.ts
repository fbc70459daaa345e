// People who are asked before a program may do something.
import assert from "node:assert/strict";
import { test } from "node:test";
import { jsonRecord } from "#sdk/logical/record.ts";
import { overlapping } from "#test/core-harness/overlapping.ts";
import { aBroker, done, KEY, type Stage } from "./broker-stage.ts";

const MERGE = { method: "POST", path: "/repos/a/merges" };

async function withQuestion(more: object = {}): Promise<Stage & { readonly id: string }> {
  const stage = await aBroker();
  await done(stage.core.post("broker/services/github", { approve: ["POST /repos/*/merges"], ...more }));
  const { status, errors } = await stage.fetch(MERGE);
  assert.equal(status, 403);
  const [, id = ""] = /approval (\S+):/.exec(errors.join()) ?? [];
  return { ...stage, id };
}

test("what a person has to allow waits for him, and his word counts for minutes", async () => {
  const { core, fetch, token, id } = await withQuestion({ approval_ttl: "10m" });
  await done(fetch());
  const person = await token("approver");
  assert.deepEqual((await done(core.list("broker/approvals", person))).data.keys, [id]);
  const { data } = await done(core.get(`broker/approvals/${id}`, person));
  assert.partialDeepStrictEqual(data, {
    service: "github",
    host: "api.github.com",
    ...MERGE,
    display_name: "token",
  });
  await done(core.post(`broker/approvals/${id}`, { decision: "allow" }, person));
  assert.equal((await done(fetch(MERGE))).data.credential, KEY);
  assert.equal((await fetch({ ...MERGE, path: "/repos/b/merges" })).status, 403);
  core.clock.advanceSeconds(601);
  assert.match((await fetch(MERGE)).errors.join(), /approval/);
});

test("a decision for one request counts once, and a no is a no", async () => {
  const { core, fetch, token, id } = await withQuestion();
  const person = await token("approver");
  await done(core.post(`broker/approvals/${id}`, { decision: "allow", ttl: 0 }, person));
  assert.equal((await done(fetch(MERGE))).data.ttl, 0);
  assert.match((await fetch(MERGE)).errors.join(), /approval/);
  await done(core.post(`broker/approvals/${id}`, { decision: "deny" }, person));
  assert.deepEqual((await fetch(MERGE)).errors, ["an approver denied this request"]);
});

test("expired approvals do not shorten a page", async () => {
  const { core, fetch } = await withQuestion();
  await fetch({ ...MERGE, path: "/repos/b/merges" });
  const [first, second] = (await done(core.list("broker/approvals"))).data.keys;
  await done(core.post(`broker/approvals/${first}`, { decision: "allow", ttl: "10s" }));
  core.clock.advanceSeconds(11);
  const page = await core.request({ method: "LIST", path: "broker/approvals", query: { limit: "1" } });
  assert.deepEqual(page.data.keys, [second]);
});

test("an approval does not apply to a re-created service", async () => {
  const { core, fetch, token, id } = await withQuestion();
  await done(core.post(`broker/approvals/${id}`, { decision: "allow", ttl: "1h" }, await token("approver")));
  await done(core.delete("broker/services/other"));
  await done(fetch(MERGE));
  await done(core.delete("broker/services/github"));
  const service = { template: "github", source: "secret/data/github", approve: ["POST /repos/*/merges"] };
  await done(core.post("broker/services/github", service));
  assert.match((await fetch(MERGE)).errors.join(), /waits for approval/);
});

test("deleting a service deletes an approval that is being requested", async () => {
  const { core } = await withQuestion();
  const use = { host: "api.github.com", method: "POST", path: "/repos/b/merges" };
  await overlapping(
    core,
    () => done(core.post("broker/use/github", use)),
    () => core.delete("broker/services/github"),
  );
  assert.equal((await core.list("broker/approvals")).status, 404);
});

test("an approval does not cover another source of the same service", async () => {
  const { core, fetch, token, id } = await withQuestion();
  await done(core.post(`broker/approvals/${id}`, { decision: "allow", ttl: "1h" }, await token("approver")));
  await done(core.post("broker/services/github", { source: "secret/data/other" }));
  assert.match((await fetch(MERGE)).errors.join(), /waits for approval/);
});

test("a program decides nothing about its own requests, nor does a token that it has made", async () => {
  const { core, fetch, token } = await withQuestion();
  const program = await token("approver+program+parent");
  const [, id] = /approval (\S+):/.exec((await fetch({ ...MERGE, token: program })).errors.join()) ?? [];
  const made = await done(
    core.request({
      method: "POST",
      path: "auth/token/create",
      token: program,
      body: { policies: ["approver"], no_default_policy: true },
    }),
  );
  const decide = (by: string) => core.post(`broker/approvals/${id}`, { decision: "allow" }, by);
  for (const one of [program, made.auth.client_token]) assert.equal((await decide(one)).status, 403);
  await done(decide(core.rootToken));
  await done(fetch({ ...MERGE, token: program }));
});

test("people decide about the programs that they have started", async () => {
  const { core, fetch, logIn } = await withQuestion();
  const program = await logIn("ann", "program");
  const [, id] = /approval (\S+):/.exec((await fetch({ ...MERGE, token: program })).errors.join()) ?? [];
  const ann = await logIn("ann", "approver+program");
  await done(core.post(`broker/approvals/${id}`, { decision: "allow" }, ann));
  await done(fetch({ ...MERGE, token: program }));
});

test("a denial with ttl=0 applies to one request, and the next one needs a new decision", async () => {
  const { core, fetch, id } = await withQuestion();
  await done(core.post(`broker/approvals/${id}`, { decision: "deny", ttl: 0 }));
  assert.deepEqual((await fetch(MERGE)).errors, ["an approver denied this request"]);
  assert.match((await fetch(MERGE)).errors.join(), /waits for approval/);
});

test("one application cannot block the approval requests of others", async () => {
  const { fetch, token } = await withQuestion();
  for (let at = 1; at < 100; at++) await fetch({ ...MERGE, path: `/repos/${at}/merges` });
  const next = { ...MERGE, path: "/repos/b/merges" };
  assert.match((await fetch(next)).errors.join(), /already has 100 pending/);
  assert.match((await fetch({ ...next, token: await token("program") })).errors.join(), /waits for approval/);
});

test("a rule with non-ASCII characters matches their encoded form", async () => {
  const { fetch } = await withQuestion({ approve: ["/repos/*/merges", "/café/*"] });
  for (const path of ["/caf%C3%A9/1", "/CAF%C3%89/1"])
    assert.match((await fetch({ path })).errors.join(), /waits for approval/, path);
});

test("a rule that could never match is rejected", async () => {
  const { core } = await aBroker();
  const write = (rule: string) => core.post("broker/services/github", { approve: [rule] });
  for (const rule of ["POST|PUT /a", "/v*/refund", "/a/**/b", "/a/**", "/*.json"])
    assert.match((await write(rule)).errors.join(), /^approve: /, rule);
  for (const rule of ["* /a/*/b*", "post /*", "/a"]) await done(write(rule));
});

test("expired approval requests do not count toward the mount's limit before they are tidied", async () => {
  const { core, fetch } = await withQuestion();
  const stored = () => core.store.allKeys("logical/").filter((key) => key.includes("/approval/"));
  const [first = ""] = stored();
  const record = jsonRecord<object>("broker-approval", 1);
  await core.node.turns.during(
    core.thread.transactor.run((one) => {
      for (let at = 1; at < 1000; at++) one.write(record, first + at, one.peek(record, first) ?? {});
    }),
  );
  const next = { ...MERGE, path: "/repos/b/merges" };
  assert.match((await fetch(next)).errors.join(), /already has 1000 approval requests/);
  core.clock.advanceSeconds(3601);
  assert.match((await fetch(next)).errors.join(), /waits for approval/);
  assert.equal(stored().length, 1000);
});

test("long display names are truncated in approvals and uses", async () => {
  const { core, fetch, token } = await aBroker();
  await done(core.post("broker/services/github", { approve: ["POST /repos/*/merges"] }));
  const named = { display_name: "a".repeat(300) };
  const request = { ...MERGE, token: await token("program", named) };
  await fetch(request);
  const path = `broker/approvals/${(await done(core.list("broker/approvals"))).data.keys[0]}`;
  await done(core.post(path, { decision: "allow" }, await token("approver", named)));
  await done(fetch(request));
  const { data } = await done(core.get(path));
  const [use] = (await done(core.get("broker/uses"))).data.uses;
  const shown = `token-${"a".repeat(250)}…`;
  assert.deepEqual([data.display_name, data.decided_by, use.display_name], [shown, shown, shown]);
});

test("a one-time decision applies to a request that has several services", async () => {
  const { core, fetch, id } = await withQuestion();
  await done(core.post("broker/services/other", { template: "github", source: "secret/data/github" }));
  const combined = { ...MERGE, combined_with: ["other"] };
  await done(core.post(`broker/approvals/${id}`, { decision: "allow", ttl: 0 }));
  assert.equal((await done(fetch(combined))).data.credential, KEY);
  assert.match((await fetch(combined)).errors.join(), /waits for approval/);
  await done(core.post(`broker/approvals/${id}`, { decision: "deny", ttl: 0 }));
  assert.deepEqual((await fetch(combined)).errors, ["an approver denied this request"]);
});
