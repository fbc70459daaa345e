// Azure and Google Cloud auto-auth, against in-memory mocks.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { logInByCloud } from "#apps/agent/login/cloud-login.ts";
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import type { EgressExchangeRequest } from "#sdk/logical/egress.ts";
import { agentSettings } from "#test/agent-settings.ts";

const folder = mkdtempSync(join(tmpdir(), "coffer-auto-auth-"));
after(() => rmSync(folder, { recursive: true }));

/** By the last word of the URL's path. */
const RESPONSES: Readonly<Record<string, string>> = {
  token: '{"access_token":"access"}',
  instance:
    '{"compute":{"name":"vm","resourceGroupName":"group","subscriptionId":"sub","vmScaleSetName":""}}',
  identity: "of-machine\n",
  email: "robot@example.com",
  signJwt: '{"signedJwt":"signed"}',
};

async function logIn(type: string, config: string, environment: Record<string, string> = {}) {
  const text = `auto_auth {
    method "${type}" { config = { role = "web", metadata_endpoint = "http://mock.test", ${config} } }
    sink "file" { config = { path = "${folder}/token" } }
  }`;
  const method = agentSettings(folder, text, environment).autoAuth?.method;
  assert.ok(method?.credentials);
  const sent: { url: string; body: string }[] = [];
  const exchange = async ({ url, body }: EgressExchangeRequest) => {
    sent.push({ url: decodeURIComponent(url), body: body ? decodeURIComponent(utf8Text(body)) : "" });
    return {
      status: 200,
      headers: {},
      bytes: utf8(RESPONSES[new URL(url).pathname.split(/[/:]/).at(-1) ?? ""] ?? ""),
    };
  };
  const context = { egress: { exchange, close: () => {} }, pause: async () => {}, wallMs: () => 0 };
  return { body: await logInByCloud(method.credentials, method.config, (task) => task(context)), sent };
}

const APPLICATION = { AZURE_TENANT_ID: "tenant", AZURE_CLIENT_ID: "app", AZURE_CLIENT_SECRET: "secret" };

test("azure logs in with the configured managed identity and names its machine", async () => {
  const { body, sent } = await logIn("azure", 'resource = "api://vault", object_id = "one"', APPLICATION);
  assert.deepEqual(body, {
    role: "web",
    jwt: "access",
    subscription_id: "sub",
    resource_group_name: "group",
    vm_name: "vm",
    vmss_name: "",
  });
  assert.equal(
    sent[0]?.url,
    "http://mock.test/metadata/identity/oauth2/token?api-version=2018-02-01&resource=api://vault&object_id=one",
  );
});

test("azure uses the environment's application on request", async () => {
  const { sent } = await logIn(
    "azure",
    'resource = "a", scope = "b/.default", authenticate_from_environment = true',
    APPLICATION,
  );
  assert.equal(
    sent[0]?.body,
    "grant_type=client_credentials&client_id=app&scope=b/.default&client_secret=secret",
  );
});

test("gcp logs in with the instance's full identity token", async () => {
  const { body, sent } = await logIn("gcp", 'type = "gce"');
  assert.deepEqual(body, { role: "web", jwt: "of-machine" });
  assert.match(sent[0]?.url ?? "", /default\/identity\?audience=https:\/\/vault\/web&format=full$/);
});

test("gcp has IAM sign a token for the machine's service account", async () => {
  const { body, sent } = await logIn("gcp", 'type = "iam", jwt_exp = 5');
  assert.equal(body.jwt, "signed");
  assert.deepEqual(JSON.parse(JSON.parse(sent.at(-1)?.body ?? "").payload), {
    aud: "http://vault/web",
    sub: "robot@example.com",
    exp: 300,
  });
});

test("gcp takes credentials as JSON, like Vault Agent", async () => {
  const user = { type: "authorized_user", client_id: "a", client_secret: "b", refresh_token: "c" };
  const credentials = JSON.stringify(JSON.stringify(user, null, 1));
  const { sent } = await logIn(
    "gcp",
    `type = "iam", service_account = "ci@example.com", credentials = ${credentials}`,
  );
  assert.match(sent[0]?.body ?? "", /refresh_token=c/);
  assert.match(sent[1]?.url ?? "", /ci@example.com:signJwt$/);
});
