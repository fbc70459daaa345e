// The services from which a machine gets its Azure and Google Cloud tokens.
import assert from "node:assert/strict";
import { Socket } from "node:net";
import { test } from "node:test";
import { azureTokenSource } from "#integrations/clouds/azure/azure-token.ts";
import { CloudAccount, type Granted } from "#integrations/clouds/cloud-account.ts";
import { fromFederation } from "#integrations/clouds/gcp/gcp-federation.ts";
import { gcpTokenSource } from "#integrations/clouds/gcp/gcp-token.ts";
import { signedGcpLogin } from "#integrations/clouds/gcp/login-identity.ts";
import { Secret } from "#lib/base/secret.ts";
import { cloudContext } from "#test/cloud-context.ts";
import { FakeVault } from "#test/fakes/fake-vault.ts";

const GRANT = { access_token: "token", expires_in: 3600 };
const AZURE = {
  resource: "https://vault.azure.net",
  authority: "http://127.0.0.1:1",
  clientId: undefined,
  tenantId: undefined,
  clientSecret: undefined,
  federatedTokenFile: undefined,
  metadataAddress: undefined,
};
const google = (metadataAddress: string) =>
  gcpTokenSource({ accountKey: undefined, metadataAddress }, "", cloudContext()).obtain();
const azure = (metadataAddress: string) =>
  azureTokenSource({ ...AZURE, metadataAddress }, cloudContext()).obtain();

test("a token may take longer than the probe for its service", async () => {
  await using slow = await FakeVault.start((_request, response) => {
    setTimeout(() => response.end(JSON.stringify(GRANT)), 1200);
    return undefined;
  });
  const { address } = slow;
  const header = { kind: "value", secret: Secret.ofText("header") } as const;
  const identity = { url: address, header, keyFolder: "" };
  const [login, ...tokens] = await Promise.all([
    signedGcpLogin({ identity: { kind: "machine" }, role: "web", metadataAddress: address }, cloudContext()),
    google(address),
    azure(address),
    azureTokenSource({ ...AZURE, identity }, cloudContext()).obtain(),
  ]);
  assert.equal(login, JSON.stringify(GRANT));
  assert.deepEqual(
    tokens.map(({ value }) => value),
    ["token", "token", "token"],
  );
});

test("a service that accepts no connection is given up after a second", async (t) => {
  const pending = setInterval(() => {}, 1000);
  t.after(() => clearInterval(pending));
  // As with a firewall that drops packets.
  t.mock.method(Socket.prototype, "connect", function (this: Socket) {
    return Object.assign(this, { connecting: true });
  });
  const absent = { message: /did not respond within 1 s/ };
  await Promise.all([google, azure].map((ask) => assert.rejects(ask("http://127.0.0.1:1"), absent)));
});

test("a service that fails for a while is asked again", async () => {
  let statuses: number[] = [];
  await using service = await FakeVault.start(() => ({ status: statuses.shift() ?? 200, json: GRANT }));
  statuses = [503, 429];
  assert.equal((await google(service.address)).value, "token");
  statuses = [410, 410, 429, 500, 410];
  assert.equal((await azure(service.address)).value, "token");
});

test("a slow renewal does not hold up calls while the old token is valid", async () => {
  let nowMs = 0;
  const renewal = Promise.withResolvers<Granted<string>>();
  const grants = [Promise.resolve({ value: "old", endsAtMs: 3_600_000 }), renewal.promise];
  const source = {
    files: [],
    isAboutCredentials: () => false,
    obtain: () => grants.shift() ?? assert.fail(),
  };
  const account = new CloudAccount<string>(
    source,
    cloudContext(() => nowMs),
  );
  await account.credentials();
  nowMs = 3_400_000;
  assert.equal(await account.credentials(), "old");
  renewal.resolve({ value: "new", endsAtMs: 7_200_000 });
  await renewal.promise;
  assert.equal(await account.credentials(), "new");
});

test("a federation file for AWS is rejected by name", async () => {
  await using service = await FakeVault.start(() => ({ json: GRANT }));
  const file = {
    token_url: service.address,
    audience: "pool",
    subject_token_type: "urn:ietf:params:aws:token-type:aws4_request",
    credential_source: { environment_id: "aws1", url: service.address },
  };
  await assert.rejects(fromFederation(file, "", cloudContext()), /`environment_id`.* is not supported/);
});
