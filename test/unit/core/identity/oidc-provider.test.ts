// Users log in to applications: `openid-client` is the application, as it is in many real ones.
import assert from "node:assert/strict";
import { test } from "node:test";
import * as relyingParty from "openid-client";
import type { TestCore } from "#test/core-harness/test-core.ts";
import type { TestRequest } from "#test/core-harness/test-request.ts";
import { identityCore, login } from "./stage/identity-core.ts";

const ISSUER = "https://coffer.test:8200/v1/identity/oidc/provider/default";
const BACK = "https://app.example/callback";
const POLICIES = { default: { "identity/oidc/provider/*": ["read", "update"] } } as const;

interface Person {
  readonly token: string;
  readonly id: string;
}

/** Ada and Bob, who may log in to applications. */
async function people(): Promise<{ core: TestCore; ada: Person; bob: Person }> {
  const core = await identityCore({ ada: {}, bob: {} }, { policies: POLICIES });
  const personOf = async (name: string): Promise<Person> => {
    const { auth } = await login(core, name);
    await core.post(`identity/entity/id/${auth.entity_id}`, {
      name,
      metadata: { email: `${name}@x.example` },
    });
    return { token: auth.client_token, id: auth.entity_id };
  };
  return { core, ada: await personOf("ada"), bob: await personOf("bob") };
}

interface Client {
  readonly client_id: string;
  readonly client_secret: string;
}

async function newClient(core: TestCore, settings: object = {}): Promise<Client> {
  const body = { redirect_uris: BACK, assignments: "allow_all", ...settings };
  const made = await core.post("identity/oidc/client/app", body);
  assert.equal(made.status, 204, made.errors.join());
  return (await core.get("identity/oidc/client/app")).data;
}

/** The application's requests reach the core without a network. */
function fetchFrom(core: TestCore): relyingParty.CustomFetch {
  return async (address, { method, headers: sent, body }) => {
    const headers = Object.fromEntries(new Headers(sent as Record<string, string>));
    const [kind, credentials] = (headers.authorization ?? "").split(" ");
    const response = await core.request({
      method: method as TestRequest["method"],
      path: new URL(address).pathname.slice("/v1/".length),
      body: Object.fromEntries(new URLSearchParams(String(body ?? ""))),
      token: kind === "Bearer" ? (credentials ?? null) : null,
      headers: kind === "Basic" ? headers : {},
    });
    return Response.json(response.body, { status: response.status, headers: response.headers });
  };
}

function application(
  core: TestCore,
  client: Client,
  how?: relyingParty.ClientAuth,
  issuer = ISSUER,
): Promise<relyingParty.Configuration> {
  const metadata = {
    ...(client.client_secret && { client_secret: client.client_secret }),
    // The core's clock does not go by the time of day.
    [relyingParty.clockSkew]: Math.round((core.clock.wallMs() - Date.now()) / 1000),
  };
  return relyingParty.discovery(new URL(issuer), client.client_id, metadata, how, {
    [relyingParty.customFetch]: fetchFrom(core),
  });
}

/** What the page in the browser does with an address to which an application sends users. */
async function authorize(core: TestCore, address: URL, { token }: Person): Promise<URL> {
  const path = address.pathname.replace("/ui/vault/", "");
  const asked = Object.fromEntries(address.searchParams);
  const { status, body } = await core.post(path, asked, token);
  assert.equal(status, 200, JSON.stringify(body));
  return new URL(`${asked.redirect_uri}?${new URLSearchParams(body)}`);
}

interface Login {
  readonly claims: Readonly<Record<string, unknown>>;
  readonly accessToken: string;
}

async function logInTo(
  app: relyingParty.Configuration,
  core: TestCore,
  person: Person,
  more: Record<string, string> = {},
): Promise<Login> {
  const pkceCodeVerifier = relyingParty.randomPKCECodeVerifier();
  const [expectedNonce, expectedState] = [relyingParty.randomNonce(), relyingParty.randomState()];
  const address = relyingParty.buildAuthorizationUrl(app, {
    redirect_uri: BACK,
    scope: "openid",
    code_challenge: await relyingParty.calculatePKCECodeChallenge(pkceCodeVerifier),
    code_challenge_method: "S256",
    nonce: expectedNonce,
    state: expectedState,
    ...more,
  });
  const back = await authorize(core, address, person);
  const checks = { pkceCodeVerifier, expectedNonce, expectedState, idTokenExpected: true };
  const tokens = await relyingParty.authorizationCodeGrant(app, back, checks);
  return { claims: tokens.claims() ?? {}, accessToken: tokens.access_token };
}

for (const [how, authentication] of [
  ["in the header", relyingParty.ClientSecretBasic],
  ["in the form", relyingParty.ClientSecretPost],
] as const) {
  test(`a user logs in to an application that sends its secret ${how}`, async () => {
    const { core, ada } = await people();
    const client = await newClient(core);
    const app = await application(core, client, authentication(client.client_secret));
    const { claims, accessToken } = await logInTo(app, core, ada);
    assert.deepEqual([claims.sub, claims.aud, claims.namespace], [ada.id, client.client_id, "root"]);
    assert.deepEqual(await relyingParty.fetchUserInfo(app, accessToken, ada.id), { sub: ada.id });
  });
}

