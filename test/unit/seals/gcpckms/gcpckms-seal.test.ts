import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import type { GcpCredentialSettings } from "#integrations/clouds/gcp/gcp-token.ts";
import type { SecretLocation } from "#sdk/framework/secret-location.ts";
import type { EnvelopeSeal } from "#seals/envelope-seal.ts";
import { GCPCKMS, openGcpCkmsSeal } from "#seals/gcpckms/gcpckms-seal.ts";
import type { GcpCkmsSettings } from "#seals/gcpckms/gcpckms-settings.ts";
import type { Seal } from "#seals/seal.ts";
import { cloudContext } from "#test/cloud-context.ts";
import { FakeGcp, KEY_NAME } from "#test/gcp/fake-gcp.ts";
import { nonceOfEnvelope } from "#test/nonce-of-envelope.ts";
import { runSealContract } from "../../../conformance/seal-contract.ts";

const gcp = await FakeGcp.start();
const other = await FakeGcp.start();
const folder = mkdtempSync(join(tmpdir(), "coffer-gcp-"));
after(async () => {
  await gcp[Symbol.asyncDispose]();
  await other[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true, force: true });
});

const fileOf = (fake: FakeGcp, name: string): SecretLocation => {
  const path = join(folder, name);
  writeFileSync(path, fake.keyFile, { mode: 0o600 });
  return { kind: "file", path };
};
const ownFile = fileOf(gcp, "own.json");
const otherFile = fileOf(other, "other.json");

function openSeal(
  fake = gcp,
  credentials: Partial<GcpCredentialSettings> = { accountKey: ownFile },
): EnvelopeSeal<GcpCkmsSettings> {
  const sources = { accountKey: undefined, metadataAddress: undefined, ...credentials };
  return openGcpCkmsSeal({ keyName: KEY_NAME, endpoint: fake.address, credentials: sources }, cloudContext());
}

async function reasonOf(seal: Seal): Promise<string> {
  const health = await seal.checkHealth();
  await seal.close();
  return health.healthy ? "healthy" : health.reason;
}

runSealContract({
  ...GCPCKMS,
  open: async () => openSeal(),
  openWithOtherKey: async () => openSeal(other, { accountKey: otherFile }),
  openAfterRotation: async () => {
    gcp.versions.push(new Uint8Array(32).fill(7));
    return openSeal();
  },
  cutOff: () => {
    gcp.fault = "hang up";
    return () => {
      gcp.fault = undefined;
    };
  },
  nonceOf: (blob) => nonceOfEnvelope(blob, "gcpckms"),
  keyBytes: [...gcp.versions],
});

test("the machine's identity stands for a key file; what rejects is named", async () => {
  assert.equal(await reasonOf(openSeal(gcp, { metadataAddress: gcp.address })), "healthy");
  assert.match(await reasonOf(openSeal(gcp, {})), /there are no credentials for Google Cloud/);
  const wrong = join(folder, "wrong.json");
  writeFileSync(wrong, JSON.stringify({ type: "gdch_service_account" }));
  assert.match(
    await reasonOf(openSeal(gcp, { accountKey: { kind: "file", path: wrong } })),
    /this type of credential file is not supported/,
  );
  const mixed = { ...JSON.parse(gcp.keyFile), private_key: JSON.parse(other.keyFile).private_key };
  writeFileSync(wrong, JSON.stringify(mixed));
  assert.match(
    await reasonOf(openSeal(gcp, { accountKey: { kind: "file", path: wrong } })),
    /the token service at .* 400 invalid_grant/,
  );
  gcp.fault = "denied";
  assert.match(await reasonOf(openSeal()), /Google Cloud KMS at .* 403 PERMISSION_DENIED/);
  gcp.fault = undefined;
});

test("a federated identity or a gcloud login needs no key file", async () => {
  const path = join(folder, "credentials.json");
  const subject = join(folder, "subject");
  const format = { type: "json", subject_token_field_name: "value" };
  writeFileSync(subject, `${gcp.foreignToken}\n`);
  for (const content of [
    gcp.federationFile({ file: subject }),
    gcp.federationFile({ url: `${gcp.address}/subject`, format }),
    gcp.userFile,
  ]) {
    writeFileSync(path, content);
    assert.equal(await reasonOf(openSeal(gcp, { accountKey: { kind: "file", path } })), "healthy", content);
  }
  writeFileSync(path, gcp.federationFile({ environment_id: "aws1" }));
  const reason = await reasonOf(openSeal(gcp, { accountKey: { kind: "file", path } }));
  assert.match(reason, /credential_source: `environment_id` .* is not supported/);
});
