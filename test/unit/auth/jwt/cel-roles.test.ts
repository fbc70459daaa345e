import assert from "node:assert/strict";
import { test } from "node:test";
import { exportSPKI, generateKeyPair, type JWTPayload, SignJWT } from "jose";
import { jwtEngine } from "#auth/jwt/jwt-engine.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import type { TestResponse } from "#test/core-harness/test-response.ts";

const { publicKey, privateKey } = await generateKeyPair("ES256");
const publicPem = await exportSPKI(publicKey);
const PROGRAM = {
  variables: [
    { name: "is_shop", expression: "claims.project.startsWith('shop/')" },
    {
      name: "grant",
      expression: `pb.Auth{
        display_name: claims.sub,
        policies: ['ci'] + (claims.ref == 'main' ? ['deploy'] : []),
        metadata: {'project': claims.project},
        alias: logical.Alias{name: claims.sub},
        lease_options: pb.LeaseOptions{TTL: 600000000000, renewable: true, issue_time: now},
      }`,
    },
  ],
  expression: "is_shop ? grant : 'not a project of the shop: ' + claims.project",
};

async function withProgram(cel_program: object, role: object = {}): Promise<TestCore> {
  const core = await aCore({ engines: [jwtEngine], mounts: [{ path: "auth/jwt/", type: "jwt" }] });
  await core.post("auth/jwt/config", { jwt_validation_pubkeys: publicPem });
  const { status, errors } = await core.post("auth/jwt/cel/role/ci", { cel_program, ...role } as never);
  assert.equal(status, 200, errors.join());
  return core;
}

async function logIn(core: TestCore, claims: JWTPayload): Promise<TestResponse> {
  const now = Math.floor(core.clock.wallMs() / 1000);
  const jwt = await new SignJWT({ sub: "job-1", aud: "coffer", iat: now, exp: now + 600, ...claims })
    .setProtectedHeader({ alg: "ES256" })
    .sign(privateKey);
  const body = { role: "CI", jwt };
  return core.request({ method: "POST", path: "auth/jwt/cel/login", body, token: null });
}

test("a program makes the grant from the claims, and the token can be renewed", async () => {
  const core = await withProgram(PROGRAM);
  const { status, errors, auth } = await logIn(core, { project: "shop/web", ref: "main" });
  assert.equal(status, 200, errors.join());
  assert.deepEqual(auth.token_policies, ["ci", "default", "deploy"]);
  assert.deepEqual(auth.metadata, { project: "shop/web", role: "ci" });
  assert.equal(auth.lease_duration, 600);
  const renewed = await core.post("auth/token/renew", { token: auth.client_token });
  assert.equal(renewed.status, 200, renewed.errors.join());
});

const rejections: [string, object, object, JWTPayload, RegExp][] = [
  ["its own words", PROGRAM, {}, { project: "other/x", ref: "main" }, /not a project of the shop: other\/x/],
  ["the role's message", { expression: "claims.sub == 'x'" }, { message: "ask Ann" }, {}, /ask Ann/],
  ["the claim that is missing", PROGRAM, {}, { ref: "main" }, /variable is_shop: .*project/],
  ["the audience", PROGRAM, { bound_audiences: "vault" }, { project: "shop/a" }, /invalid audience/],
  [
    "an int subtracted from a double",
    { expression: "claims.exp - 1 > 0 ? pb.Auth{} : false" },
    {},
    {},
    /overload/,
  ],
  ["an empty alias", { expression: "pb.Auth{alias: logical.Alias{name: ''}}" }, {}, {}, /missing name/],
  ["the policy root", { expression: "pb.Auth{policies: ['root']}" }, {}, {}, /root/],
  ["a field that a program must not set", { expression: "pb.Auth{entity_id: 'x'}" }, {}, {}, /entity_id/],
];
for (const [what, program, role, claims, reason] of rejections) {
  test(`a login is refused with ${what}`, async () => {
    const { status, errors } = await logIn(await withProgram(program, role), claims);
    assert.equal(status, 400);
    assert.match(errors.join(), reason);
  });
}

test("a role is read back, changed in part, listed and removed", async () => {
  const core = await withProgram(PROGRAM, { clock_skew_leeway: "5s" });
  await core.request({ method: "PATCH", path: "auth/jwt/cel/role/ci", body: { message: "no" } });
  const { data } = await core.get("auth/jwt/cel/role/ci");
  assert.deepEqual([data.cel_program, data.message, data.clock_skew_leeway], [PROGRAM, "no", 5]);
  assert.deepEqual((await core.list("auth/jwt/cel/role")).data.keys, ["ci"]);
  await core.delete("auth/jwt/cel/role/ci");
  assert.equal((await core.get("auth/jwt/cel/role/ci")).status, 404);
});

test("a limit below one second still limits the token", async () => {
  const { auth } = await logIn(await withProgram({ expression: "pb.Auth{explicit_max_ttl: 3600}" }), {});
  assert.equal(auth.lease_duration, 1);
});

test("an imported token renews with its CEL role, TTL and groups", () => {
  const internal = jwtEngine.vaultImport?.login?.({
    name: "job-1",
    policies: ["ci"],
    metadata: {},
    internal: { role: "ci" },
    path: "cel/login",
    issuedAtMs: 0,
    stored: { lease: 300e9, group_aliases: [{ name: "ops" }] },
  });
  assert.partialDeepStrictEqual(internal, {
    role: "ci",
    role_type: "cel",
    grant: { settings: { ttlSeconds: 300 }, groupAliases: ["ops"] },
  });
});
