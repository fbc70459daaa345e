import assert from "node:assert/strict";
import { test } from "node:test";
import { validatePath } from "#core/identity/mfa/validate-path.ts";
import { cubbyholeEngine } from "#engines/cubbyhole/cubbyhole-engine.ts";
import { decodeBase32 } from "#lib/base/base32.ts";
import { codeOf, stepAt } from "#sdk/framework/totp/one-time-code.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import type { TestResponse } from "#test/core-harness/test-response.ts";
import { loginEngine } from "../tokens/stage/login-engine.ts";
import { accessorOf, identityCore, login, MOUNTS } from "./stage/identity-core.ts";

const SETTINGS = { algorithm: "SHA1", digits: 6, periodSeconds: 30 } as const;

interface Stage {
  readonly core: TestCore;
  readonly methodId: string;
  /** The code that ada's app shows now, or some periods later. */
  code(later?: number): string;
  validate(requestId: string, code: string): Promise<TestResponse>;
}

/** Logins at `auth/staff/` need a code, and ada has an app that shows them. */
async function aStage(enforcement: (entityId: string) => object = () => ({})): Promise<Stage> {
  const paths: AnyPath<unknown>[] = [];
  const system = { type: "system", kind: "secret", isBuiltIn: true, paths, open: () => undefined } as const;
  const users = { ada: {}, ADA: {}, Ada: {}, ben: {} };
  const core = await identityCore(users, {
    engines: [loginEngine(users), system, cubbyholeEngine],
    mounts: [...MOUNTS, { path: "sys/", type: "system" }, { path: "cubbyhole/", type: "cubbyhole" }],
    namespaces: ["team/", "team/a/"],
  });
  const { identity, tokens } = core.thread;
  paths.push(validatePath(identity, tokens));
  const { auth } = await login(core, "ada");
  const made = await core.post("identity/mfa/method/totp", { issuer: "Coffer", method_name: "app" });
  const methodId = made.data.method_id as string;
  const person = { method_id: methodId, entity_id: auth.entity_id };
  const { data } = await core.post("identity/mfa/method/totp/admin-generate", person);
  const secret = decodeBase32(new URL(data.url as string).searchParams.get("secret") ?? "");
  assert.ok(secret);
  const rule = {
    mfa_method_ids: methodId,
    auth_method_accessors: accessorOf(core),
    ...enforcement(auth.entity_id),
  };
  const { status, errors } = await core.post("identity/mfa/login-enforcement/staff", rule as never);
  assert.equal(status, 204, errors.join());
  return {
    core,
    methodId,
    code: (later = 0) => codeOf(secret, stepAt(core.clock.wallMs(), SETTINGS) + later, SETTINGS),
    validate: (requestId, code) =>
      core.request({
        method: "POST",
        path: "sys/mfa/validate",
        body: { mfa_request_id: requestId, mfa_payload: { [methodId]: [code] } },
        token: null,
      }),
  };
}

function withHeader(core: TestCore, code: string): Promise<TestResponse> {
  const headers = { "x-vault-mfa": `app:${code}` };
  return core.request({ method: "POST", path: "auth/staff/login/ada", token: null, headers });
}

async function requestIdOf(core: TestCore): Promise<string> {
  const { auth } = await login(core, "ada");
  return auth.mfa_requirement.mfa_request_id;
}

test("a login gets its token with the code, and not before", async () => {
  const { core, methodId, code, validate } = await aStage();
  const { auth } = await login(core, "ada");
  assert.equal(auth.client_token, "");
  const methods = [{ type: "totp", id: methodId, uses_passcode: true, name: "app" }];
  assert.deepEqual(auth.mfa_requirement.mfa_constraints, { staff: { any: methods } });
  const finished = await validate(auth.mfa_requirement.mfa_request_id, code());
  assert.equal(finished.status, 200, finished.errors.join());
  const { data } = await core.post("auth/token/lookup", { token: finished.auth.client_token });
  assert.deepEqual([data.path, data.entity_id], ["auth/staff/login/ada", finished.auth.entity_id]);
  assert.match(
    (await validate(auth.mfa_requirement.mfa_request_id, code(1))).errors.join(),
    /invalid request ID/,
  );
});