for (const algorithm of ["ES384", "EdDSA"]) {
  test(`a public application has no secret, and verifies tokens of ${algorithm}`, async () => {
    const { core, ada } = await people();
    await core.post("identity/oidc/key/own", { algorithm, allowed_client_ids: "*" });
    const client = await newClient(core, { client_type: "public", key: "own" });
    assert.equal("client_secret" in client, false);
    const app = await application(core, client, relyingParty.None());
    assert.equal((await logInTo(app, core, ada)).claims.sub, ada.id);
  });
}

test("scopes tell an application about the user, in its token and in userinfo", async () => {
  const { core, ada } = await people();
  await core.post("identity/group", { name: "ops", member_entity_ids: ada.id });
  const template =
    '{"email": {{identity.entity.metadata.email}}, "groups": {{identity.entity.groups.names}}}';
  await core.post("identity/oidc/scope/profile", { template });
  const client = await newClient(core);
  const path = "identity/oidc/provider/own";
  await core.post(path, { allowed_client_ids: client.client_id, scopes_supported: "profile" });
  const app = await application(core, client, undefined, ISSUER.replace("default", "own"));
  const asked = { scope: "openid profile unknown", max_age: "3600" };
  const { claims, accessToken } = await logInTo(app, core, ada, asked);
  assert.deepEqual([claims.email, claims.groups], ["ada@x.example", ["ops"]]);
  assert.ok(typeof claims.auth_time === "number");
  const told = await relyingParty.fetchUserInfo(app, accessToken, ada.id);
  assert.deepEqual(told, { sub: ada.id, email: "ada@x.example", groups: ["ops"] });
});

/** The response of the authorization endpoint to a request that is right but for `wrong`. */
async function asked(core: TestCore, client: Client, { token }: Person, wrong: object = {}) {
  const body = {
    client_id: client.client_id,
    redirect_uri: BACK,
    response_type: "code",
    scope: "openid",
    state: "s",
    ...wrong,
  };
  return (await core.post("identity/oidc/provider/default/authorize", body, token)).body;
}

test("only users whom an assignment names log in, themselves or by a group above theirs", async () => {
  const { core, ada, bob } = await people();
  const inner = (await core.post("identity/group", { name: "inner", member_entity_ids: bob.id })).data.id;
  const outer = (await core.post("identity/group", { name: "outer", member_group_ids: inner })).data.id;
  await core.post("identity/oidc/assignment/staff", { entity_ids: ada.id });
  const client = await newClient(core, { assignments: "staff" });
  assert.ok((await asked(core, client, ada)).code);
  assert.deepEqual(await asked(core, client, bob), {
    error: "access_denied",
    error_description: "identity entity not authorized by client assignment",
    state: "s",
  });
  await core.post("identity/oidc/assignment/staff", { group_ids: outer });
  assert.ok((await asked(core, client, bob)).code);
});

for (const [wrong, error] of [
  [{ client_id: "other" }, "invalid_client_id"],
  [{ redirect_uri: "https://evil.example/" }, "invalid_redirect_uri"],
  [{ response_type: "token" }, "unsupported_response_type"],
  [{ scope: "profile" }, "invalid_request"],
  [{ request: "x" }, "request_not_supported"],
  [{ code_challenge: "short" }, "invalid_request"],
  [{ code_challenge: "a".repeat(43), code_challenge_method: "S512" }, "invalid_request"],
  [{ max_age: 0 }, "invalid_request"],
] as const) {
  test(`authorize returns ${error} for ${JSON.stringify(wrong).slice(0, 50)}`, async () => {
    const { core, ada } = await people();
    const response = await asked(core, await newClient(core), ada, wrong);
    assert.deepEqual([response.error, response.state, response.code], [error, "s", undefined]);
  });
}

test("an unregistered redirect_uri is reported before any error that would redirect to it (GHSA-2cjw)", async () => {
  const { core, ada } = await people();
  const client = await newClient(core);
  for (const fault of [{}, { scope: "profile" }, { response_type: "token" }, { max_age: 0 }]) {
    const wrong = { ...fault, prompt: "none", redirect_uri: "https://other.example/" };
    assert.equal((await asked(core, client, ada, wrong)).error, "invalid_redirect_uri");
  }
});

test("a provider serves the applications that it names, and no others", async () => {
  const { core, ada } = await people();
  const { client_id } = await newClient(core);
  const query = { client_id, redirect_uri: BACK, response_type: "code", scope: "openid", state: "s" };
  const path = "identity/oidc/provider/own";
  const serves = async (allowed_client_ids: string) => {
    await core.post(path, { allowed_client_ids });
    const response = await core.request({
      method: "GET",
      path: `${path}/authorize`,
      query,
      token: ada.token,
    });
    return response.status === 200;
  };
  assert.deepEqual([await serves(client_id), await serves("other")], [true, false]);
});

