// Published metadata of well-known providers is enough for a login. Nothing is called: the answers are in this file.
import assert from "node:assert/strict";
import { test } from "node:test";
import { exportJWK, generateKeyPair, SignJWT } from "jose";
import { jwtEngine } from "#auth/jwt/jwt-engine.ts";
import { requirePublicName } from "#integrations/egress/named-by-responses.ts";
import type { EgressRequest } from "#sdk/logical/egress.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { connectOnlyTo } from "#test/core-harness/connect-only-to.ts";

const TENANT = "11111111-2222-3333-4444-555555555555";
const MICROSOFT = "https://login.microsoftonline.com";
const REDIRECT = "http://localhost:8250/oidc/callback";

interface Published {
  /** As it is configured. */
  readonly url: string;
  readonly issuer: string;
  readonly authorization: string;
  readonly token: string;
  readonly keys: string;
  readonly userinfo: string;
  /** Claims of its tokens, where their issuer is not `issuer`. */
  readonly claims?: object;
}

const microsoft = (tenant: string, issuer: string): Published => ({
  url: `${MICROSOFT}/${tenant}/v2.0`,
  issuer,
  authorization: `${MICROSOFT}/${tenant}/oauth2/v2.0/authorize`,
  token: `${MICROSOFT}/${tenant}/oauth2/v2.0/token`,
  keys: `${MICROSOFT}/${tenant}/discovery/v2.0/keys`,
  userinfo: "https://graph.microsoft.com/oidc/userinfo",
});

const providers: Readonly<Record<string, Published>> = {
  Google: {
    url: "https://accounts.google.com",
    issuer: "https://accounts.google.com",
    authorization: "https://accounts.google.com/o/oauth2/v2/auth",
    token: "https://oauth2.googleapis.com/token",
    keys: "https://www.googleapis.com/oauth2/v3/certs",
    userinfo: "https://openidconnect.googleapis.com/v1/userinfo",
    claims: { iss: "accounts.google.com" },
  },
  "Microsoft, one tenant": microsoft(TENANT, `${MICROSOFT}/${TENANT}/v2.0`),
  "Microsoft, all tenants": {
    ...microsoft("common", `${MICROSOFT}/{tenantid}/v2.0`),
    claims: { iss: `${MICROSOFT}/${TENANT}/v2.0`, tid: TENANT },
  },
};

const { publicKey, privateKey } = await generateKeyPair("RS256");
const jwks = { keys: [{ ...(await exportJWK(publicKey)), kid: "one", alg: "RS256" }] };

for (const [name, published] of Object.entries(providers)) {
  test(`${name}: a login finds its way through all hosts of the provider`, async () => {
    let nonce = "";
    const respondTo = async (url: string): Promise<object> => {
      if (url === `${published.url}/.well-known/openid-configuration`) {
        const { issuer, authorization, token, keys, userinfo } = published;
        const endpoints = { authorization_endpoint: authorization, token_endpoint: token };
        return { issuer, ...endpoints, jwks_uri: keys, userinfo_endpoint: userinfo };
      }
      if (url === published.keys) return jwks;
      if (url === published.userinfo) return { sub: "ann", email: "ann@example.org" };
      assert.equal(url, published.token);
      const claims = { iss: published.issuer, sub: "ann", aud: "coffer", nonce, ...published.claims };
      const token = new SignJWT(claims).setProtectedHeader({ alg: "RS256", kid: "one" }).setIssuedAt();
      const idToken = await token.setExpirationTime("1h").sign(privateKey);
      return { access_token: "a", token_type: "Bearer", id_token: idToken };
    };
    const request = async ({ url, namedBy }: EgressRequest) => {
      if (namedBy !== undefined && new URL(namedBy).host !== new URL(url).host)
        requirePublicName(url, namedBy);
      return { status: 200, text: JSON.stringify(await respondTo(url)), contentType: "application/json" };
    };
    const mounts = [{ path: "auth/oidc/", type: "oidc" }];
    const outside = () => ({ ...connectOnlyTo([]), request });
    const core = await aCore({ engines: [jwtEngine], mounts, egress: outside });
    core.clock.advanceMs(Date.now() - core.clock.wallMs());
    const config = { oidc_discovery_url: published.url, oidc_client_id: "coffer", oidc_client_secret: "s" };
    assert.equal((await core.post("auth/oidc/config", config)).status, 204);
    await core.post("auth/oidc/role/web", { user_claim: "email", allowed_redirect_uris: REDIRECT });
    const { data } = await core.post(
      "auth/oidc/oidc/auth_url",
      { role: "web", redirect_uri: REDIRECT },
      null,
    );
    const address = new URL(data.auth_url);
    assert.equal(address.origin + address.pathname, published.authorization);
    nonce = address.searchParams.get("nonce") ?? "";
    const query = { state: address.searchParams.get("state") ?? "", code: "c" };
    const response = await core.request({
      method: "GET",
      path: "auth/oidc/oidc/callback",
      query,
      token: null,
    });
    assert.equal(response.status, 200, response.errors.join());
    assert.equal(response.auth.metadata.role, "web");
  });
}

test("Google's name for the page of another device is understood, and how long it waits for the user", async () => {
  const { url: issuer, authorization, token, keys } = providers.Google ?? assert.fail("Google is gone");
  const request = async ({ url }: EgressRequest) => {
    const device = "https://oauth2.googleapis.com/device/code";
    const endpoints = { authorization_endpoint: authorization, token_endpoint: token, jwks_uri: keys };
    const begun = { device_code: "d", user_code: "ABCD", expires_in: 1800, interval: 5 };
    const response =
      url === device
        ? { ...begun, verification_url: "https://www.google.com/device" }
        : url === keys
          ? jwks
          : { issuer, ...endpoints, device_authorization_endpoint: device };
    const isPending = url === token;
    const text = JSON.stringify(isPending ? { error: "authorization_pending" } : response);
    return { status: isPending ? 428 : 200, text, contentType: "application/json" };
  };
  const mounts = [{ path: "auth/oidc/", type: "oidc" }];
  const core = await aCore({
    engines: [jwtEngine],
    mounts,
    egress: () => ({ ...connectOnlyTo([]), request }),
  });
  const config = { oidc_discovery_url: issuer, oidc_client_id: "coffer", oidc_client_secret: "s" };
  await core.post("auth/oidc/config", config);
  const role = { user_claim: "email", allowed_redirect_uris: REDIRECT, callback_mode: "device" };
  await core.post("auth/oidc/role/web", role);
  const { data, errors } = await core.post(
    "auth/oidc/oidc/auth_url",
    { role: "web", client_nonce: "n" },
    null,
  );
  assert.equal(data?.auth_url, "https://www.google.com/device", errors.join());
  assert.deepEqual([data.user_code, data.poll_interval], ["ABCD", "5"]);
  const poll = () => core.post("auth/oidc/oidc/poll", { state: data.state, client_nonce: "n" }, null);
  core.clock.advanceSeconds(1790);
  assert.deepEqual((await poll()).errors, ["authorization_pending"]);
  core.clock.advanceSeconds(20);
  assert.match((await poll()).errors.join(), /Expired or missing OAuth state/);
});
