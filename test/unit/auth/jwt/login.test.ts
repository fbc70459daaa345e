import assert from "node:assert/strict";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { test } from "node:test";
import { exportJWK, exportSPKI, generateKeyPair, type JWTPayload, SignJWT } from "jose";
import { jwtEngine } from "#auth/jwt/jwt-engine.ts";
import { NEW_ROLE, requiresGroupsClaim } from "#auth/jwt/role.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { connectOnlyTo } from "#test/core-harness/connect-only-to.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import type { TestResponse } from "#test/core-harness/test-response.ts";

const MOUNT = "auth/jwt";
const ROLE = { role_type: "jwt", user_claim: "sub", bound_audiences: "coffer", token_policies: "ci" };
const mounts = [{ path: `${MOUNT}/`, type: "jwt" }];

type Keys = Awaited<ReturnType<typeof generateKeyPair>>;
const provider = await generateKeyPair("ES256");
const publicPem = await exportSPKI(provider.publicKey);

async function withRole(role: object = {}, options: Parameters<typeof aCore>[0] = {}): Promise<TestCore> {
  const core = await aCore({ engines: [jwtEngine], mounts, ...options });
  demand(
    await core.post(`${MOUNT}/config`, { jwt_validation_pubkeys: publicPem, bound_issuer: "https://ci" }),
  );
  demand(await core.post(`${MOUNT}/role/ci`, { ...ROLE, ...role }));
  return core;
}

function demand({ status, errors }: TestResponse): void {
  assert.ok(status < 300, `${status}: ${errors.join()}`);
}

/** Times are given from now on, by the clock of the core. */
function tokenOf(core: TestCore, claims: JWTPayload = {}, { privateKey }: Keys = provider): Promise<string> {
  const now = Math.floor(core.clock.wallMs() / 1000);
  const { exp = 600, ...rest } = claims;
  return new SignJWT({ iss: "https://ci", sub: "job-1", aud: "coffer", iat: now, exp: now + exp, ...rest })
    .setProtectedHeader({ alg: "ES256", kid: privateKey === provider.privateKey ? "1" : "2" })
    .sign(privateKey);
}

function login(core: TestCore, jwt: string): Promise<TestResponse> {
  return core.request({ method: "POST", path: `${MOUNT}/login`, body: { role: "ci", jwt }, token: null });
}

async function renewAfter(core: TestCore, change: () => Promise<TestResponse>): Promise<TestResponse> {
  const { auth } = await login(core, await tokenOf(core, { project: { path: "shop/web" }, ref: "main" }));
  demand(await change());
  return core.post("auth/token/renew", { token: auth.client_token });
}

const PROJECT = { bound_claims: { "/project/path": "shop/web" } };

for (const [what, change, status] of [
  ["another subject", { bound_subject: "job-2" }, 400],
  ["another audience", { bound_audiences: "other" }, 400],
  ["another value of a claim", { bound_claims: { "/project/path": "shop/api" } }, 400],
  [
    "a pattern that still matches",
    { bound_claims_type: "glob", bound_claims: { "/project/path": "shop/*" } },
    200,
  ],
  ["a claim that the login did not check", { bound_claims: { ref: "main" } }, 200],
] as const) {
  test(`a renewal gets ${status} after the role is bound to ${what}`, async () => {
    const core = await withRole(PROJECT);
    const renewal = await renewAfter(core, () => core.post(`${MOUNT}/role/ci`, { ...ROLE, ...change }));
    assert.equal(renewal.status, status, renewal.errors.join());
  });
}

test("a token is not renewed after the mount is bound to another issuer", async () => {
  const core = await withRole();
  const config = { jwt_validation_pubkeys: publicPem, bound_issuer: "https://other" };
  const { errors } = await renewAfter(core, () => core.post(`${MOUNT}/config`, config));
  assert.match(errors.join(), /not renewing: .*invalid issuer/);
});

test("a token of 0.5, which has no record of its claims, is renewed", async () => {
  const stored = { role: "ci", user: "job-1", metadata: { role: "ci" }, groups: [] };
  const renew: typeof jwtEngine.renew = (mount, _internal, call) => jwtEngine.renew?.(mount, stored, call);
  const core = await withRole(PROJECT, { engines: [{ ...jwtEngine, renew }] });
  const role = { ...ROLE, ...PROJECT, bound_subject: "job-1" };
  assert.equal((await renewAfter(core, () => core.post(`${MOUNT}/role/ci`, role))).status, 200);
});

test("a signed token logs in, and its claims become metadata", async () => {
  const core = await withRole({ claim_mappings: { "/project/path": "project" }, token_ttl: "10m" });
  const { status, auth, errors } = await login(core, await tokenOf(core, { project: { path: "shop/web" } }));
  assert.equal(status, 200, errors.join());
  assert.deepEqual(auth.token_policies, ["ci", "default"]);
  assert.deepEqual(auth.metadata, { project: "shop/web", role: "ci" });
  assert.equal(auth.lease_duration, 600);
});

