import assert from "node:assert/strict";
import { test } from "node:test";
import { approleCore, login, newSecretId, ROLE } from "./approle-core.ts";

const INVALID = [400, ["invalid role or secret ID"]];

test("a role id and a secret id give a token with the role's policies and what the secret id says", async () => {
  const core = await approleCore({ token_ttl: "10m" });
  const { secret_id } = await newSecretId(core, { metadata: '{"host":"a1"}' });
  const { auth } = await login(core, ` ${secret_id}\n`);
  assert.deepEqual(auth.policies, ["default", "web"]);
  assert.deepEqual([auth.metadata, auth.lease_duration], [{ host: "a1", role_name: "web" }, 600]);
});

test("a wrong role id, a wrong secret id and one of another role get the same answer", async () => {
  const core = await approleCore();
  await core.post("auth/approle/role/other", { role_id: "other-id" });
  const { secret_id } = await newSecretId(core);
  const responses = [
    await login(core, secret_id, { role_id: "nobody" }),
    await login(core, secret_id, { role_id: "other-id" }),
    await login(core, "wrong"),
  ];
  for (const { status, errors } of responses) assert.deepEqual([status, errors], INVALID);
});

test("of fifty logins at once with one use left, one gets a token", async () => {
  const core = await approleCore({ secret_id_num_uses: 2 });
  const { secret_id, secret_id_accessor } = await newSecretId(core);
  assert.equal((await login(core, secret_id)).status, 200);
  const threads = [core, core.anotherThread()];
  const responses = await Promise.all(
    Array.from({ length: 50 }, (_, at) => login(threads[at % 2] as typeof core, secret_id)),
  );
  assert.equal(responses.filter(({ auth }) => auth).length, 1);
  const gone = await core.post(`${ROLE}/secret-id-accessor/lookup`, { secret_id_accessor });
  assert.equal(gone.status, 404);
});

test("tokens keep to the addresses of their role, also those that it got after the secret id", async () => {
  const core = await approleCore({ token_bound_cidrs: "10.0.0.0/8" });
  const { secret_id } = await newSecretId(core, { token_bound_cidrs: "10.0.0.0/16,10.9.0.0/16" });
  const statusFrom = async (from: string) => (await login(core, secret_id, { from })).status;
  assert.deepEqual([await statusFrom("10.9.0.1"), await statusFrom("10.0.7.1")], [200, 200]);
  await core.post(ROLE, { token_bound_cidrs: "10.0.7.0/24" });
  assert.deepEqual([await statusFrom("10.9.0.1"), await statusFrom("10.0.8.1")], [403, 403]);
  assert.equal(await statusFrom("10.0.7.1"), 200);
  await core.post(ROLE, { token_bound_cidrs: "192.0.2.1" });
  assert.deepEqual([await statusFrom("10.0.7.1"), await statusFrom("192.0.2.1")], [400, 400]);
});

test("a bound without a value, as of a variable that is not set, is refused; an empty list takes the bound away", async () => {
  const core = await approleCore({ token_bound_cidrs: "192.0.2.1" });
  const { secret_id } = await newSecretId(core);
  for (const blank of [[""], [" ", ""]]) {
    const { status, errors } = await core.post(ROLE, { token_bound_cidrs: blank });
    assert.equal(status, 400);
    assert.match(errors.join(), /"token_bound_cidrs": expected non-blank strings/);
  }
  assert.equal((await login(core, secret_id)).status, 403);
  assert.equal((await core.post(ROLE, { token_bound_cidrs: [] })).status, 204);
  assert.equal((await login(core, secret_id)).status, 200);
});

test("a secret id ends with its time, whether or not it was tidied (GHSA-7m59)", async () => {
  const core = await approleCore({ secret_id_ttl: 2 });
  const { secret_id, secret_id_ttl } = await newSecretId(core);
  assert.equal(secret_id_ttl, 2);
  core.clock.advanceSeconds(3);
  const { status, errors } = await login(core, secret_id);
  assert.deepEqual([status, errors], INVALID);
});