test("a login may bring its code along", async () => {
  const { core, code } = await aStage();
  assert.match((await withHeader(core, code())).auth.client_token, /^hvs\./);
});

test("a used code is as wrong as any other, also with blanks and after a restart (CVE-2025-6014)", async () => {
  const { core, code } = await aStage();
  const used = code();
  assert.equal((await withHeader(core, used)).status, 200);
  const restarted = await core.restarted();
  const responses = [];
  for (const again of [used, ` ${used}`, `${used.slice(0, 3)} ${used.slice(3)}`, "000000"])
    responses.push(await withHeader(restarted, again));
  for (const { status } of responses) assert.equal(status, 403);
  assert.equal(new Set(responses.map(({ errors }) => errors.join())).size, 1);
});

test("wrong codes have to wait, whichever node and login they come by (CVE-2025-6015)", async () => {
  const { core, code, validate } = await aStage();
  for (let tries = 0; tries < 5; tries++) await validate(await requestIdOf(core), "000000");
  const restarted = await core.restarted();
  const blocked = await withHeader(restarted, code());
  assert.equal(blocked.status, 403);
  assert.match(blocked.errors.join(), /try again in 30 seconds/);
  restarted.clock.advanceMs(30_001);
  assert.equal((await withHeader(restarted, code())).status, 200);
});

test("a method says how many wrong codes there may be", async () => {
  const { core, code, methodId, validate } = await aStage();
  const path = `identity/mfa/method/totp/${methodId}`;
  assert.equal((await core.post(path, { issuer: "Coffer", max_validation_attempts: 2 })).status, 204);
  await validate(await requestIdOf(core), "000000");
  assert.equal((await withHeader(core, code())).status, 200);
  for (let tries = 0; tries < 2; tries++) await validate(await requestIdOf(core), "000000");
  assert.match((await withHeader(core, code(1))).errors.join(), /try again in/);
});

test("every spelling of a name needs a code, also after a restart (CVE-2022-30689, CVE-2025-6013, CVE-2025-55001)", async () => {
  const { core } = await aStage((id) => ({ auth_method_accessors: [], identity_entity_ids: id }));
  const requireCodes = async (node: TestCore): Promise<void> => {
    for (const name of ["ada", "ADA", "Ada"]) assert.ok((await login(node, name)).auth.mfa_requirement, name);
  };
  await requireCodes(core);
  await requireCodes(await core.restarted());
});

test("a login waits five minutes for its code", async () => {
  const { core, code, validate } = await aStage();
  const id = await requestIdOf(core);
  core.clock.advanceMs(5 * 60_000);
  assert.match((await validate(id, code())).errors.join(), /invalid request ID/);
  const [key = ""] = await core.store.keys({ prefix: "factor/root/waiting/", limit: 1 });
  core.startLeaderTasks();
  await core.until(() => core.store.get(key) === undefined, "the login is forgotten");
  await core.stopLeaderTasks();
});

test("an enforcement may name the type of an auth method", async () => {
  const { core } = await aStage(() => ({ auth_method_accessors: [], auth_method_types: "open" }));
  assert.ok((await login(core, "ben", "guests")).auth.mfa_requirement);
});

test("members of a group need a code wherever they log in, others do not", async () => {
  const { core, methodId } = await aStage();
  const { data: entity } = await core.post("identity/lookup/entity", {
    alias_name: "ada",
    alias_mount_accessor: accessorOf(core),
  });
  const inner = await core.post("identity/group", { name: "ops", member_entity_ids: [entity.id as string] });
  const outer = await core.post("identity/group", {
    name: "all",
    member_group_ids: [inner.data.id as string],
  });
  const rule = { mfa_method_ids: methodId, identity_group_ids: outer.data.id as string };
  await core.post("identity/mfa/login-enforcement/staff", rule);
  assert.ok((await login(core, "ben")).auth.mfa_requirement, "adding a group frees nobody");
  await core.post("identity/mfa/login-enforcement/staff", { ...rule, auth_method_accessors: [] });
  assert.ok((await login(core, "ada")).auth.mfa_requirement);
  assert.match((await login(core, "ben")).auth.client_token, /^hvs\./);
});