test("a login that comes from a Vault keeps its groups", () => {
  const stored = { group_aliases: [{ name: "admins", mount_type: "jwt" }, { name: "shop" }] };
  const login = {
    name: "ann",
    metadata: { role: "ci" },
    stored,
    policies: [],
    internal: {},
    path: "login",
    issuedAtMs: 0,
  };
  const kept = jwtEngine.vaultImport?.login?.(login);
  assert.deepEqual(kept, { role: "ci", user: "ann", metadata: { role: "ci" }, groups: ["admins", "shop"] });
});

test("require_groups_claim denies a token without the claim", async () => {
  const core = await withRole({ groups_claim: "groups" });
  for (const claims of [{}, { groups: null }])
    assert.match((await login(core, await tokenOf(core, claims))).errors.join(), /"groups" claim not found/);
  assert.equal((await login(core, await tokenOf(core, { groups: [] }))).status, 200);
});

test("require_groups_claim=false admits a token without the claim, also after other updates", async () => {
  const core = await withRole({ require_groups_claim: false });
  demand(await core.post(`${MOUNT}/role/ci`, { groups_claim: "groups" }));
  assert.equal((await core.get(`${MOUNT}/role/ci`)).data.require_groups_claim, false);
  assert.equal((await login(core, await tokenOf(core))).status, 200);
});

test("a login without the groups claim is not renewed once the role requires it", async () => {
  const core = await withRole({ groups_claim: "groups", require_groups_claim: false });
  const strict = () => core.post(`${MOUNT}/role/ci`, { require_groups_claim: true });
  assert.match((await renewAfter(core, strict)).errors.join(), /not renewing: "groups" claim not found/);
});

test("a stored role requires its groups claim unless the opt-out is recorded and still in force", () => {
  const stored = { ...NEW_ROLE, groupsClaim: "groups" };
  const optedOut = { ...stored, acceptsMissingGroups: true };
  const roles = [stored, optedOut, { ...optedOut, requiresGroups: true }];
  assert.deepEqual(roles.map(requiresGroupsClaim), [true, false, true]);
});

const rejected: [string, object, JWTPayload, RegExp][] = [
  ["another issuer", {}, { iss: "https://other" }, /invalid issuer/],
  ["another audience", {}, { aud: ["a", "b"] }, /audience claim does not match/],
  [
    "an audience that no role wants",
    { bound_audiences: "", bound_subject: "job-1" },
    {},
    /no audiences bound/,
  ],
  ["another subject", { bound_subject: "job-2" }, {}, /invalid subject/],
  ["an end that has passed", {}, { exp: -61 }, /token is expired/],
  ["an end that has passed, without leeway", { clock_skew_leeway: -1 }, { exp: -2 }, /token is expired/],
  ["no user", { user_claim: "email" }, {}, /claim "email" not found/],
  [
    "groups elsewhere",
    { groups_claim: "groups" },
    { _claim_names: { groups: "src1" } },
    /contains only a link to the user's groups/,
  ],
  ["a missing claim", { bound_claims: { ref: "main" } }, {}, /claim "ref" is missing/],
  [
    "a claim of another value",
    { bound_claims: { ref: ["main", "next"] } },
    { ref: "x" },
    /"ref" does not match/,
  ],
  ["a glob taken as text", { bound_claims: { ref: "v*" } }, { ref: "v1" }, /"ref" does not match/],
];
for (const [what, role, claims, reason] of rejected) {
  test(`a token with ${what} is refused`, async () => {
    const core = await withRole(role);
    const { status, errors } = await login(core, await tokenOf(core, claims));
    assert.equal(status, 400);
    assert.match(errors.join(), reason);
  });
}

const taken: [string, object, JWTPayload][] = [
  ["one of several audiences", { bound_audiences: "a,coffer" }, { aud: ["x", "coffer"] }],
  [
    "a list that holds a bound value",
    { bound_claims: { groups: ["ops", "dev"] } },
    { groups: ["qa", "dev"] },
  ],
  ["a value below a pointer", { bound_claims: { "/a~1b/0/c": 7 } }, { "a/b": [{ c: 7 }] }],
  ["a glob", { bound_claims_type: "glob", bound_claims: { ref: "refs/*/v*" } }, { ref: "refs/tags/v1" }],
  ["an end that has just passed", {}, { exp: -50 }],
];
for (const [what, role, claims] of taken) {
  test(`a token with ${what} logs in`, async () => {
    const core = await withRole(role);
    demand(await login(core, await tokenOf(core, claims)));
  });
}

