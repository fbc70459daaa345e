// Identity tokens: other programs verify them with the published keys alone, also after those have rotated.
import assert from "node:assert/strict";
import { createPublicKey, verify } from "node:crypto";
import { test } from "node:test";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { identityCore, login } from "./stage/identity-core.ts";

const ISSUER = "https://coffer.test:8200/v1/identity/oidc";
const POLICIES = { default: { "identity/oidc/token/*": ["read"] } } as const;

async function withRole(
  key: object = {},
  role: object = {},
): Promise<{ core: TestCore; token: string; id: string }> {
  const core = await identityCore({ ada: {} }, { policies: POLICIES });
  const made = await core.post("identity/oidc/key/k", {
    algorithm: "ES256",
    allowed_client_ids: "*",
    ...key,
  });
  assert.equal(made.status, 204, made.errors.join());
  const written = await core.post("identity/oidc/role/r", { key: "k", client_id: "shop", ...role });
  assert.equal(written.status, 204, written.errors.join());
  const { auth } = await login(core, "ada");
  return { core, token: auth.client_token, id: auth.entity_id };
}

async function issued(core: TestCore, token: string): Promise<string> {
  const { data, errors } = await core.get("identity/oidc/token/r", token);
  assert.ok(data, errors.join());
  return data.token;
}

/** As any program would: by the key set, with Node's own verification. */
async function claimsOf(core: TestCore, jwt: string) {
  const [header = "", payload = "", signature = ""] = jwt.split(".");
  const { kid, alg } = JSON.parse(Buffer.from(header, "base64url").toString());
  const { body } = await core.get("identity/oidc/.well-known/keys", null);
  const jwk = body.keys.find((key: { kid: string }) => key.kid === kid);
  if (!jwk) return undefined;
  const hash = alg === "EdDSA" ? null : `sha${alg.slice(2)}`;
  const key = { key: createPublicKey({ key: jwk, format: "jwk" }), dsaEncoding: "ieee-p1363" } as const;
  const isRight = verify(hash, Buffer.from(`${header}.${payload}`), key, Buffer.from(signature, "base64url"));
  return isRight ? JSON.parse(Buffer.from(payload, "base64url").toString()) : undefined;
}

for (const algorithm of ["RS256", "ES256", "ES384", "ES512", "EdDSA"]) {
  test(`a token signed by ${algorithm} says who the caller is`, async () => {
    const { core, token, id } = await withRole({ algorithm });
    const { iat, exp, ...claims } = await claimsOf(core, await issued(core, token));
    assert.deepEqual(claims, { iss: ISSUER, namespace: "root", sub: id, aud: "shop" });
    assert.equal(exp - iat, 86_400);
  });
}

test("a template adds claims about the entity and its groups", async () => {
  const template = '{"team": {{identity.entity.metadata.team}}, "groups": {{identity.entity.groups.names}}}';
  const { core, token, id } = await withRole({}, { template });
  await core.post(`identity/entity/id/${id}`, { metadata: { team: 'r"ed' } });
  await core.post("identity/group", { name: "ops", member_entity_ids: id });
  const { team, groups } = await claimsOf(core, await issued(core, token));
  assert.deepEqual([team, groups], ['r"ed', ["ops"]]);
});

test("keys rotate automatically; a former one verifies until its time is over", async () => {
  const { core, token } = await withRole({ rotation_period: "1h", verification_ttl: "2h" }, { ttl: "1h" });
  const first = await issued(core, token);
  const secrets = () => core.store.allKeys("logical/").filter((key) => key.includes("/oidc/secret/"));
  const before = secrets().join();
  core.clock.advanceSeconds(3601);
  core.startLeaderTasks();
  await core.until(() => secrets().join() !== before, "the key has rotated");
  await core.stopLeaderTasks();
  const keyOf = (jwt: string) => jwt.split(".")[0];
  const second = await issued(core, token);
  assert.notEqual(keyOf(second), keyOf(first));
  assert.ok(await claimsOf(core, first));
  assert.ok(await claimsOf(core, second));
  core.clock.advanceSeconds(7201);
  assert.equal(await claimsOf(core, first), undefined);
});

