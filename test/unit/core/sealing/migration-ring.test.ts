// The root key moves through every kind of seal and back to shares, by the keys that users had from the beginning.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { SEAL_CONFIG_KEY, sealConfigRecord } from "#core/sealing/seal-records.ts";
import { Secret } from "#lib/base/secret.ts";
import { openAliCloudKmsSeal } from "#seals/alicloudkms/alicloudkms-seal.ts";
import { openAwsKmsSeal } from "#seals/awskms/awskms-seal.ts";
import { openAzureKeyVaultSeal } from "#seals/azurekeyvault/azurekeyvault-seal.ts";
import { openGcpCkmsSeal } from "#seals/gcpckms/gcpckms-seal.ts";
import type { Seal } from "#seals/seal.ts";
import { SealSet } from "#seals/seal-set.ts";
import { openStaticSeal } from "#seals/static-seal.ts";
import { TransitSeal } from "#seals/transit/transit-seal.ts";
import { FakeAliCloud } from "#test/alicloud/fake-alicloud.ts";
import { FakeAws } from "#test/aws/fake-aws.ts";
import { CLIENT_SECRET, FakeAzure } from "#test/azure/fake-azure.ts";
import { cloudContext } from "#test/cloud-context.ts";
import { GuardedNode } from "#test/core-harness/guarded-node.ts";
import { FakeTransitPeer } from "#test/fakes/fake-transit-peer.ts";
import { FakeGcp, KEY_NAME } from "#test/gcp/fake-gcp.ts";

const folder = mkdtempSync(join(tmpdir(), "coffer-ring-"));
const fakes = {
  aws: await FakeAws.start(),
  cloud: await FakeAliCloud.start(),
  azure: await FakeAzure.start(),
  gcp: await FakeGcp.start(),
  peer: await FakeTransitPeer.start(),
};
after(async () => {
  for (const fake of Object.values(fakes)) await fake[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true, force: true });
});

const value = (text: string) => ({ kind: "value", secret: Secret.ofText(text) }) as const;
const none = { metadataAddress: undefined, webIdentity: undefined, container: undefined, oidc: undefined };

/** Each with the fake on this machine that stands for its service. */
function sealsOf({ clock, logger }: GuardedNode["node"]): Seal[] {
  const { aws, cloud, azure, gcp, peer } = fakes;
  const sharedFile = {
    credentialsPath: undefined,
    configPath: undefined,
    profile: "default",
    isRequired: false,
  };
  const awsKeys = {
    id: value("AKIDEXAMPLE"),
    secret: value("canary-of-the-secret-access-key"),
    sessionToken: undefined,
  };
  const aliKeys = {
    id: value("LTAIEXAMPLE"),
    secret: value("canary-of-the-access-key-secret"),
    securityToken: undefined,
  };
  const file = join(folder, "account.json");
  writeFileSync(file, gcp.keyFile);
  return [
    openStaticSeal(
      { currentKeyId: "a", currentKey: "5c".repeat(32) },
      { sources: { environment: {}, readFile: () => assert.fail("no file") }, onWarning: () => {} },
    ),
    openAwsKmsSeal(
      {
        keyId: "alias/coffer",
        region: aws.region,
        endpoint: aws.address,
        credentials: { ...none, keys: awsKeys, sharedFile, stsEndpoint: aws.address },
      },
      cloudContext(),
    ),
    openAliCloudKmsSeal(
      {
        keyId: "alias/coffer",
        endpoint: cloud.address,
        credentials: { ...none, keys: aliKeys, stsEndpoint: cloud.address },
      },
      cloudContext(),
    ),
    new TransitSeal(
      {
        address: peer.address,
        namespace: undefined,
        mountPath: "transit",
        keyName: "autounseal",
        login: { method: "token", token: value("canary-of-the-token-for-the-peer") },
        renewsToken: true,
        tls: {},
      },
      { clock, pause: clock.pause, logger },
    ),
    openAzureKeyVaultSeal(
      {
        endpoint: azure.address,
        keyName: "coffer",
        credentials: {
          resource: "https://vault.azure.net",
          clientId: "application",
          tenantId: "tenant",
          clientSecret: value(CLIENT_SECRET),
          federatedTokenFile: undefined,
          authority: azure.address,
          metadataAddress: undefined,
        },
      },
      cloudContext(),
    ),
    openGcpCkmsSeal(
      {
        keyName: KEY_NAME,
        endpoint: gcp.address,
        credentials: { accountKey: { kind: "file", path: file }, metadataAddress: undefined },
      },
      cloudContext(),
    ),
  ];
}

test("through static, AWS, Alibaba Cloud, transit, Azure, Google and two at once to shares", async () => {
  const guarded = await GuardedNode.initialised();
  const { node } = guarded;
  const ring = sealsOf(node);
  const both = new SealSet(
    ring.slice(0, 2).map((seal) => ({ name: seal.type, seal })),
    node.clock.pause,
  );
  const typeNow = () =>
    sealConfigRecord.decode(node.disk.store.get(SEAL_CONFIG_KEY)?.value ?? new Uint8Array()).type;
  let before: Seal = guarded.seal;
  for (const next of [...ring, both, undefined]) {
    const migration = guarded.migration(next, before);
    const manager = guarded.sealManagerFor(next, migration);
    for (const key of guarded.recoveryKeys) await manager.submit(key, "migrate");
    const type = next?.type ?? "shamir";
    await guarded.until(`it is under ${type}`, () => typeNow() === type);
    assert.equal(manager.isSealed, false);
    await migration.stop();
    await manager.seal();
    if (next) {
      assert.equal(await guarded.sealManagerFor(next, guarded.migration(next)).unsealItself(), undefined);
      await guarded.sealManagerFor(next, guarded.migration(next)).seal();
      before = next;
    }
  }
  const people = guarded.sealManagerFor(undefined, guarded.migration(undefined));
  for (const key of guarded.recoveryKeys) await people.submit(key);
  assert.equal(people.isSealed, false);
  await Promise.all(ring.map((seal) => seal.close()));
});
