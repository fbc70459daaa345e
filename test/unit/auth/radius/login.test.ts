// People log in with passwords that a RADIUS server checks.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { radiusEngine } from "#auth/radius/radius-engine.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { connectOnlyTo } from "#test/core-harness/connect-only-to.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { FreeRadius, freeRadiusMissing, RADIUS_SECRET } from "#test/radius/free-radius.ts";
import { radiusResponse } from "#test/radius/radius-response.ts";

const skip = freeRadiusMissing();
const LONG = "a password of more than one block, with ümlauts";
const server = skip ? undefined : await FreeRadius.start({ Ann: "correct horse", bob: LONG });
after(() => server?.[Symbol.asyncDispose]());

async function configured(config: object = {}): Promise<TestCore> {
  const port = server?.port ?? 0;
  const core = await aCore({
    engines: [radiusEngine],
    mounts: [{ path: "auth/radius/", type: "radius" }],
    policies: { default: { "auth/token/*": ["read", "update"] } },
    egress: () => connectOnlyTo([`udp://127.0.0.1:${port}`]),
  });
  const { status, errors } = await core.post("auth/radius/config", {
    host: "127.0.0.1",
    port,
    secret: RADIUS_SECRET,
    ...config,
  });
  assert.equal(status, 204, errors.join());
  return core;
}

const login = (core: TestCore, username: string, password: string, from = "127.0.0.1") =>
  core.request({
    method: "POST",
    path: `auth/radius/login/${username}`,
    body: { password },
    token: null,
    from,
  });

test("a person gets their own policies, and others those of the unregistered", { skip }, async () => {
  const core = await configured({ token_policies: "base", unregistered_user_policies: "guest" });
  await core.post("auth/radius/users/ANN", { policies: "dev" });
  const ann = await login(core, "Ann", "correct horse");
  assert.deepEqual(ann.auth?.policies, ["base", "default", "dev"], ann.errors.join());
  assert.deepEqual(ann.auth.metadata, { username: "Ann", policies: "dev" });
  const bob = await login(core, "bob", LONG);
  assert.deepEqual(bob.auth?.policies, ["base", "default", "guest"], bob.errors.join());
});

test("who has no entry logs in too, for the rights of their groups", { skip }, async () => {
  const core = await configured();
  const { auth, errors } = await login(core, "Ann", "correct horse");
  assert.deepEqual(auth?.policies, ["default"], errors.join());
  assert.equal((await core.post("auth/token/renew-self", {}, auth.client_token)).status, 200);
});

const loginWithBody = (core: TestCore, username: string) =>
  core.request({
    method: "POST",
    path: "auth/radius/login",
    body: { username, password: "correct horse" },
    token: null,
  });

test("the username can be in the body", { skip }, async () => {
  const core = await configured();
  await core.post("auth/radius/users/ann", { policies: "dev" });
  const { auth, errors } = await loginWithBody(core, "Ann");
  assert.deepEqual(auth?.policies, ["default", "dev"], errors.join());
});

test("a username in the body cannot have a spelling that the path rejects", { skip }, async () => {
  const core = await configured();
  for (const username of ["Ann ", " Ann", "A\u200bnn", "Ann\0"])
    assert.match((await loginWithBody(core, username)).errors.join(), /^username must be printable/);
});

test("wrong passwords and foreign addresses are refused", { skip }, async () => {
  const core = await configured({ token_bound_cidrs: "10.0.0.0/8" });
  const from = "10.1.2.3";
  const wrong = await login(core, "Ann", "correct hors", from);
  assert.deepEqual([wrong.status, wrong.errors], [400, ["access denied by the authentication server"]]);
  assert.equal((await login(core, "Ann", "correct horse")).status, 403);
  assert.match((await login(core, "Ann", "x".repeat(129), from)).errors[0] ?? "", /at most 128 bytes/);
});

test("a server that knows another secret does not answer, which is said in time", { skip }, async () => {
  const core = await configured({ secret: "another", read_timeout: "1s" });
  const { status, errors } = await login(core, "Ann", "correct horse");
  assert.equal(status, 502);
  assert.match(errors[0] ?? "", /did not respond within 1 s/);
});

test("a read_timeout of 0 is the usual one, and one of many days is no short one", { skip }, async () => {
  for (const read_timeout of [0, "60d"]) {
    const core = await configured({ read_timeout, unregistered_user_policies: "guest" });
    const { status, errors } = await login(core, "Ann", "correct horse");
    assert.equal(status, 200, errors.join());
  }
});

test("a token is renewed while the password is right and the policies are the same", { skip }, async () => {
  const core = await configured();
  await core.post("auth/radius/users/ann", { policies: "dev" });
  const { client_token: token } = (await login(core, "Ann", "correct horse")).auth;
  const renew = async () => (await core.post("auth/token/renew-self", {}, token)).status;
  assert.equal(await renew(), 200);
  await core.post("auth/radius/users/ann", { policies: "dev,ops" });
  assert.equal(await renew(), 400);
});

test("the secret is given anew with another server, and never shown", { skip }, async () => {
  const core = await configured();
  const moved = await core.post("auth/radius/config", { host: "elsewhere" });
  assert.deepEqual(moved.errors, ["config parameter `secret` cannot be empty"]);
  assert.equal("secret" in (await core.get("auth/radius/config")).data, false);
});

test("a response without a Message-Authenticator logs in only if the mount allows it", async () => {
  const core = await aCore({
    engines: [radiusEngine],
    mounts: [{ path: "auth/radius/", type: "radius" }],
    egress: () => ({
      ...connectOnlyTo([]),
      async exchangeDatagrams({ message, isResponse }) {
        const response = Uint8Array.from(radiusResponse(message, { secret: "shared", isProven: false }));
        if (isResponse(response)) return response;
        throw new EgressError("timed out", "no response");
      },
    }),
  });
  await core.post("auth/radius/config", { host: "127.0.0.1", secret: "shared" });
  assert.match((await login(core, "ann", "a")).errors.join(), /has no Message-Authenticator/);
  await core.post("auth/radius/config", { require_message_authenticator: false });
  assert.equal((await login(core, "ann", "a")).status, 200);
});