test("introspection tells whether a token is valid and its entity active", async () => {
  const { core, token, id } = await withRole();
  const jwt = await issued(core, token);
  const ask = async (body: Record<string, string>) =>
    (await core.post("identity/oidc/introspect", body)).body;
  assert.deepEqual(await ask({ token: jwt, client_id: "shop" }), { active: true });
  assert.equal((await ask({ token: jwt, client_id: "other" })).active, false);
  assert.equal(
    (await ask({ token: `${jwt.slice(0, -8)}AAAAAAAA` })).error,
    "unable to validate the token signature",
  );
  assert.equal((await ask({ token: "nonsense" })).active, false);
  await core.post(`identity/entity/id/${id}`, { disabled: true });
  assert.deepEqual(await ask({ token: jwt }), { active: false, error: "entity is disabled" });
});

test("the discovery document leads to the keys, under the configured issuer", async () => {
  const { core } = await withRole();
  const read = async () => (await core.get("identity/oidc/.well-known/openid-configuration", null)).body;
  assert.deepEqual([(await read()).issuer, (await read()).jwks_uri], [ISSUER, `${ISSUER}/.well-known/keys`]);
  assert.equal((await core.post("identity/oidc/config", { issuer: "https://a.example/x" })).status, 400);
  await core.post("identity/oidc/config", { issuer: "https://a.example" });
  assert.equal((await read()).issuer, "https://a.example/v1/identity/oidc");
});

test("the key `default` is there without being made", async () => {
  const { core, token } = await withRole();
  assert.deepEqual((await core.list("identity/oidc/key")).data.keys, ["default", "k"]);
  const { data } = await core.get("identity/oidc/key/default");
  assert.deepEqual([data.algorithm, data.allowed_client_ids], ["RS256", ["*"]]);
  assert.equal((await core.post("identity/oidc/role/r", { key: "default" })).status, 204);
  assert.equal((await claimsOf(core, await issued(core, token))).aud, "shop");
});

test("programs may keep the published keys until the next one signs", async () => {
  const { core } = await withRole({ rotation_period: "10m", verification_ttl: "10m" });
  const { headers } = await core.get("identity/oidc/.well-known/keys", null);
  assert.equal(headers["Cache-Control"], "max-age=600");
});

test("a token without an entity, a foreign client and a key in use are rejected", async () => {
  const { core, token } = await withRole({ allowed_client_ids: "other" });
  assert.match((await core.get("identity/oidc/token/r", token)).errors[0] ?? "", /allowed client ID/);
  await core.post("identity/oidc/key/k", { allowed_client_ids: "shop" });
  assert.match((await core.get("identity/oidc/token/r")).errors[0] ?? "", /^no entity associated/);
  assert.match((await core.delete("identity/oidc/key/k")).errors[0] ?? "", /referenced by these roles: r$/);
});

for (const template of [
  '{"sub": "x"}',
  "{{identity.entity.age}}",
  "[1]",
  '{"a": "{{identity.entity.name}}"}',
]) {
  test(`the template ${template} is rejected`, async () => {
    const { core } = await withRole();
    assert.equal((await core.post("identity/oidc/role/x", { key: "k", template })).status, 400);
  });
}

test("a template that multiplies metadata beyond the limit issues no token", async () => {
  const template = `{"a": [${Array(2500).fill("{{identity.entity.metadata}}").join()}]}`;
  const { core, token, id } = await withRole({}, { template });
  await core.post(`identity/entity/id/${id}`, { metadata: { team: "x".repeat(512) } });
  const { status, errors } = await core.get("identity/oidc/token/r", token);
  assert.deepEqual([status, errors], [400, ["template: the rendered claims exceed the limit of 1 MiB"]]);
});