test("a secret id lives for as long as it was asked to, unless its mount has a shorter maximum", async () => {
  const days = (count: number) => count * 86_400;
  const core = await approleCore({ secret_id_ttl: "2160h" });
  const { secret_id, secret_id_ttl } = await newSecretId(core);
  assert.equal(secret_id_ttl, days(90));
  core.clock.advanceSeconds(days(89));
  assert.equal((await login(core, secret_id)).status, 200);
  core.clock.advanceSeconds(days(1));
  assert.equal((await login(core, secret_id)).status, 400);
  const bound = await approleCore({ secret_id_ttl: "2160h" }, { maxTtlSeconds: days(10) });
  const { data, warnings } = await bound.post(`${ROLE}/secret-id`);
  assert.equal(data.secret_id_ttl, days(10));
  assert.match(warnings.join(), /max_lease_ttl of the mount/);
});

test("addresses bind the role, the secret id and its tokens", async () => {
  const core = await approleCore({
    secret_id_bound_cidrs: ["10.0.0.0/8"],
    token_bound_cidrs: ["10.0.0.0/8"],
  });
  const outside = await core.post(`${ROLE}/secret-id`, { cidr_list: "192.168.0.0/16" });
  assert.equal(outside.status, 400);
  const { secret_id } = await newSecretId(core, { cidr_list: "10.1.0.0/16", token_bound_cidrs: "10.1.2.3" });
  assert.equal((await login(core, secret_id, { from: "10.2.0.1" })).status, 400);
  const { auth } = await login(core, secret_id, { from: "10.1.2.3" });
  const look = { method: "GET", path: "auth/token/lookup-self", token: auth.client_token } as const;
  assert.equal((await core.request({ ...look, from: "10.1.0.9" })).status, 403);
});

test("a role without secret ids logs in by its address alone", async () => {
  const core = await approleCore({ bind_secret_id: false, token_bound_cidrs: "127.0.0.1" });
  assert.equal((await login(core, "")).status, 200);
  assert.equal((await login(core, "", { from: "127.0.0.2" })).status, 403);
});

test("wrong secret ids lock the role id out, known or not", async () => {
  const core = await approleCore();
  const { secret_id } = await newSecretId(core);
  for (const role_id of ["web-id", "nobody"]) {
    for (let failure = 0; failure < 5; failure++) await login(core, "wrong", { role_id });
    assert.equal((await login(core, secret_id, { role_id })).status, 403, role_id);
  }
});

test("a token is renewed on the role's terms of today, and not after the role is gone", async () => {
  const core = await approleCore({ token_ttl: 600 });
  const { auth } = await login(core, (await newSecretId(core)).secret_id);
  const renew = () => core.post("auth/token/renew", { token: auth.client_token });
  await core.post(`${ROLE}/token-ttl`, { token_ttl: 300 });
  assert.equal((await renew()).auth.lease_duration, 300);
  await core.delete(ROLE);
  const { status, errors } = await renew();
  assert.deepEqual([status, errors], [400, ["the role of the login no longer exists, not renewing"]]);
});

test("a period beyond the mount's maximum is cut when a token is made, as in Vault", async () => {
  const core = await approleCore({ token_period: "87600h" });
  const { body } = await login(core, (await newSecretId(core)).secret_id);
  assert.equal(body.auth.lease_duration, 768 * 3600);
  assert.match(body.warnings[0], /^period of "87600h" exceeded the effective max_ttl/);
});

test("all secret ids of a role are one entity, known by the role id", async () => {
  const core = await approleCore();
  const [first, second] = [await newSecretId(core), await newSecretId(core)];
  const { entity_id } = (await login(core, first.secret_id)).auth;
  assert.equal((await login(core, second.secret_id)).auth.entity_id, entity_id);
  const { data } = await core.get(`identity/entity/id/${entity_id}`);
  assert.deepEqual([data.aliases[0].name, data.aliases[0].mount_type], ["web-id", "approle"]);
});

test("a wrapped secret id shows its accessor, so that it can be destroyed unread", async () => {
  const core = await approleCore();
  const path = `${ROLE}/secret-id`;
  const { body } = await core.request({ method: "POST", path, wrapTtlSeconds: 60 });
  const { creation_path, wrapped_accessor: secret_id_accessor } = body.wrap_info;
  assert.equal(creation_path, path);
  const destroyed = await core.post(`${ROLE}/secret-id-accessor/destroy`, { secret_id_accessor });
  assert.equal(destroyed.status, 204);
});