test("a namespace's enforcement applies to its descendants, with the authenticator of the user's namespace", async () => {
  const { core, methodId } = await aStage(() => ({ auth_method_types: "open" }));
  const inTeam = (path: string, body: object, token?: null) =>
    core.request({ method: "POST", path, body: { ...body }, namespace: "team/a", token });
  const { data: entity } = await inTeam("identity/entity", { name: "ada" });
  const mount_accessor = core.thread.mounts.at("teama", "auth/staff/")?.accessor;
  await inTeam("identity/entity-alias", { name: "ada", canonical_id: entity.id, mount_accessor });
  const person = { method_id: methodId, entity_id: entity.id };
  const { data } = await inTeam("identity/mfa/method/totp/admin-generate", person);
  const secret = decodeBase32(new URL(data.url as string).searchParams.get("secret") ?? "");
  assert.ok(secret);
  const { auth } = await inTeam("auth/staff/login/ada", {}, null);
  assert.deepEqual([auth.client_token, Object.keys(auth.mfa_requirement.mfa_constraints)], ["", ["staff"]]);
  const { mfa_request_id } = auth.mfa_requirement;
  const code = codeOf(secret, stepAt(core.clock.wallMs(), SETTINGS), SETTINGS);
  const finish = (given: string) =>
    inTeam("sys/mfa/validate", { mfa_request_id, mfa_payload: { [methodId]: [given] } }, null);
  assert.equal((await finish("000000")).status, 403);
  assert.match((await finish(code)).auth.client_token, /^hvs\./);
});

const MISSPELT = {
  auth_method_accessors: "auth_open_1",
  auth_method_types: "userpas",
  identity_group_ids: "nobody",
  identity_entity_ids: "nobody",
};
for (const [field, value] of Object.entries(MISSPELT)) {
  test(`a rule whose ${field} name nothing is rejected, since nobody would be asked for a code`, async () => {
    const { core, methodId } = await aStage();
    const path = "identity/mfa/login-enforcement/staff";
    const before = (await core.get(path)).data;
    const { status, errors } = await core.post(path, { mfa_method_ids: methodId, [field]: value });
    assert.equal(status, 400);
    assert.match(errors.join(), new RegExp(`provided is invalid: "${value}"`));
    assert.deepEqual((await core.get(path)).data, before);
  });
}

test("a method that an enforcement names stays, and each may be read and listed", async () => {
  const { core, methodId } = await aStage();
  assert.match(
    (await core.delete(`identity/mfa/method/totp/${methodId}`)).errors.join(),
    /"staff" uses this method/,
  );
  assert.deepEqual((await core.list("identity/mfa/method")).data.keys, [methodId]);
  assert.equal((await core.get(`identity/mfa/method/${methodId}`)).data.issuer, "Coffer");
  assert.deepEqual((await core.list("identity/mfa/login-enforcement")).data.keys, ["staff"]);
  const below = { path: "identity/mfa/login-enforcement/team", namespace: "team/a" };
  const rule = { mfa_method_ids: methodId, auth_method_types: "open" };
  assert.equal((await core.request({ ...below, method: "POST", body: rule })).status, 204);
  await core.delete("identity/mfa/login-enforcement/staff");
  assert.match((await login(core, "ada")).auth.client_token, /^hvs\./);
  const used = await core.delete(`identity/mfa/method/totp/${methodId}`);
  assert.match(used.errors.join(), /"team" uses this method/, "nobody could log in there any more");
  await core.request({ ...below, method: "DELETE" });
  assert.equal((await core.delete(`identity/mfa/method/totp/${methodId}`)).status, 204);
});

test("a wrong code is rejected, also where the response is to be wrapped", async () => {
  const { core, methodId } = await aStage();
  const headers = { "x-vault-mfa": "app:000000" };
  const request = { method: "POST", path: "auth/staff/login/ada", token: null, headers } as const;
  const { status, body } = await core.request({ ...request, wrapTtlSeconds: 60 });
  assert.deepEqual([status, body.wrap_info], [403, undefined]);
  const late = await core.request({
    method: "POST",
    path: "sys/mfa/validate",
    body: { mfa_request_id: await requestIdOf(core), mfa_payload: { [methodId]: ["000000"] } },
    token: null,
    wrapTtlSeconds: 60,
  });
  assert.deepEqual([late.status, late.body.wrap_info], [403, undefined]);
});
