// A user requests access, another user grants it, and it expires.

import assert from "node:assert/strict";
import { test } from "node:test";
import { writePolicy } from "#core/policies/policy-store.ts";
import { kvEngine } from "#engines/kv/kv-engine.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import type { TestResponse } from "#test/core-harness/test-response.ts";
import { loginEngine } from "../tokens/stage/login-engine.ts";
import { commit } from "./stage/delegating-company.ts";
import { accessorOf, login, MOUNTS } from "./stage/identity-core.ts";

const SECRET = "secret/finance/payroll";
const DECIDES = `path "identity/access/request*" { capabilities = ["list", "read", "update"] }
  path "auth/token/create" { capabilities = ["update"] }`;
const POLICIES = {
  default: "",
  finance: 'path "secret/finance/*" { capabilities = ["read", "list", "update"] }',
  lead: DECIDES,
  writer: 'path "sys/policies/acl/*" { capabilities = ["create", "update"] }',
  people: 'path "identity/*" { capabilities = ["create", "read", "update"] }',
  "no-finance":
    'path "identity/entity/id/*" { capabilities = ["update"]\n denied_parameters = { policies = ["Fin*"] } }',
  barred: 'path "secret/finance/*" { capabilities = ["deny"] }',
  silent: 'path "identity/access/own*" { capabilities = ["deny"] }',
};
const USERS = {
  dora: { policies: [] },
  mona: { policies: ["lead"] },
  paul: { policies: ["lead"] },
  wanda: { policies: ["lead", "writer"] },
  ida: { policies: ["lead", "people"] },
  barry: { policies: ["barred"] },
  sid: { policies: ["silent"] },
};

async function aCompany() {
  const core = await aCore({
    engines: [loginEngine(USERS as never), kvEngine],
    mounts: [...MOUNTS, { path: "secret/", type: "kv" }],
    policyTexts: POLICIES,
    namespaces: ["team/"],
  });
  await done(core.post(SECRET, { amount: 3 }));
  const tokens = new Map<string, string>();
  for (const name of Object.keys(USERS)) tokens.set(name, (await login(core, name)).auth.client_token);
  const as = (name: keyof typeof USERS): string => tokens.get(name) ?? "";
  const ask = async (name: keyof typeof USERS, more: object = {}): Promise<string> =>
    (
      await done(
        core.post("identity/access/own", { paths: SECRET, reason: "month's end", ...more }, as(name)),
      )
    ).data.id;
  const decide = (by: keyof typeof USERS, id: string, more: object = {}): Promise<TestResponse> =>
    core.post(`identity/access/request/${id}`, { decision: "grant", ...more }, as(by));
  const reads = async (name: keyof typeof USERS, where: TestCore = core): Promise<number> =>
    (await where.get(SECRET, as(name))).status;
  const entityOf = async (name: string): Promise<string> =>
    (await core.post("identity/lookup/entity", { alias_name: name, alias_mount_accessor: accessorOf(core) }))
      .data.id;
  const setPolicies = async (name: string, policies: string[]): Promise<unknown> =>
    done(core.post(`identity/entity/id/${await entityOf(name)}`, { policies }));
  await setPolicies("mona", ["finance"]);
  return { core, as, ask, decide, entityOf, reads, setPolicies };
}

async function done(asking: Promise<TestResponse>): Promise<TestResponse> {
  const response = await asking;
  assert.ok(response.status < 300, response.errors.join());
  return response;
}

test("a token in use gets what was granted at once, and loses it with its end, on every node", async () => {
  const { core, as, ask, decide, reads } = await aCompany();
  const id = await ask("dora", { ttl: "1h" });
  assert.equal(await reads("dora"), 403);
  assert.equal((await core.get(`identity/access/own/${id}`, as("dora"))).data.state, "open");
  const { data } = await done(decide("mona", id, { note: "until tonight" }));
  assert.partialDeepStrictEqual(data, { entity_name: "dora", paths: [SECRET], decided_by: "staff-mona" });
  assert.equal(await reads("dora"), 200);
  assert.equal((await core.post(SECRET, { amount: 4 }, as("dora"))).status, 403);
  core.clock.advanceSeconds(3599);
  const next = await core.succeeded();
  assert.equal(await reads("dora", next), 200);
  next.clock.advanceSeconds(1);
  assert.equal(await reads("dora", next), 403);
  const after = await next.get(`identity/access/own/${id}`, as("dora"));
  assert.deepEqual([after.data.state, after.data.note], ["ended", "until tonight"]);
});

