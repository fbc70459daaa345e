// What the API reports about access that is narrower than it looks, and what an outdated token may assign.
import assert from "node:assert/strict";
import { test } from "node:test";
import { resultantAclPath } from "#core/policies/paths/resultant-acl-path.ts";
import { configEngine } from "#engines/config/config-engine.ts";
import { aCompany, done, SECRET } from "./stage/delegating-company.ts";

test("a grant is stopped while its giver lacks the access", async () => {
  const { core, dora, user, ask, decide } = await aCompany();
  const id = await ask();
  const { data } = await done(decide(await user("mona", "gives,finance"), id));
  const states = async () => [
    (await core.list("identity/access/request")).data.key_info[id].state,
    (await core.get(`identity/access/own/${id}`, dora)).data.state,
  ];
  assert.deepEqual([data.state, ...(await states())], ["granted", "granted", "granted"]);
  for (const [token_policies, state, status] of [
    ["gives", "stopped", 403],
    ["gives,finance,barred", "stopped", 403],
    ["gives,finance,no-payroll", "stopped", 403],
    ["gives,finance", "granted", 200],
  ] as const) {
    await done(core.post("auth/staff/users/mona", { token_policies }));
    assert.deepEqual([...(await states()), (await core.get(SECRET, dora)).status], [state, state, status]);
  }
});

test("granting a policy warns if its template names paths that the approver cannot access", async () => {
  const { core, user, ask, setPolicy } = await aCompany();
  await setPolicy("writer", 'path "secret/home/{{identity.entity.id}}/*" { capabilities = ["read"] }');
  const mona = await user("mona", "gives,finance,writer");
  const path = `identity/access/request/${await ask()}`;
  const warningsOf = async (policy: string) =>
    (await done(core.post(path, { decision: "grant", policy }, mona))).warnings.join();
  assert.match(await warningsOf("writer"), /templated policy/);
  assert.equal(await warningsOf("finance"), "");
});

test("resultant-acl shows a limited token its own rules, and the deny rules of its entity", async () => {
  const paths = [resultantAclPath()];
  const system = { type: "system", kind: "secret", isBuiltIn: true, paths, open: () => undefined } as const;
  const company = await aCompany({ engines: [system], mounts: [{ path: "sys/", type: "system" }] });
  await company.setPolicy("default", 'path "sys/internal/ui/resultant-acl" { capabilities = ["read"] }');
  const mona = await company.user("mona", "gives,finance");
  const entity = `identity/entity/id/${await company.entityOf(mona)}`;
  await done(company.core.post(entity, { policies: "uses,no-payroll" }));
  const token = await company.child({ policies: ["finance"], limit_identity_policies: true }, mona);
  const { data } = await done(company.core.get("sys/internal/ui/resultant-acl", token));
  assert.deepEqual({ ...data.glob_paths }, { "secret/finance/": { capabilities: ["read"] } });
  assert.deepEqual(data.exact_paths[SECRET], { capabilities: ["deny"] });
});

test("an old token cannot give a removed policy to the clients of a config application", async () => {
  const company = await aCompany({ engines: [configEngine], mounts: [{ path: "config/", type: "config" }] });
  await company.setPolicy("writer", 'path "config/*" { capabilities = ["create", "update"] }');
  const mona = await company.user("mona", "writer,finance");
  const assign = async () =>
    (await company.core.post("config/apps/shop", { anonymous_policies: "finance" }, mona)).status;
  assert.equal(await assign(), 204);
  await done(company.core.post("auth/staff/users/mona", { token_policies: "writer" }));
  assert.equal(await assign(), 403);
});
