// Logins of people at a real OpenID provider.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { jwtEngine } from "#auth/jwt/jwt-engine.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { connectOnlyTo } from "#test/core-harness/connect-only-to.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import type { TestResponse } from "#test/core-harness/test-response.ts";
import { logInByBrowser } from "#test/oidc/test-browser.ts";
import { CLIENT, TestProvider } from "#test/oidc/test-provider.ts";

const MOUNT = "auth/oidc";
const REDIRECT = "http://localhost:8250/oidc/callback";
const SERVER = "https://coffer.test:8200";
const PAGE = `${SERVER}/ui/vault/auth/oidc/oidc/callback`;
const DIRECT = `${SERVER}/v1/auth/oidc/oidc/callback`;
const ROLE = { user_claim: "sub", allowed_redirect_uris: [REDIRECT, PAGE, DIRECT], token_policies: "web" };

describe("logins by browser", () => {
  let provider: TestProvider;
  before(async () => {
    provider = await TestProvider.start({ redirectUris: [REDIRECT, PAGE, DIRECT] });
  });
  after(() => provider[Symbol.asyncDispose]());

  async function withRole(
    role: object = {},
    config: Readonly<Record<string, string>> = {},
  ): Promise<TestCore> {
    const others = config.oidc_discovery_url ? [config.oidc_discovery_url] : [];
    const core = await aCore({
      engines: [jwtEngine],
      mounts: [{ path: `${MOUNT}/`, type: "oidc" }],
      egress: () => connectOnlyTo([provider.url, ...others]),
    });
    // The provider's clock is the real one.
    core.clock.advanceMs(Date.now() - core.clock.wallMs());
    demand(
      await core.post(`${MOUNT}/config`, {
        ...CLIENT,
        oidc_discovery_url: provider.url,
        default_role: "web",
        ...config,
      }),
    );
    demand(await core.post(`${MOUNT}/role/web`, { ...ROLE, ...role }));
    return core;
  }

  const begin = (core: TestCore, body: object = {}) =>
    core.post(`${MOUNT}/oidc/auth_url`, { redirect_uri: REDIRECT, client_nonce: "n1", ...body }, null);
  const finish = (core: TestCore, query: object) =>
    core.request({ method: "GET", path: `${MOUNT}/oidc/callback`, query: { ...query }, token: null });

  /** The parameters that the provider sends back with the browser. */
  async function responded(core: TestCore, body: object = {}): Promise<{ state: string; code: string }> {
    const { data, errors } = await begin(core, body);
    assert.ok(data?.auth_url, errors.join());
    const { url } = await logInByBrowser(data.auth_url, "ann");
    return { state: url.searchParams.get("state") ?? "", code: url.searchParams.get("code") ?? "" };
  }

  test("a user of the provider logs in, with claims of the token and of userinfo, and another node finishes it", async () => {
    const core = await withRole({
      oidc_scopes: "profile,groups",
      groups_claim: "groups",
      claim_mappings: { name: "full_name" },
      bound_claims: { groups: "ops" },
      max_age: 600,
    });
    const response = await responded(core);
    const { status, auth, errors } = await finish(await core.restarted(), {
      ...response,
      client_nonce: "n1",
    });
    assert.equal(status, 200, errors.join());
    assert.deepEqual(auth.token_policies, ["default", "web"]);
    assert.deepEqual(auth.metadata, { role: "web", full_name: "ann of the test" });
  });

  test("a state is good once, for ten minutes, for the client that began", async () => {
    const core = await withRole();
    const response = await responded(core);
    const expired = [400, ["Vault login failed. Expired or missing OAuth state."]];
    const ask = async (query: object) => {
      const { status, errors } = await finish(core, { ...response, ...query });
      return [status, errors];
    };
    assert.deepEqual(await ask({ client_nonce: "other" }), [400, ["invalid client_nonce"]]);
    assert.deepEqual(await ask({ client_nonce: "n1", state: `${response.state}A` }), expired);
    assert.deepEqual(await ask({ client_nonce: "n1" }), [200, []]);
    assert.deepEqual(await ask({ client_nonce: "n1" }), expired);
    const late = await responded(core);
    core.clock.advanceSeconds(601);
    assert.deepEqual([(await finish(core, { ...late, client_nonce: "n1" })).status], [400]);
  });

  test("what a login leaves behind is deleted after its time", async () => {
    const core = await withRole();
    demand(await finish(core, { ...(await responded(core)), client_nonce: "n1" }));
    const keys = await core.store.keys({ prefix: "", limit: 1000 });
    const record = keys.find((key) => key.includes("/browser-login/")) ?? assert.fail("nothing was stored");
    core.clock.advanceSeconds(601);
    core.startLeaderTasks();
    await core.until(() => core.store.getRaw(record) === undefined, "the login's record is gone");
    await core.stopLeaderTasks();
  });

  const rejections: [string, object, RegExp][] = [
    [
      "a claim that the role wants otherwise",
      { bound_claims: { groups: "nobody" }, oidc_scopes: "groups" },
      /"groups" does not match/,
    ],
    ["another subject", { bound_subject: "bob" }, /invalid subject/],
    ["another audience", { bound_audiences: "shop" }, /audience/],
  ];
  for (const [what, role, reason] of rejections) {
    test(`a user with ${what} is refused`, async () => {
      const core = await withRole(role);
      const { status, errors } = await finish(core, { ...(await responded(core)), client_nonce: "n1" });
      assert.equal(status, 400);
      assert.match(errors.join(), reason);
    });
  }

  for (const method of ["client_secret_basic", "client_secret_post"]) {
    test(`a client that is registered for ${method} gets in, and is asked for its secret that way from then on`, async () => {
      const client = { token_endpoint_auth_method: method, client_secret: "s/ecret+with %" };
      await using strict = await TestProvider.start({ redirectUris: [REDIRECT], client });
      const config = { oidc_discovery_url: strict.url, oidc_client_secret: client.client_secret };
      const core = await withRole({}, config);
      demand(await finish(core, { ...(await responded(core)), client_nonce: "n1" }));
      const exchanges = () => strict.asked.filter((path) => path === "/token").length;
      const before = exchanges();
      demand(await finish(core, { ...(await responded(core)), client_nonce: "n1" }));
      assert.equal(exchanges(), before + 1);
    });
  }

  test("a wrong code is refused, and another login's code too", async () => {
    const core = await withRole();
    const [mine, other] = [await responded(core), await responded(core)];
    for (const code of ["made-up", other.code]) {
      const { status, errors } = await finish(core, { state: mine.state, code, client_nonce: "n1" });
      assert.deepEqual(
        [status, errors],
        [400, ['Vault login failed. Error exchanging oidc code: "invalid_grant".']],
      );
    }
  });

  test("who gave a password at the provider too long ago does not get in", async () => {
    const core = await withRole({ max_age: 10 });
    const response = await responded(core);
    core.clock.advanceSeconds(120);
    const { status, errors } = await finish(core, { ...response, client_nonce: "n1" });
    assert.equal(status, 400);
    assert.match(errors.join(), /not authenticated at the provider within max_age/);
  });

  test("the browser is sent only where the role allows it", async () => {
    const core = await withRole();
    const address = async (redirect_uri: string) => (await begin(core, { redirect_uri })).data.auth_url;
    assert.notEqual(await address("http://localhost:9999/oidc/callback"), "");
    assert.notEqual(await address(`${PAGE}?namespace=team`), "");
    assert.notEqual(await address(DIRECT.replace("/oidc/oidc/", "/oidc//oidc/")), "");
    for (const uri of [
      "http://localhost:8250/other",
      "https://evil.test/oidc/callback",
      `${PAGE}/x`,
      "nonsense",
    ]) {
      assert.equal(await address(uri), "", uri);
    }
  });

  test("a direct callback asks the user before the client that polls gets the token (CVE-2026-33757)", async () => {
    const core = await withRole({ callback_mode: "direct" });
    const { data } = await begin(core, { redirect_uri: DIRECT });
    const poll = () => core.post(`${MOUNT}/oidc/poll`, { state: data.state, client_nonce: "n1" }, null);
    assert.deepEqual((await poll()).errors, ["authorization_pending"]);
    const { url } = await logInByBrowser(data.auth_url, "ann");
    const query = Object.fromEntries(url.searchParams);
    const question = await finish(core, query);
    assert.match(question.body, new RegExp(`127\\.0\\.0\\.1.*${data.user_code}`, "s"));
    assert.deepEqual((await poll()).errors, ["authorization_pending"]);
    assert.match((await finish(core, { ...query, confirmation: "yes" })).body, /You are logged in/);
    assert.equal((await core.post(`${MOUNT}/oidc/poll`, { state: data.state }, null)).status, 400);
    assert.deepEqual((await poll()).auth.token_policies, ["default", "web"]);
    assert.equal((await poll()).status, 400);
  });

  test("a page repeats the provider's words as text only (CVE-2026-33758)", async () => {
    const core = await withRole({ callback_mode: "direct" });
    const { data } = await begin(core, { redirect_uri: DIRECT });
    const script = "<script>alert(1)</script>";
    const page = await finish(core, { state: data.state, code: `">${script}` });
    const failure = await finish(core, { state: data.state, error: script, error_description: script });
    assert.equal(failure.status, 400);
    for (const { body } of [page, failure]) assert.doesNotMatch(body, /<script/);
    const { errors } = await core.post(`${MOUNT}/oidc/poll`, { state: data.state, client_nonce: "n1" }, null);
    assert.match(errors.join(), /An unknown error occurred/);
  });

  test("a user logs in with another device", async () => {
    const core = await withRole({ callback_mode: "device" });
    const { data } = await begin(core);
    const poll = () => core.post(`${MOUNT}/oidc/poll`, { state: data.state, client_nonce: "n1" }, null);
    assert.deepEqual((await poll()).errors, ["authorization_pending"]);
    await logInByBrowser(data.auth_url, "ann");
    const { status, auth, errors } = await poll();
    assert.equal(status, 200, errors.join());
    assert.deepEqual(auth.metadata, { role: "web" });
    assert.equal((await poll()).status, 400);
  });

  test("an answer that the provider posts is kept for the web page that comes for the token", async () => {
    const core = await withRole({}, { oidc_response_mode: "form_post" });
    const { data } = await begin(core, { redirect_uri: PAGE, client_nonce: "" });
    const arrival = await logInByBrowser(data.auth_url, "ann");
    assert.equal(arrival.url.href, DIRECT);
    const posted = await core.post(`${MOUNT}/oidc/callback`, { ...arrival.posted }, null);
    assert.match(posted.body, /content="0;url=\/ui\/vault\/auth\/oidc\/oidc\/callback\?state=/);
    const response = { state: arrival.posted?.state, code: "no_code" };
    assert.equal((await finish(core, response)).status, 200);
    assert.equal((await finish(core, response)).status, 400);
  });

  test("a provider that is away or answers garbage is named as the fault, and the user begins again", async () => {
    await using own = await TestProvider.start({ redirectUris: [REDIRECT] });
    const core = await withRole({}, { oidc_discovery_url: own.url });
    const response = await responded(core);
    own.isAway = true;
    const away = await finish(core, { ...response, client_nonce: "n1" });
    assert.equal(away.status, 502);
    assert.match(away.errors.join(), /the response of the OpenID provider is invalid/);
    const config = await core.post(`${MOUNT}/config`, { ...CLIENT, oidc_discovery_url: own.url });
    assert.match(config.errors.join(), /error checking oidc discovery URL/);
    own.isAway = false;
    demand(await finish(core, { ...response, client_nonce: "n1" }));
  });

  test("nothing secret is logged, however much the role logs", async () => {
    const core = await withRole({
      verbose_oidc_logging: true,
      groups_claim: "groups",
      oidc_scopes: "groups",
    });
    const response = await responded(core);
    const { auth } = await finish(core, { ...response, client_nonce: "n1" });
    const log = JSON.stringify(core.logger.lines);
    assert.match(log, /claims of the OpenID provider.*ops/);
    for (const secret of [
      response.code,
      response.state,
      auth.client_token,
      CLIENT.oidc_client_secret,
      "eyJ",
    ]) {
      assert.ok(!log.includes(secret));
    }
    assert.doesNotMatch(JSON.stringify((await core.get(`${MOUNT}/config`)).data), /client-secret/);
  });

  test("a mount that knows only the provider's address takes its tokens", async () => {
    const core = await withRole(
      { role_type: "jwt", bound_subject: "job" },
      { oidc_client_id: "", oidc_client_secret: "" },
    );
    assert.equal((await begin(core)).status, 400);
    const { errors } = await core.post(
      `${MOUNT}/login`,
      { role: "web", jwt: "eyJhbGciOiJSUzI1NiJ9.e30.AAAA" },
      null,
    );
    assert.match(errors.join(), /no known key/);
    assert.ok(provider.asked.includes("/jwks"));
  });
});

function demand({ status, errors }: TestResponse): void {
  assert.ok(status < 300, `${status}: ${errors.join()}`);
}