test("a grant requires the access itself, or permission to write policies", async () => {
  const { ask, decide, reads } = await aCompany();
  const id = await ask("dora");
  const rejected = await decide("paul", id);
  assert.equal(rejected.status, 403);
  assert.match(rejected.errors.join(), /granting this requires read on secret\/finance\/payroll/);
  await done(decide("wanda", id));
  assert.equal(await reads("dora"), 200);
});

test("a grant is suspended while its grantor lacks the permission", async () => {
  const { core, ask, decide, entityOf, reads, setPolicies } = await aCompany();
  await done(decide("mona", await ask("dora")));
  await setPolicies("mona", []);
  assert.equal(await reads("dora"), 403);
  await setPolicies("mona", ["finance"]);
  assert.equal(await reads("dora"), 200);
  await done(core.delete(`identity/entity/id/${await entityOf("mona")}`));
  assert.equal(await reads("dora"), 403);
});

test("users cannot decide their own requests, or pass on granted access", async () => {
  const { core, as, ask, decide, reads } = await aCompany();
  const own = await ask("paul");
  assert.match((await decide("paul", own)).errors.join(), /cannot decide their own/);
  await done(decide("mona", own));
  assert.equal(await reads("paul"), 200);
  assert.equal((await decide("paul", await ask("dora"))).status, 403);
  const made = await core.post("auth/token/create", { policies: ["lead"] }, as("paul"));
  const second = await ask("paul", { capabilities: "update" });
  const response = await core.post(
    `identity/access/request/${second}`,
    { decision: "grant" },
    made.auth.client_token,
  );
  assert.match(response.errors.join(), /cannot decide their own/);
});

test("a grant can be revoked or returned", async () => {
  const { core, as, ask, decide, reads } = await aCompany();
  const id = await ask("dora");
  await done(decide("mona", id));
  await done(decide("mona", id, { decision: "deny" }));
  assert.equal(await reads("dora"), 403);
  await done(decide("mona", id));
  assert.equal(await reads("dora"), 200);
  assert.equal((await core.delete(`identity/access/own/${id}`, as("barry"))).status, 404);
  await done(core.delete(`identity/access/own/${id}`, as("dora")));
  assert.equal(await reads("dora"), 403);
  assert.equal((await core.list("identity/access/own", as("dora"))).status, 404);
});

test("a grant adds access, but does not override a deny", async () => {
  const { core, as, ask, decide, reads } = await aCompany();
  await done(decide("mona", await ask("barry")));
  assert.equal(await reads("barry"), 403);
  await done(decide("wanda", await ask("mona", { capabilities: "delete" })));
  assert.equal(await reads("mona"), 200);
  assert.equal((await core.delete(SECRET, as("mona"))).status, 204);
});

test("a policy is given for hours or permanently, and so is membership in a group", async () => {
  const { core, ask, decide, reads } = await aCompany();
  await done(core.post("identity/group", { name: "accountants", policies: ["finance"] }));
  const id = await ask("dora");
  assert.equal((await decide("paul", id, { policy: "finance" })).status, 403);
  for (const gift of [{ policy: "finance" }, { group: "accountants" }]) {
    await done(decide("mona", id, { ...gift, ttl: "1h" }));
    assert.equal(await reads("dora"), 200);
    core.clock.advanceSeconds(3600);
    assert.equal(await reads("dora"), 403);
    assert.equal((await decide("mona", id, { ...gift, ttl: 0 })).status, 403);
  }
  assert.equal((await decide("ida", id, { ttl: 0 })).status, 400);
  const { data } = await done(decide("ida", id, { group: "accountants", ttl: 0 }));
  assert.deepEqual([data.state, data.expire_time], ["granted", null]);
  assert.equal((await decide("ida", id, { decision: "deny" })).status, 400);
  core.clock.advanceSeconds(400 * 24 * 3600);
  assert.equal(await reads("dora"), 403);
  const again = (await login(core, "dora")).auth.client_token;
  assert.equal((await core.get(SECRET, again)).status, 200);
});

test("a permanent grant compares policy names as the direct request does", async () => {
  const { ask, decide, setPolicies } = await aCompany();
  await setPolicies("paul", ["no-finance"]);
  const id = await ask("dora");
  assert.equal((await decide("paul", id, { policy: "finance", ttl: 0 })).status, 403);
  await done(decide("paul", id, { policy: "barred", ttl: 0 }));
});

test("a permanent grant cannot be withdrawn, since the access would stay", async () => {
  const { core, as, ask, decide } = await aCompany();
  const id = await ask("dora");
  await done(decide("ida", id, { policy: "finance", ttl: 0 }));
  assert.equal((await core.delete(`identity/access/own/${id}`, as("dora"))).status, 400);
});

