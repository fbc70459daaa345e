import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import type { AzureCredentialSettings } from "#integrations/clouds/azure/azure-settings.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { Secret } from "#lib/base/secret.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
import { AZUREKEYVAULT, openAzureKeyVaultSeal } from "#seals/azurekeyvault/azurekeyvault-seal.ts";
import type { AzureKeyVaultSettings } from "#seals/azurekeyvault/azurekeyvault-settings.ts";
import type { EnvelopeSeal } from "#seals/envelope-seal.ts";
import type { Seal } from "#seals/seal.ts";
import { CLIENT_SECRET, FakeAzure } from "#test/azure/fake-azure.ts";
import { cloudContext } from "#test/cloud-context.ts";
import { nonceOfEnvelope } from "#test/nonce-of-envelope.ts";
import { runSealContract } from "../../../conformance/seal-contract.ts";

const azure = await FakeAzure.start();
const other = await FakeAzure.start();
const folder = mkdtempSync(join(tmpdir(), "coffer-azure-"));
after(async () => {
  await azure[Symbol.asyncDispose]();
  await other[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true, force: true });
});

const secret = (text = CLIENT_SECRET) => ({ kind: "value", secret: Secret.ofText(text) }) as const;

function openSeal(
  fake = azure,
  credentials: Partial<AzureCredentialSettings> = { clientSecret: secret() },
): EnvelopeSeal<AzureKeyVaultSettings> {
  const settings = {
    endpoint: fake.address,
    keyName: "coffer",
    credentials: {
      resource: "https://vault.azure.net",
      clientId: "application",
      tenantId: "tenant",
      clientSecret: undefined,
      federatedTokenFile: undefined,
      authority: fake.address,
      metadataAddress: undefined,
      ...credentials,
    },
  };
  return openAzureKeyVaultSeal(settings, cloudContext());
}

async function reasonOf(seal: Seal): Promise<string> {
  const health = await seal.checkHealth();
  await seal.close();
  return health.healthy ? "healthy" : health.reason;
}

runSealContract({
  ...AZUREKEYVAULT,
  open: async () => openSeal(),
  openWithOtherKey: async () => openSeal(other),
  openAfterRotation: async () => {
    azure.rotate();
    return openSeal();
  },
  cutOff: () => {
    azure.fault = "hang up";
    return () => {
      azure.fault = undefined;
    };
  },
  nonceOf: (blob) => nonceOfEnvelope(blob, "azurekeyvault"),
  keyBytes: [utf8(CLIENT_SECRET), ...azure.keys.values()],
});

test("a pod's token and the machine's identity stand for a secret; what rejects is named", async () => {
  const federatedTokenFile = join(folder, "token");
  writeFileSync(federatedTokenFile, "token-of-the-pod\n");
  assert.equal(await reasonOf(openSeal(azure, { federatedTokenFile })), "healthy");
  assert.equal(await reasonOf(openSeal(azure, { metadataAddress: azure.address })), "healthy");
  assert.match(
    await reasonOf(openSeal(azure, { clientSecret: secret("wrong") })),
    /the authority at .* 401 invalid_client: AADSTS7000215/,
  );
  assert.match(await reasonOf(openSeal(azure, {})), /there are no credentials for Azure/);
  azure.fault = "denied";
  assert.match(await reasonOf(openSeal()), /Azure Key Vault at .* 403 Forbidden: The user does not have/);
  azure.fault = undefined;
});

test("a metadata service that is being updated is asked again", async () => {
  azure.updates = 2;
  assert.equal(await reasonOf(openSeal(azure, { metadataAddress: azure.address })), "healthy");
});

test("a machine without an identity says nothing about the key", async () => {
  const seal = openSeal();
  const wrapped = await seal.wrap(new Secret(randomBytes(32)), "root-key");
  await seal.close();
  assert.ok(wrapped.kind === "wrapped");
  const another = openSeal(azure, { metadataAddress: azure.address });
  azure.hasNoIdentity = true;
  const { kind } = await another.unwrap(wrapped.blob, "root-key");
  azure.hasNoIdentity = false;
  await another.close();
  assert.equal(kind, "unreachable");
});

test("App Service, Container Apps and Azure Arc give the identity that they have", async () => {
  const at = { url: `${azure.address}/msi/token`, keyFolder: folder };
  const header = secret(azure.identityHeader);
  assert.equal(await reasonOf(openSeal(azure, { identity: { ...at, header } })), "healthy");
  azure.arcKey = { path: join(folder, "proof.key"), content: "canary-of-the-arc-key" };
  writeFileSync(azure.arcKey.path, azure.arcKey.content);
  const arc = { identity: { ...at, header: undefined } };
  assert.equal(await reasonOf(openSeal(azure, arc)), "healthy");
  // A response must not have other files sent.
  for (const path of ["/etc/hostname", join(folder, "token"), `${folder}/../proof.key`]) {
    azure.arcKey = { path, content: "" };
    assert.match(await reasonOf(openSeal(azure, arc)), /names no key in /);
  }
});

test("a token that the vault no longer takes is replaced", async () => {
  const seal = openSeal();
  assert.deepEqual(await seal.checkHealth(), { healthy: true });
  azure.tokens.clear();
  assert.deepEqual(await seal.checkHealth(), { healthy: true });
  await seal.close();
});