test("a token of another key, and one without a signature, are refused", async () => {
  const core = await withRole();
  const [header, payload] = (await tokenOf(core)).split(".");
  const none = Buffer.from('{"alg":"none"}').toString("base64url");
  const stranger = await tokenOf(core, {}, await generateKeyPair("ES256"));
  for (const jwt of [
    stranger,
    `${none}.${payload}.`,
    `${none}.${payload}.AAAA`,
    `${header}.${payload}.AAAA`,
  ]) {
    assert.equal((await login(core, jwt)).status, 400);
  }
});

test("published keys are asked for again when the provider has new ones, and serve while it is away", async () => {
  const next = await generateKeyPair("ES256");
  const jwk = async ({ publicKey }: Keys, kid: string) => ({
    ...(await exportJWK(publicKey)),
    kid,
    alg: "ES256",
  });
  let keys = [await jwk(provider, "1")];
  let asked = 0;
  const server: Server = createServer((_incoming, outgoing) => {
    asked++;
    outgoing.end(JSON.stringify({ keys }));
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  try {
    const core = await aCore({ engines: [jwtEngine], mounts, egress: () => connectOnlyTo([url]) });
    demand(await core.post(`${MOUNT}/config`, { jwks_url: `${url}/keys` }));
    demand(await core.post(`${MOUNT}/role/ci`, ROLE));
    demand(await login(core, await tokenOf(core)));
    demand(await login(core, await tokenOf(core)));
    assert.equal(asked, 1);
    keys = [await jwk(next, "2")];
    demand(await login(core, await tokenOf(core, {}, next)));
    assert.equal(asked, 2);
    // The next one has the name of the one before, as those have that have none.
    const last = await generateKeyPair("ES256");
    keys = [await jwk(last, "2")];
    demand(await login(core, await tokenOf(core, {}, last)));
    keys = [await jwk(next, "2")];
    demand(await login(core, await tokenOf(core, {}, next)));
    assert.equal(asked, 4);
    server.closeAllConnections();
    await new Promise((resolve) => server.close(resolve));
    demand(await login(core, await tokenOf(core, {}, next)));
    assert.equal((await login(core, await tokenOf(core))).status, 502);
  } finally {
    server.closeAllConnections();
    server.close();
  }
});

test("what is not there yet is refused by name", async () => {
  const core = await withRole();
  const config = { jwt_validation_pubkeys: publicPem };
  const responses = [
    await core.post(`${MOUNT}/config`, { ...config, provider_config: { provider: "gsuite" } }),
    await core.post(`${MOUNT}/config`, { ...config, override_allowed_server_names: "other.test" }),
    await core.post(`${MOUNT}/role/ci`, { oauth2_metadata: "id_token" }),
    await core.post(`${MOUNT}/role/ci`, { token_policies_template_claims: true }),
  ];
  for (const { status, errors } of responses) {
    assert.equal(status, 400);
    assert.match(errors.join(), /not supported by Coffer/);
  }
});

test("all keys of a file count, as while the provider changes its own", async () => {
  const core = await withRole();
  const next = await generateKeyPair("ES256");
  const pem = `${publicPem.trim()}${await exportSPKI(next.publicKey)}`;
  demand(await core.post(`${MOUNT}/config`, { jwt_validation_pubkeys: pem, bound_issuer: "https://ci" }));
  for (const keys of [provider, next]) {
    assert.equal((await login(core, await tokenOf(core, {}, keys))).status, 200);
  }
  const { status, errors } = await core.post(`${MOUNT}/config`, {
    jwt_validation_pubkeys: [publicPem, pem.slice(0, -40)],
  });
  assert.equal(status, 400);
  assert.match(errors.join(), /jwt_validation_pubkeys: number 2 is neither/);
});

test("a published key may have empty members, as many programs write them", async () => {
  const empty = { alg: null, use: null, key_ops: [], x5c: null, x5t: "" };
  const keys = [{ ...(await exportJWK(provider.publicKey)), kid: "1", ...empty }];
  const server = createServer((_incoming, outgoing) => outgoing.end(JSON.stringify({ keys })));
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  try {
    const core = await aCore({ engines: [jwtEngine], mounts, egress: () => connectOnlyTo([url]) });
    demand(await core.post(`${MOUNT}/config`, { jwks_url: url }));
    demand(await core.post(`${MOUNT}/role/ci`, ROLE));
    demand(await login(core, await tokenOf(core)));
  } finally {
    server.closeAllConnections();
    server.close();
  }
});

test("of several providers any may sign, and one that is away stands in nobody's way", async () => {
  const other = await generateKeyPair("ES256");
  const keysOf = async (of: Keys, kid: string) => ({ ...(await exportJWK(of.publicKey)), kid, alg: "ES256" });
  const published: Record<string, object[]> = {
    "/a": [await keysOf(provider, "1")],
    "/b": [await keysOf(other, "2")],
  };
  const asked: string[] = [];
  const server = createServer(({ url = "" }, outgoing) => {
    asked.push(url);
    outgoing.statusCode = published[url] ? 200 : 500;
    outgoing.end(JSON.stringify({ keys: published[url] }));
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  try {
    const core = await aCore({ engines: [jwtEngine], mounts, egress: () => connectOnlyTo([url]) });
    const pairs = ["/a", "/b"].map((path) => ({ jwks_url: url + path, jwks_ca_pem: "" }));
    demand(await core.post(`${MOUNT}/config`, { jwks_pairs: JSON.stringify(pairs) }));
    assert.deepEqual((await core.get(`${MOUNT}/config`)).data.jwks_pairs, pairs);
    demand(await core.post(`${MOUNT}/role/ci`, ROLE));
    asked.length = 0;
    for (const keys of [provider, other, provider, other]) {
      demand(await login(core, await tokenOf(core, {}, keys)));
    }
    assert.deepEqual(asked, ["/a", "/b"]);
    const stranger = await generateKeyPair("ES256");
    assert.equal((await login(core, await tokenOf(core, {}, stranger))).status, 400);

    const both = await core.post(`${MOUNT}/config`, { jwks_pairs: pairs, jwks_url: `${url}/a` });
    assert.match(both.errors.join(), /exactly one of/);
    const wrong = await core.post(`${MOUNT}/config`, { jwks_pairs: [{ url }] });
    assert.match(wrong.errors.join(), /invalid jwks_pairs/);
    const noPem = await core.post(`${MOUNT}/config`, { jwks_pairs: [{ jwks_url: url, jwks_ca_pem: "x" }] });
    assert.match(noPem.errors.join(), /^error checking jwks_ca_pem: /);
    const withAbsent = { jwks_pairs: [{ jwks_url: `${url}/none` }, ...pairs] };
    assert.match((await core.post(`${MOUNT}/config`, withAbsent)).errors.join(), /error checking jwks URL/);
    demand(await core.post(`${MOUNT}/config`, { ...withAbsent, skip_jwks_validation: true }));
    demand(await login(core, await tokenOf(core, {}, other)));
    assert.equal((await login(core, await tokenOf(core, {}, stranger))).status, 502);
  } finally {
    server.closeAllConnections();
    server.close();
  }
});

test("a renewal applies the groups of the last login, also to a group that is newer", async () => {
  const core = await withRole(
    { groups_claim: "groups" },
    { mounts: [...mounts, { path: "identity/", type: "identity" }] },
  );
  const mount_accessor = core.thread.mounts.at("root", `${MOUNT}/`)?.accessor;
  const addGroup = async (name: string) => {
    const { id } = (await core.post("identity/group", { type: "external", policies: name })).data;
    demand(await core.post("identity/group-alias", { name, canonical_id: id, mount_accessor }));
  };
  await addGroup("admins");
  const old = await login(core, await tokenOf(core, { groups: ["admins"] }));
  demand(await login(core, await tokenOf(core, { groups: ["interns"] })));
  await addGroup("interns");
  const { auth } = await core.post("auth/token/renew", { token: old.auth.client_token });
  assert.deepEqual(auth.identity_policies, ["interns"]);
});

test("a configuration with fetch_groups is rejected", async () => {
  const core = await withRole();
  const provider_config = { provider: "azure", fetch_groups: true };
  const { body } = await core.post(`${MOUNT}/config`, { jwt_validation_pubkeys: publicPem, provider_config });
  assert.match(String(body.errors), /fetch_groups is not supported/);
});

test("a renewal that may be current, as a plugin's, keeps only groups of the last login", async () => {
  const engine: typeof jwtEngine = {
    ...jwtEngine,
    async renew(...given) {
      const grant = await jwtEngine.renew?.(...given);
      return grant && { ...grant, repeatsGroups: "possibly" };
    },
  };
  const core = await withRole(
    { groups_claim: "groups" },
    { engines: [engine], mounts: [...mounts, { path: "identity/", type: "identity" }] },
  );
  const mount_accessor = core.thread.mounts.at("root", `${MOUNT}/`)?.accessor;
  for (const name of ["first", "both", "second"]) {
    const { id } = (await core.post("identity/group", { type: "external", policies: name })).data;
    demand(await core.post("identity/group-alias", { name, canonical_id: id, mount_accessor }));
  }
  const old = await login(core, await tokenOf(core, { groups: ["first", "both"] }));
  const last = await login(core, await tokenOf(core, { groups: ["both", "second"] }));
  const renewed = async (token: string) => (await core.post("auth/token/renew", { token })).auth;
  assert.deepEqual((await renewed(old.auth.client_token)).identity_policies, ["both"]);
  assert.deepEqual((await renewed(last.auth.client_token)).identity_policies, ["both", "second"]);
});