test("a list omits a request that a rule denies", async () => {
  const { core, as, ask, setPolicies } = await aCompany();
  const [hidden, shown] = [await ask("dora"), await ask("barry")];
  const text = `path "identity/access/request/${hidden}" { capabilities = ["deny"] }`;
  await commit(core, (one) =>
    writePolicy(one, "root", { name: "hides", text, version: 1, casRequired: false, modifiedAtMs: 0 }),
  );
  await setPolicies("paul", ["hides"]);
  assert.deepEqual(Object.keys((await core.list("identity/access/request", as("paul"))).data.key_info), [
    shown,
  ]);
});

test("a denied grant of a group does not name the group's policies", async () => {
  const { core, ask, decide } = await aCompany();
  await done(core.post("identity/group", { name: "accountants", policies: ["finance"] }));
  const { errors } = await decide("paul", await ask("dora"), { group: "accountants" });
  assert.match(errors.join(), /requires all policies of the group,/);
});

test("a request in a child namespace grants access only there", async () => {
  const { core, as } = await aCompany();
  const inTeam = (method: "GET" | "POST", path: string, token: string, body = {}) =>
    core.request({ method, path, token, body, namespace: "team" });
  await done(inTeam("POST", SECRET, core.rootToken, { amount: 5 }));
  const { data } = await done(inTeam("POST", "identity/access/own", as("dora"), { paths: SECRET }));
  const path = `identity/access/request/${data.id}`;
  assert.equal((await core.post(path, { decision: "grant" })).status, 404);
  await done(inTeam("POST", path, core.rootToken, { decision: "grant" }));
  assert.equal((await inTeam("GET", SECRET, as("dora"))).data.amount, 5);
  assert.equal((await core.get(SECRET, as("dora"))).status, 403);
});

test("a few requests wait for each person, and the same one waits once", async () => {
  const { core, as, ask } = await aCompany();
  const first = await ask("dora");
  assert.equal(await ask("dora"), first);
  const responses = await Promise.all(
    Array.from({ length: 20 }, (_, at) =>
      core.post("identity/access/own", { paths: `secret/${at}` }, as("dora")),
    ),
  );
  assert.equal(responses.filter(({ status }) => status === 200).length, 9);
  assert.equal((await core.list("identity/access/request", as("paul"))).data.keys.length, 10);
  assert.equal((await core.list("identity/access/request", as("dora"))).status, 403);
});

test("the default policy allows requests, except without an entity or with a deny", async () => {
  const { core, as } = await aCompany();
  const ask = (token: string | null) => core.post("identity/access/own", { paths: SECRET }, token);
  assert.equal((await ask(as("sid"))).status, 403);
  assert.equal((await ask(null)).status, 403);
  assert.equal((await ask(core.rootToken)).status, 400);
  const bare = await core.post(
    "auth/token/create",
    { policies: ["lead"], no_default_policy: true },
    as("paul"),
  );
  assert.equal((await ask(bare.auth.client_token)).status, 403);
});

test("texts that could mislead those who decide are rejected", async () => {
  const { core, as } = await aCompany();
  const wrong = [
    {},
    { paths: "*" },
    { paths: "secret/+/payroll" },
    { paths: "secret/a*b" },
    { paths: "secret/../x" },
    { paths: "secret/{{identity.entity.id}}" },
    { paths: "secret/\u200bpayroll" },
    { paths: SECRET, capabilities: "sudo" },
    { paths: SECRET, reason: "\u001b[2Jcleared" },
    { paths: SECRET, reason: "a\u202eb" },
    { paths: SECRET, reason: "a".repeat(501) },
    { paths: SECRET, ttl: "31d" },
  ];
  for (const body of wrong)
    assert.equal(
      (await core.post("identity/access/own", body, as("dora"))).status,
      400,
      JSON.stringify(body),
    );
});

test("granting a policy that does not exist is rejected and grants nothing", async () => {
  const { ask, decide, reads } = await aCompany();
  const id = await ask("dora");
  for (const policy of ["finanse", "finance,lead", " "]) {
    assert.match((await decide("wanda", id, { policy })).errors.join(), /expected the name of one policy/);
    assert.equal((await decide("ida", id, { policy, ttl: 0 })).status, 400);
  }
  assert.equal(await reads("dora"), 403);
  await done(decide("wanda", id, { policy: "Finance" }));
  assert.equal(await reads("dora"), 200);
});