test("an application can ask for a login that is not old", async () => {
  const { core, ada } = await people();
  const client = await newClient(core);
  core.clock.advanceSeconds(61);
  assert.equal((await asked(core, client, ada, { max_age: 60 })).error, "max_age_violation");
  assert.ok((await asked(core, client, ada, { max_age: 120 })).code);
});

async function redeemed(core: TestCore, client: Client, given: object) {
  const body = {
    grant_type: "authorization_code",
    redirect_uri: BACK,
    client_id: client.client_id,
    client_secret: client.client_secret,
    ...given,
  };
  return core.post("identity/oidc/provider/default/token", body, null);
}

test("a code is good once, for five minutes, and for its own client and address", async () => {
  const { core, ada } = await people();
  const client = await newClient(core);
  const newCode = async (): Promise<string> => (await asked(core, client, ada)).code;
  const code = await newCode();
  assert.equal((await redeemed(core, client, { code })).status, 200);
  assert.equal((await redeemed(core, client, { code })).body.error, "invalid_grant");
  const tried = await newCode();
  const elsewhere = { code: tried, redirect_uri: "https://evil.example/" };
  assert.equal((await redeemed(core, client, elsewhere)).body.error, "invalid_grant");
  assert.equal((await redeemed(core, client, { code: tried })).body.error, "invalid_grant");
  const old = await newCode();
  core.clock.advanceSeconds(301);
  assert.equal((await redeemed(core, client, { code: old })).body.error, "invalid_grant");
  const foreign = { code: await newCode(), client_secret: "wrong" };
  const rejected = await redeemed(core, client, foreign);
  assert.deepEqual([rejected.status, rejected.headers["WWW-Authenticate"]], [401, "Basic"]);
});

test("a code survives a change of leader", async () => {
  const { core, ada } = await people();
  const client = await newClient(core);
  const { code } = await asked(core, client, ada);
  assert.equal((await redeemed(await core.restarted(), client, { code })).status, 200);
});

test("codes that nobody has redeemed do not stay", async () => {
  const { core, ada } = await people();
  await asked(core, await newClient(core), ada);
  const codes = () => core.store.allKeys("logical/").filter((key) => key.includes("/oidc/code/")).length;
  assert.equal(codes(), 1);
  core.clock.advanceSeconds(301);
  core.startLeaderTasks();
  await core.until(() => codes() === 0, "the code is removed");
  await core.stopLeaderTasks();
});

test("an access token reads claims and nothing else, while its owner may use the application", async () => {
  const { core, ada } = await people();
  const client = await newClient(core);
  const { code } = await asked(core, client, ada);
  const token = (await redeemed(core, client, { code })).body.access_token;
  const userinfo = () => core.get("identity/oidc/provider/default/userinfo", token);
  assert.deepEqual((await userinfo()).body, { sub: ada.id });
  assert.equal((await core.get("auth/token/lookup-self", token)).status, 403);
  assert.equal((await core.get("identity/oidc/provider/default/userinfo", ada.token)).status, 401);
  await core.post("identity/oidc/client/app", { assignments: [] });
  assert.deepEqual([(await userinfo()).status, (await userinfo()).body.error], [403, "access_denied"]);
  await core.post("identity/oidc/client/app", { assignments: "allow_all" });
  await core.post(`identity/entity/id/${ada.id}`, { disabled: true });
  assert.equal((await userinfo()).status, 401);
});

test("objects in use cannot be deleted, and built-in ones cannot be changed", async () => {
  const { core } = await people();
  await core.post("identity/oidc/assignment/staff", {});
  await core.post("identity/oidc/scope/profile", { template: '{"a": 1}' });
  await core.post("identity/oidc/key/own", {});
  await newClient(core, { assignments: "staff", key: "own" });
  await core.post("identity/oidc/provider/own", { scopes_supported: "profile" });
  const removed = async (path: string) => (await core.delete(`identity/oidc/${path}`)).errors[0];
  assert.match((await removed("assignment/staff")) ?? "", /referenced by these clients: app$/);
  assert.match((await removed("key/own")) ?? "", /referenced by these clients: app$/);
  assert.match((await removed("scope/profile")) ?? "", /referenced by these providers: own$/);
  assert.match((await removed("provider/default")) ?? "", /not allowed$/);
  assert.match((await removed("assignment/allow_all")) ?? "", /not allowed$/);
  const shorter = await core.post("identity/oidc/key/own", { verification_ttl: "1h" });
  assert.match(shorter.errors[0] ?? "", /id_token_ttl greater than 3600 seconds$/);
});

test("an address that a browser would run as a program is rejected", async () => {
  const { core } = await people();
  for (const uri of ["javascript:alert(1)", "data:text/html,x", "app.example"]) {
    assert.equal((await core.post("identity/oidc/client/x", { redirect_uris: uri })).status, 400, uri);
  }
  assert.equal(
    (await core.post("identity/oidc/client/x", { redirect_uris: "com.example.app:/back" })).status,
    204,
  );
});
