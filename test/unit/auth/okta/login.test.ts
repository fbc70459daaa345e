// People log in with their account at Okta, which may want a second factor.
import assert from "node:assert/strict";
import { test } from "node:test";
import { oktaEngine } from "#auth/okta/okta-engine.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { connectOnlyTo } from "#test/core-harness/connect-only-to.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { FakeOkta, type OktaUser } from "#test/factors/fake-okta.ts";

const ANN: OktaUser = {
  login: "ann@example.com",
  password: "correct-horse",
  groups: ["Everyone", "x", "Dev Team"],
};

async function withOkta(okta: FakeOkta, config: object = {}, others: string[] = []): Promise<TestCore> {
  const core = await aCore({
    engines: [oktaEngine],
    mounts: [{ path: "auth/okta/", type: "okta" }],
    policies: { default: { "auth/token/*": ["read", "update"] } },
    egress: () => connectOnlyTo([okta.address, ...others]),
  });
  const body = { org_name: "acme", base_url: okta.address, api_token: okta.apiToken, ...config };
  const { status, errors } = await core.post("auth/okta/config", body);
  assert.equal(status, 204, errors.join());
  return core;
}

const login = (core: TestCore, more: object = {}, name = "Ann@Example.com") =>
  core.post(`auth/okta/login/${name}`, { password: ANN.password, ...more }, null);

test("somebody gets the policies of their groups at Okta, of groups here, and their own", async () => {
  await using okta = await FakeOkta.start([ANN]);
  const core = await withOkta(okta, { token_policies: "base" });
  await core.post("auth/okta/groups/dev team", { policies: "dev" });
  await core.post("auth/okta/groups/guests", { policies: "guest" });
  await core.post("auth/okta/users/ann@example.com", { policies: "own", groups: "guests" });
  const { auth, errors } = await login(core);
  assert.deepEqual(auth?.policies, ["base", "default", "dev", "guest", "own"], errors.join());
  assert.equal(auth.metadata.username, "ann@example.com");
});

test("a wrong password, a locked account and a missing one are refused", async () => {
  await using okta = await FakeOkta.start([ANN, { ...ANN, login: "bob", status: "LOCKED_OUT" }]);
  const core = await withOkta(okta);
  for (const [body, name] of [
    [{ password: "wrong" }, undefined],
    [{ password: "" }, undefined],
    [{}, "bob"],
    [{}, "nobody"],
  ] as const) {
    assert.equal((await login(core, body, name)).status, 400, name ?? "ann");
  }
});

test("the phone is asked until there is an answer, and renewals leave it silent", async () => {
  await using okta = await FakeOkta.start([{ ...ANN, phone: ["WAITING", "WAITING", "SUCCESS"] }]);
  const core = await withOkta(okta);
  const { status, auth, errors } = await login(core);
  assert.equal(status, 200, errors.join());
  assert.equal(okta.questions, 3);
  assert.equal((await core.post("auth/token/renew-self", {}, auth.client_token)).status, 200);
  assert.equal(okta.questions, 3);
  okta.users[0] = { ...ANN, phone: ["REJECTED"] };
  assert.match((await login(core)).errors[0] ?? "", /authentication denied/);
});

test("a passcode in place of the notification", async () => {
  await using okta = await FakeOkta.start([{ ...ANN, phone: ["REJECTED"], passcode: "123456" }]);
  const core = await withOkta(okta);
  assert.equal((await login(core, { totp: "123456" })).status, 200);
  assert.equal((await login(core, { totp: "000000" })).status, 400);
  okta.users[0] = { ...ANN, passcode: "123456" };
  assert.match((await login(core)).errors[0] ?? "", /'totp' passcode parameter is required/);
  await core.post("auth/okta/config", { bypass_okta_mfa: true });
  assert.equal((await login(core)).status, 200);
});

test("whoever has to tap a number learns which one while the login waits", async () => {
  const phone: OktaUser["phone"] = [...Array.from({ length: 200 }, () => "WAITING" as const), "SUCCESS"];
  await using okta = await FakeOkta.start([{ ...ANN, phone, number: 92 }]);
  const core = await withOkta(okta);
  const waiting = login(core, { nonce: "only-the-client-knows" });
  const asked = () => core.get("auth/okta/verify/only-the-client-knows", null);
  let told = await asked();
  while (told.status === 404 && okta.questions < phone.length) {
    await new Promise((resolve) => setImmediate(resolve));
    told = await asked();
  }
  assert.deepEqual(told.data, { correct_answer: 92 });
  assert.equal((await core.get("auth/okta/verify/a-guess", null)).status, 404);
  assert.equal((await waiting).status, 200);
  okta.questions = 0;
  assert.match((await login(core)).errors[0] ?? "", /nonce must be provided/);
});

test("the token of the organisation is not shown, and goes to no other server", async () => {
  await using okta = await FakeOkta.start([ANN]);
  await using other = await FakeOkta.start([ANN]);
  const core = await withOkta(okta, {}, [other.address]);
  assert.equal(JSON.stringify((await core.get("auth/okta/config")).body).includes(okta.apiToken), false);
  await core.post("auth/okta/config", { base_url: other.address });
  await core.post("auth/okta/groups/everyone", { policies: "all" });
  assert.deepEqual((await login(core)).auth.policies, ["default"]);
});

test("require_mfa_on_renewal sends a push at each renewal", async () => {
  await using okta = await FakeOkta.start([{ ...ANN, phone: ["SUCCESS"] }]);
  const core = await withOkta(okta, { require_mfa_on_renewal: true });
  const { auth } = await login(core);
  const renew = () => core.post("auth/token/renew-self", {}, auth.client_token);
  okta.users[0] = { ...ANN, phone: ["SUCCESS"] };
  assert.equal((await renew()).status, 200);
  okta.users[0] = { ...ANN, phone: ["REJECTED"] };
  assert.match((await renew()).errors.join(), /authentication denied/);
});
