// Logins that users confirm on their phones: Duo, Okta and PingID check what they are sent.
import assert from "node:assert/strict";
import { test } from "node:test";
import { MfaServices } from "#core/identity/mfa/services/factor-services.ts";
import { validatePath } from "#core/identity/mfa/validate-path.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { connectOnlyTo } from "#test/core-harness/connect-only-to.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import type { TestResponse } from "#test/core-harness/test-response.ts";
import { FakeDuo } from "#test/factors/fake-duo.ts";
import { FakeOkta } from "#test/factors/fake-okta.ts";
import { FakePingid } from "#test/factors/fake-pingid.ts";
import { loginEngine } from "../tokens/stage/login-engine.ts";
import { accessorOf, identityCore, login, MOUNTS } from "./stage/identity-core.ts";

interface Stage {
  readonly core: TestCore;
  readonly methodId: string;
  /** Ada's login, with what she sends along for the factor. */
  logIn(code?: string): Promise<TestResponse>;
}

/** Logins at `auth/staff/` need the factor. @param service its address */
async function guardedBy(type: string, service: string, settings: object): Promise<Stage> {
  const paths: AnyPath<unknown>[] = [];
  const system = { type: "system", kind: "secret", isBuiltIn: true, paths, open: () => undefined } as const;
  const users = { ada: {} };
  const core = await identityCore(users, {
    engines: [loginEngine(users), system],
    mounts: [...MOUNTS, { path: "sys/", type: "system" }],
    egress: () => connectOnlyTo([service]),
  });
  paths.push(validatePath(core.thread.identity, core.thread.tokens));
  const { auth } = await login(core, "ada");
  await core.post(`identity/entity/id/${auth.entity_id}`, { name: "ada" });
  const format = "{{identity.entity.name}}@example.com";
  const body = { username_format: format, method_name: "phone", ...settings };
  const made = await core.post(`identity/mfa/method/${type}`, body);
  assert.equal(made.status, 200, made.errors.join());
  const methodId = made.data.method_id;
  const rule = { mfa_method_ids: methodId, auth_method_accessors: accessorOf(core) };
  assert.equal((await core.post("identity/mfa/login-enforcement/staff", rule)).status, 204);
  return {
    core,
    methodId,
    async logIn(code = "") {
      const { mfa_requirement: asked } = (await login(core, "ada")).auth;
      const sent = { mfa_request_id: asked.mfa_request_id, mfa_payload: { [methodId]: [code] } };
      return core.request({ method: "POST", path: "sys/mfa/validate", body: sent, token: null });
    },
  };
}

async function withDuo(duo: FakeDuo, more: object = {}): Promise<Stage> {
  duo.isTimeless = true;
  const { integrationKey, secretKey, address } = duo;
  const keys = { integration_key: integrationKey, secret_key: secretKey, api_hostname: address };
  return guardedBy("duo", address, { ...keys, push_info: "from=Coffer&domain=example.com", ...more });
}

test("Duo: a user confirms the login on the phone", async () => {
  await using duo = await FakeDuo.start();
  const { logIn } = await withDuo(duo);
  const { status, auth, errors } = await logIn();
  assert.equal(status, 200, errors.join());
  assert.ok(auth.client_token);
  const asked = duo.calls.find(({ path }) => path === "/auth/v2/auth")?.parameters;
  assert.deepEqual(asked, {
    username: "ada@example.com",
    ipaddr: "127.0.0.1",
    factor: "push",
    device: "auto",
    pushinfo: "from=Coffer&domain=example.com",
    async: "1",
  });
});

test("Duo: a passcode in place of the notification", async () => {
  await using duo = await FakeDuo.start();
  const { core, methodId, logIn } = await withDuo(duo, { use_passcode: true });
  const { mfa_requirement: asked } = (await login(core, "ada")).auth;
  const [method] = asked.mfa_constraints.staff.any;
  assert.deepEqual(method, { type: "duo", id: methodId, uses_passcode: true, name: "phone" });
  assert.equal((await logIn("000000")).status, 403);
  assert.equal((await logIn(duo.passcode)).status, 200);
});

test("Duo: a user who declines or is not enrolled is denied; a user whom Duo exempts logs in", async () => {
  await using duo = await FakeDuo.start();
  const { logIn } = await withDuo(duo);
  duo.phone = ["deny"];
  assert.match((await logIn()).errors[0] ?? "", /Login request denied/);
  duo.preauth = "enroll";
  assert.match((await logIn()).errors[0] ?? "", /https:\/\/duo\.example\/enroll/);
  duo.preauth = "allow";
  assert.equal((await logIn()).status, 200);
});

test("Duo: a wrong secret key is the server's fault, and nobody gets in", async () => {
  await using duo = await FakeDuo.start();
  const { logIn } = await withDuo(duo, { secret_key: "another" });
  const { status, errors } = await logIn();
  assert.deepEqual([status, /Invalid signature/.test(errors[0] ?? "")], [502, true]);
});

function withOkta(okta: FakeOkta, more: object = {}): Promise<Stage> {
  return guardedBy("okta", okta.address, {
    org_name: "org",
    api_token: okta.apiToken,
    base_url: okta.address,
    ...more,
  });
}
const ADA = { login: "ada@example.com", email: "ada@home.example", password: "" };

