import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, beforeEach, test } from "node:test";
import type { AliCloudCredentialSettings } from "#integrations/clouds/alicloud/alicloud-settings.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { Secret } from "#lib/base/secret.ts";
import { ALICLOUDKMS, openAliCloudKmsSeal } from "#seals/alicloudkms/alicloudkms-seal.ts";
import type { AliCloudKmsSettings } from "#seals/alicloudkms/alicloudkms-settings.ts";
import type { EnvelopeSeal } from "#seals/envelope-seal.ts";
import type { Seal } from "#seals/seal.ts";
import { FakeAliCloud, RAM_ROLE } from "#test/alicloud/fake-alicloud.ts";
import { cloudContext } from "#test/cloud-context.ts";
import { nonceOfEnvelope } from "#test/nonce-of-envelope.ts";
import { runSealContract } from "../../../conformance/seal-contract.ts";

const cloud = await FakeAliCloud.start();
const other = await FakeAliCloud.start();
const folder = mkdtempSync(join(tmpdir(), "coffer-alicloudkms-"));
after(async () => {
  await cloud[Symbol.asyncDispose]();
  await other[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true, force: true });
});
beforeEach(() => {
  cloud.fault = undefined;
  cloud.faults = Infinity;
  cloud.skewMs = 0;
});

const SECRET = "canary-of-the-access-key-secret";
const value = (text: string) => ({ kind: "value", secret: Secret.ofText(text) }) as const;
const keys = (secret = SECRET) => ({
  id: value("LTAIEXAMPLE"),
  secret: value(secret),
  securityToken: undefined,
});

/** Every address is that of the fake: a test never asks a machine's metadata service. */
function openSeal(
  fake = cloud,
  credentials: Partial<AliCloudCredentialSettings> = { keys: keys() },
): EnvelopeSeal<AliCloudKmsSettings> {
  const sources = { keys: undefined, oidc: undefined, metadataAddress: undefined, stsEndpoint: fake.address };
  return openAliCloudKmsSeal(
    { keyId: "alias/coffer", endpoint: fake.address, credentials: { ...sources, ...credentials } },
    cloudContext(),
  );
}

async function reasonOf(seal: Seal): Promise<string> {
  const health = await seal.checkHealth();
  await seal.close();
  return health.healthy ? "healthy" : health.reason;
}

runSealContract({
  ...ALICLOUDKMS,
  open: async () => openSeal(),
  openWithOtherKey: async () => openSeal(other),
  openAfterRotation: async () => {
    cloud.rotate();
    return openSeal();
  },
  cutOff: () => {
    cloud.fault = "hang up";
    return () => {
      cloud.fault = undefined;
    };
  },
  nonceOf: (blob) => nonceOfEnvelope(blob, "alicloudkms"),
  keyBytes: [utf8(SECRET), ...cloud.keys.values()],
});

test("a pod's role (RRSA) and an instance's, and what either says when it gives none", async () => {
  const tokenFile = join(folder, "token");
  writeFileSync(tokenFile, "token-of-the-pod\n");
  const oidc = {
    roleArn: RAM_ROLE,
    providerArn: "acs:ram::1:oidc-provider/p",
    tokenFile,
    sessionName: "coffer",
  };
  assert.equal(await reasonOf(openSeal(cloud, { oidc })), "healthy");
  writeFileSync(tokenFile, "a wrong token");
  assert.match(await reasonOf(openSeal(cloud, { oidc })), /STS at .* AuthenticationFail\.OIDCToken\.Invalid/);
  assert.match(await reasonOf(openSeal(cloud, { metadataAddress: cloud.address })), /has no RAM role/);
  cloud.instanceRole = "node-role";
  assert.equal(await reasonOf(openSeal(cloud, { metadataAddress: cloud.address })), "healthy");
  assert.match(await reasonOf(openSeal(cloud, {})), /there are no credentials/);
});

test("transient errors are retried, and permanent ones are named", async () => {
  for (const fault of ["throttled", "internal", "hang up"] as const) {
    cloud.fault = fault;
    cloud.faults = 2;
    assert.equal(await reasonOf(openSeal()), "healthy");
  }
  cloud.faults = Infinity;
  for (const [fault, reason] of [
    ["throttled", /400 Rejected\.Throttling: QPS limit/],
    ["internal", /500 InternalFailure/],
    ["denied", /403 Forbidden\.NoPermission/],
  ] as const) {
    cloud.fault = fault;
    assert.match(await reasonOf(openSeal()), reason);
  }
  cloud.fault = undefined;
  assert.match(await reasonOf(openSeal(cloud, { keys: keys("wrong") })), /400 SignatureDoesNotMatch/);
  cloud.skewMs = -3600_000;
  assert.equal(await reasonOf(openSeal()), "healthy", "the service's clock is adopted");
});
