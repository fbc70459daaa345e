import assert from "node:assert/strict";
import { test } from "node:test";
import { aCompany, done, SECRET } from "../identity/stage/delegating-company.ts";
import { loginEngine, type Users } from "./stage/login-engine.ts";

const UNKNOWN = { unknownGroupsError: "groups are unknown" };

/** `no-payroll` denies a secret that `finance` grants. */
async function aGroupWith(policies: string) {
  const users: Users = {};
  const { core, setPolicy } = await aCompany({
    engines: [loginEngine(users)],
    mounts: [{ path: "auth/open/", type: "open" }],
  });
  await setPolicy("unreadable", "broken {");
  const group = await done(core.post("identity/group/name/g", { type: "external", policies }));
  const mount_accessor = core.thread.mounts.at("root", "auth/open/")?.accessor;
  await done(core.post("identity/group-alias", { name: "g", canonical_id: group.data.id, mount_accessor }));
  const logIn = (user: Users[string]) => {
    users.ann = user;
    return core.post("auth/open/login/ann", {}, null);
  };
  return { core, logIn, setPolicy };
}

for (const [ofGroup, policies, status, warns] of [
  ["finance,missing", [], 200, false],
  ["finance,no-payroll", [], 200, true],
  ["no-payroll", ["finance"], 400, false],
  ["no-payroll", ["finance", "no-payroll"], 200, false],
  ["unreadable", [], 400, false],
] as const)
  test(`a login with [${policies}] that may be in a group with [${ofGroup}] gives ${status}`, async () => {
    const response = await (await aGroupWith(ofGroup)).logIn({ ...UNKNOWN, policies });
    assert.deepEqual(
      [response.status, /reported no groups/.test(String(response.warnings))],
      [status, warns],
    );
  });

test("the entity's policies count as the login's", async () => {
  const { core, logIn } = await aGroupWith("no-payroll");
  const { auth } = await done(logIn(UNKNOWN));
  await done(core.post(`identity/entity/id/${auth.entity_id}`, { policies: "finance" }));
  assert.deepEqual((await logIn(UNKNOWN)).errors, ["groups are unknown"]);
});

test("a login with unknown groups does not lift a deny rule from an earlier token", async () => {
  const { core, logIn } = await aGroupWith("no-payroll");
  const { auth } = await done(logIn({ policies: ["finance"], groups: ["g"] }));
  assert.equal((await logIn(UNKNOWN)).status, 400);
  assert.equal((await core.get(SECRET, auth.client_token)).status, 403);
});

for (const [denied, status] of [
  ["secret/ops/*", 200],
  ["sys/audit", 200],
  ["absent/*", 200],
  ["team/*", 400],
] as const)
  test(`with the stored mounts and namespaces, avoiding a deny rule on ${denied} gives ${status}`, async () => {
    const { logIn, setPolicy } = await aGroupWith("rule");
    await setPolicy("rule", `path "${denied}" { capabilities = ["deny"] }`);
    assert.equal((await logIn({ ...UNKNOWN, policies: ["finance"] })).status, status);
  });
