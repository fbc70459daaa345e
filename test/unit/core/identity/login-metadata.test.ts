// Clients that share an entity alias each keep the metadata of their own login.
import assert from "node:assert/strict";
import { test } from "node:test";
import { decodeJwt } from "jose";
import { approleEngine } from "#auth/approle/approle-engine.ts";
import { loginAliasOf } from "#core/model/login-alias.ts";
import { writePolicy } from "#core/policies/policy-store.ts";
import { credentialEntry } from "#core/tokens/token-identifier.ts";
import { kvEngine } from "#engines/kv/kv-engine.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { principalOf } from "../tokens/stage/token-state.ts";
import { accessorOf } from "./stage/identity-core.ts";

const HOSTS = ["web", "billing"];

/** An AppRole whose hosts may write the path that the template names. */
async function hosts(role: object = {}, field = "metadata.host") {
  const core = await aCore({
    engines: [approleEngine, kvEngine],
    mounts: [
      { path: "identity/", type: "identity" },
      { path: "auth/approle/", type: "approle" },
      { path: "kv/", type: "kv" },
    ],
    policyTexts: {},
  });
  const template = `{{identity.entity.aliases.${accessorOf(core, "approle")}.${field}}}`;
  const text = [`kv/${template}`, "auth/token/*", "identity/oidc/*"]
    .map((path) => `path "${path}" { capabilities = ["create", "update", "read"] }`)
    .join("\n");
  const policy = { name: "own", text, version: 1, casRequired: false, modifiedAtMs: 0 };
  await core.node.turns.during(core.thread.transactor.run((changes) => writePolicy(changes, "root", policy)));
  await core.post("auth/approle/role/hosts", { role_id: "hosts", token_policies: "own", ...role });
  const logIn = async (host?: string): Promise<string> => {
    const metadata = host ? { host } : {};
    const { secret_id } = (await core.post("auth/approle/role/hosts/secret-id", { metadata })).data;
    return (await core.post("auth/approle/login", { role_id: "hosts", secret_id })).auth.client_token;
  };
  const writable = async (token: string) => {
    const responses = await Promise.all(HOSTS.map((host) => core.post(`kv/${host}`, { a: 1 }, token)));
    return HOSTS.filter((_, at) => responses[at]?.status === 204);
  };
  return { core, template, logIn, writable };
}

for (const token_type of ["service", "batch"])
  test(`a later login does not change the paths of a ${token_type} token`, async () => {
    const { logIn, writable } = await hosts({ token_type });
    const tokens = [await logIn(), await logIn("web"), await logIn("billing")];
    assert.deepEqual(await Promise.all(tokens.map(writable)), [[], ["web"], ["billing"]]);
  });

for (const type of ["service", "batch"])
  test(`a ${type} child has the metadata of its parent's login, and not its own`, async () => {
    const { core, logIn, writable } = await hosts();
    const parent = await logIn("web");
    await logIn("billing");
    const { auth } = await core.post("auth/token/create", { type, meta: { host: "billing" } }, parent);
    assert.deepEqual(await writable(auth.client_token), ["web"]);
  });

test("a renewal keeps the metadata of the login", async () => {
  const { core, logIn, writable } = await hosts();
  const token = await logIn("web");
  await logIn("billing");
  assert.equal((await core.post("auth/token/renew-self", {}, token)).status, 200);
  assert.deepEqual(await writable(token), ["web"]);
});

test("a later login does not change the alias_metadata that a token's role gave", async () => {
  const { core, logIn, writable } = await hosts({ alias_metadata: { host: "web" } }, "custom_metadata.host");
  const token = await logIn();
  await core.post("auth/approle/role/hosts", { alias_metadata: { host: "billing" } });
  await logIn();
  assert.deepEqual(await writable(token), ["web"]);
});

test("a delegation has the metadata of its login, and without its token only what is still current", async () => {
  const { core, logIn } = await hosts();
  const { delegations } = core.thread.tokens;
  const token = await logIn("web");
  const by = delegations.delegatorOf(principalOf(core, token));
  const holder = { namespace: "root", namespacePath: "", entityId: "" };
  const reached = () => {
    core.thread.cache.refresh();
    const gives = (host: string) => ({ paths: [`kv/${host}`], capabilities: ["read"] as const });
    return HOSTS.filter((host) => delegations.reachOf({ by, gives: gives(host) }, holder) === "all");
  };
  await logIn("billing");
  assert.deepEqual(reached(), ["web"]);
  await core.post("auth/token/revoke", { token });
  assert.deepEqual(reached(), []);
});

test("an identity token has the metadata of its caller's login", async () => {
  const { core, template, logIn } = await hosts();
  await core.post("identity/oidc/key/k", { allowed_client_ids: "*", algorithm: "ES256" });
  await core.post("identity/oidc/role/r", { key: "k", template: `{"host": ${template}}` });
  const token = await logIn("web");
  await logIn("billing");
  assert.equal(decodeJwt((await core.get("identity/oidc/token/r", token)).data.token).host, "web");
});

test("the OIDC provider reports the metadata of the login that authorized the application", async () => {
  const { core, template, logIn } = await hosts();
  const [provider, redirect_uri] = ["identity/oidc/provider/p", "https://app.example/back"];
  await core.post("identity/oidc/scope/host", { template: `{"host": ${template}}` });
  await core.post(provider, { allowed_client_ids: "*", scopes_supported: "host" });
  await core.post("identity/oidc/client/app", { redirect_uris: redirect_uri, assignments: "allow_all" });
  const { client_id, client_secret } = (await core.get("identity/oidc/client/app")).data;
  const request = { client_id, redirect_uri, scope: "openid host", response_type: "code", state: "s" };
  const { code } = (await core.post(`${provider}/authorize`, request, await logIn("web"))).body;
  await logIn("billing");
  const grant = { grant_type: "authorization_code", code, redirect_uri, client_id, client_secret };
  const { id_token, access_token } = (await core.post(`${provider}/token`, grant)).body;
  const { body } = await core.get(`${provider}/userinfo`, access_token);
  assert.deepEqual([decodeJwt(id_token).host, body.host], ["web", "web"]);
});

test("an AppRole login without a record uses its token's metadata, and no other token does", () => {
  const entry = {
    ...credentialEntry({ name: "", policies: [] }, 0),
    namespace: "root",
    metadata: { host: "web" },
  };
  const metadataAt = (mountAccessor: string) =>
    loginAliasOf({ ...entry, login: { mountAccessor, mountUuid: "", internal: {} } })?.metadata;
  assert.deepEqual(
    [metadataAt("auth_approle_0123abcd"), metadataAt("auth_kubernetes_0123abcd"), loginAliasOf(entry)],
    [{ host: "web" }, undefined, undefined],
  );
});

test("a login without alias_metadata does not get that of another login", async () => {
  const { core, logIn, writable } = await hosts({}, "custom_metadata.host");
  const earlier = await logIn();
  await core.post("auth/approle/role/hosts", { alias_metadata: { host: "web" } });
  const withValue = await logIn();
  await core.post("auth/approle/role/hosts", { alias_metadata: {} });
  assert.deepEqual(await Promise.all([earlier, withValue, await logIn()].map(writable)), [[], ["web"], []]);
});
