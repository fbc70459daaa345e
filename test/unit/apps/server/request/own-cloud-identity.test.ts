// What the server finds out about itself at each cloud, by the variables and services that the clouds' own tools use.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { cloudIdentityIn, ownCloudIdentity } from "#apps/server/request/own-cloud-identity.ts";
import { gcpKeySource } from "#integrations/clouds/gcp/gcp-token.ts";
import { CLIENT_SECRET, FakeAzure } from "#test/azure/fake-azure.ts";
import { connectOnlyTo } from "#test/core-harness/connect-only-to.ts";
import { FakeGcp } from "#test/gcp/fake-gcp.ts";

const azure = await FakeAzure.start();
const gcp = await FakeGcp.start();
const folder = mkdtempSync(join(tmpdir(), "coffer-test-"));
after(async () => {
  await azure[Symbol.asyncDispose]();
  await gcp[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true });
});

/** Nothing but the fakes is reached. */
function identityBy(variables: Record<string, string>) {
  const egress = connectOnlyTo([azure.address, gcp.address]);
  return ownCloudIdentity({ egress, pause: async () => {}, wallMs: Date.now }, variables);
}

const WANTED = {
  resource: "https://vault.azure.net",
  authority: "https://login.microsoftonline.com",
  tenantId: "tenant",
  clientId: "application",
};

test("a machine of Azure, a pod with a federated token and an application have tokens", async () => {
  writeFileSync(join(folder, "token"), azure.federatedToken);
  const places = {
    machine: { AZURE_POD_IDENTITY_AUTHORITY_HOST: azure.address },
    service: { IDENTITY_ENDPOINT: `${azure.address}/msi/token`, IDENTITY_HEADER: azure.identityHeader },
    pod: { AZURE_AUTHORITY_HOST: azure.address, AZURE_FEDERATED_TOKEN_FILE: join(folder, "token") },
    application: { AZURE_AUTHORITY_HOST: azure.address, AZURE_CLIENT_SECRET: CLIENT_SECRET },
  };
  for (const [place, variables] of Object.entries(places)) {
    const token = await identityBy(variables).azureToken?.(WANTED);
    assert.ok(token && azure.tokens.has(token.value), place);
  }
});

test("a machine of Google Cloud, a key file and a token of another provider have tokens", async () => {
  const file = (name: string, text: string) => {
    writeFileSync(join(folder, name), text);
    return { GOOGLE_APPLICATION_CREDENTIALS: join(folder, name) };
  };
  writeFileSync(join(folder, "subject"), gcp.foreignToken);
  const places = {
    machine: { GCE_METADATA_HOST: new URL(gcp.address).host },
    user: file("user.json", gcp.userFile),
    federation: file("federation.json", gcp.federationFile({ file: join(folder, "subject") })),
  };
  for (const [place, variables] of Object.entries(places)) {
    const token = await identityBy(variables).googleToken?.();
    assert.ok(token && gcp.tokens.has(token.value), place);
  }
});

test("a server without an identity says where it has looked", async () => {
  const nowhere = identityBy({
    AZURE_POD_IDENTITY_AUTHORITY_HOST: "off",
    GCE_METADATA_HOST: "off",
    AWS_EC2_METADATA_DISABLED: "true",
  });
  await assert.rejects(async () => nowhere.azureToken?.(WANTED), /there are no credentials for Azure/);
  await assert.rejects(async () => nowhere.googleToken?.(), /there are no credentials for Google Cloud/);
  await assert.rejects(async () => nowhere.awsKeys?.(), /there are no credentials for AWS/);
});

test("only the root namespace is offered the server's identities", () => {
  const own = identityBy({});
  assert.equal(cloudIdentityIn("root", own), own);
  assert.deepEqual(Object.keys(cloudIdentityIn("team", own)), ["awsEnvironment"]);
});

test("a key from the API cannot be a federation file, which would read the server's files", async () => {
  const context = { egress: connectOnlyTo([]), pause: async () => {}, wallMs: Date.now };
  const source = gcpKeySource('{"type":"external_account"}', "scope", context);
  await assert.rejects(source.obtain(), /this type of credential file is not supported/);
});