test("Okta: the server polls until the user responds, with one prompt per login", async () => {
  await using okta = await FakeOkta.start([{ ...ADA, phone: ["WAITING", "WAITING", "SUCCESS"] }]);
  const { core } = await withOkta(okta);
  const headers = { "x-vault-mfa": "phone" };
  const asked = core.request({ method: "POST", path: "auth/staff/login/ada", token: null, headers });
  const { status, auth, errors } = await asked;
  assert.equal(status, 200, errors.join());
  assert.ok(auth.client_token);
  assert.equal(okta.questions, 3);
});

test("Okta: a rejection, no app, and nobody by that name", async () => {
  await using okta = await FakeOkta.start([{ ...ADA, phone: ["REJECTED"] }]);
  const { core, methodId, logIn } = await withOkta(okta);
  assert.match((await logIn()).errors[0] ?? "", /not confirmed \(REJECTED\)/);
  okta.users[0] = ADA;
  assert.match((await logIn()).errors[0] ?? "", /has no push factor/);
  okta.users.length = 0;
  assert.match((await logIn()).errors[0] ?? "", /has no user with this name/);
  okta.users.push({ ...ADA, phone: ["SUCCESS"] });
  const byMail = { primary_email: true, username_format: "{{identity.entity.name}}@home.example" };
  await core.post(`identity/mfa/method/okta/${methodId}`, byMail);
  okta.questions = 0;
  assert.equal((await logIn()).status, 200);
});

test("Okta: a read returns primary_email", async () => {
  await using okta = await FakeOkta.start([]);
  const { core, methodId } = await withOkta(okta, { primary_email: true });
  const { data } = await core.request({ method: "GET", path: `identity/mfa/method/okta/${methodId}` });
  assert.equal(data.primary_email, true);
});

test("PingID: only a response that is signed with the customer's key counts", async () => {
  await using pingid = await FakePingid.start();
  const file = Buffer.from(pingid.settingsFile).toString("base64");
  const { logIn } = await guardedBy("pingid", pingid.address, { settings_file_base64: file });
  assert.equal((await logIn()).status, 200);
  assert.deepEqual(pingid.names, ["ada@example.com"]);
  pingid.outcome = 10560;
  assert.match((await logIn()).errors[0] ?? "", /Authentication Denied/);
  pingid.outcome = 200;
  pingid.isForged = true;
  assert.equal((await logIn()).status, 502);
});

test("the server asks no longer than the client waits", async () => {
  await using okta = await FakeOkta.start([{ ...ADA, phone: ["WAITING"] }]);
  let remainingMs = 5000.5;
  const services = new MfaServices({
    egress: connectOnlyTo([okta.address]),
    wallMs: () => 0,
    pause: async (ms) => {
      remainingMs -= ms;
    },
  });
  const place = { orgName: "org", baseUrl: okta.address, apiToken: okta.apiToken, byPrimaryEmail: false };
  const method = { type: "okta", id: "m", name: "", usernameFormat: "", ...place } as const;
  const asked = { username: ADA.login, address: "127.0.0.1", code: "" };
  const response = await services.verify({ remainingMs: () => remainingMs }, method, asked);
  assert.equal(response, "the login was not confirmed in time");
  assert.ok(okta.questions > 1);
});

test("settings are shown without secrets, and a secret goes to no other server", async () => {
  await using duo = await FakeDuo.start();
  const { core, methodId } = await withDuo(duo);
  const path = `identity/mfa/method/duo/${methodId}`;
  assert.equal(JSON.stringify((await core.get(path)).body).includes(duo.secretKey), false);
  assert.equal((await core.post(path, { push_info: "" })).status, 204);
  assert.deepEqual((await core.post(path, { api_hostname: "api-1.duosecurity.com" })).errors, [
    "secret_key is empty",
  ]);
  assert.equal((await core.delete(path)).status, 400);
  assert.deepEqual((await core.list("identity/mfa/method")).data.keys, [methodId]);
});

test("Duo: a read lists both write-only keys as set", async () => {
  const core = await identityCore({});
  const settings = { secret_key: "s", integration_key: "i", api_hostname: "duo.example" };
  const { method_id } = (await core.post("identity/mfa/method/duo", settings)).data;
  const { body } = await core.get(`identity/mfa/method/duo/${method_id}`);
  assert.deepEqual(body.secrets_set, ["secret_key", "integration_key"]);
});

for (const [type, settings, reason] of [
  ["duo", { secret_key: "s", integration_key: "i", api_hostname: "http://duo.example" }, /api_hostname/],
  [
    "duo",
    { secret_key: "s", integration_key: "i", api_hostname: "a", username_format: "{{x}}" },
    /\{\{x\}\}/,
  ],
  ["okta", { org_name: "org" }, /api_token must be set/],
  ["pingid", { settings_file_base64: Buffer.from("a=b").toString("base64") }, /unknown key "a"/],
  ["pingid", { settings_file_base64: Buffer.from("token=x").toString("base64") }, /use_base64_key/],
] as const) {
  test(`${type} is not set up with ${JSON.stringify(settings).slice(0, 60)}`, async () => {
    const core = await identityCore({});
    const { status, errors } = await core.post(`identity/mfa/method/${type}`, settings);
    assert.equal(status, 400);
    assert.match(errors[0] ?? "", reason);
  });
}
