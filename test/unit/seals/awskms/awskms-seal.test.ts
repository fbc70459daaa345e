import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, beforeEach, test } from "node:test";
import { endpointOf } from "#integrations/clouds/aws/aws-request.ts";
import type { AwsCredentialSettings } from "#integrations/clouds/aws/aws-settings.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { Secret } from "#lib/base/secret.ts";
import { AWSKMS, openAwsKmsSeal } from "#seals/awskms/awskms-seal.ts";
import type { AwsKmsSettings } from "#seals/awskms/awskms-settings.ts";
import type { EnvelopeSeal } from "#seals/envelope-seal.ts";
import type { Seal } from "#seals/seal.ts";
import { FakeAws, ROLE_ARN } from "#test/aws/fake-aws.ts";
import { cloudContext } from "#test/cloud-context.ts";
import { nonceOfEnvelope } from "#test/nonce-of-envelope.ts";
import { runSealContract } from "../../../conformance/seal-contract.ts";

const aws = await FakeAws.start();
const other = await FakeAws.start();
const folder = mkdtempSync(join(tmpdir(), "coffer-awskms-"));
after(async () => {
  await aws[Symbol.asyncDispose]();
  await other[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true, force: true });
});
beforeEach(() => {
  aws.fault = undefined;
  aws.faults = Infinity;
  aws.skewMs = 0;
});

const SECRET = "canary-of-the-secret-access-key";
const value = (text: string) => ({ kind: "value", secret: Secret.ofText(text) }) as const;
const keys = (secret = SECRET) => ({
  id: value("AKIDEXAMPLE"),
  secret: value(secret),
  sessionToken: undefined,
});

/** Every address is that of the fake: a test never asks a machine's metadata service. */
function settingsFor(fake: FakeAws, credentials: Partial<AwsCredentialSettings>): AwsKmsSettings {
  return {
    keyId: "alias/coffer",
    region: fake.region,
    endpoint: fake.address,
    credentials: {
      keys: undefined,
      webIdentity: undefined,
      sharedFile: {
        credentialsPath: undefined,
        configPath: undefined,
        profile: "default",
        isRequired: false,
      },
      container: undefined,
      metadataAddress: undefined,
      stsEndpoint: fake.address,
      ...credentials,
    },
  };
}

let nowMs: (() => number) | undefined;

function openSeal(
  fake: FakeAws = aws,
  credentials: Partial<AwsCredentialSettings> = { keys: keys() },
): EnvelopeSeal<AwsKmsSettings> {
  return openAwsKmsSeal(
    settingsFor(fake, credentials),
    cloudContext(() => nowMs?.() ?? Date.now()),
  );
}

async function assertWorks(seal: Seal): Promise<void> {
  assert.deepEqual(await seal.checkHealth(), { healthy: true });
}

async function reasonOf(seal: Seal): Promise<string> {
  const health = await seal.checkHealth();
  await seal.close();
  return health.healthy ? "healthy" : health.reason;
}

runSealContract({
  ...AWSKMS,
  open: async () => openSeal(),
  openWithOtherKey: async () => openSeal(other),
  openAfterRotation: async () => {
    aws.pointAlias();
    return openSeal();
  },
  cutOff: () => {
    aws.fault = "hang up";
    return () => {
      aws.fault = undefined;
    };
  },
  nonceOf: (blob) => nonceOfEnvelope(blob, "awskms"),
  keyBytes: [utf8(SECRET), ...aws.keys.values()],
});

test("a pod's role: its token is exchanged for keys, again when the token or the keys end", async () => {
  const tokenFile = join(folder, "token");
  writeFileSync(tokenFile, "token-of-the-pod\n");
  const seal = openSeal(aws, { webIdentity: { roleArn: ROLE_ARN, tokenFile, sessionName: "coffer" } });
  // STS may not reach who has issued the token, for a moment.
  Object.assign(aws, { fault: "issuer away", faults: 1 });
  const before = aws.grants;
  await assertWorks(seal);
  await assertWorks(seal);
  assert.equal(aws.grants, before + 1, "keys are used until they end");
  aws.webIdentityToken = "the next token";
  writeFileSync(tokenFile, "the next token");
  await assertWorks(seal);
  assert.equal(aws.grants, before + 2);
  nowMs = () => Date.now() + 3500_000;
  aws.skewMs = 3500_000;
  await assertWorks(seal);
  nowMs = undefined;
  assert.equal(aws.grants, before + 3, "five minutes before their end there are new ones");
  writeFileSync(tokenFile, "a wrong token");
  assert.match(
    await reasonOf(openSeal(aws, { webIdentity: { roleArn: ROLE_ARN, tokenFile, sessionName: "coffer" } })),
    /STS at .* 400 InvalidIdentityToken: The token is not valid/,
  );
  await seal.close();
});

test("a role is assumed with the node's own keys, which never replace it", async () => {
  const withRole = (roleArn: string) =>
    openSeal(aws, { keys: keys(), role: { roleArn, sessionName: "coffer" } });
  const before = aws.grants;
  assert.equal(await reasonOf(withRole(ROLE_ARN)), "healthy");
  assert.equal(aws.grants, before + 1);
  assert.match(await reasonOf(withRole(`${ROLE_ARN}-other`)), /STS at .* 400/);
});

test("a shared file: its profile counts, and a changed file is read again", async () => {
  const credentialsPath = join(folder, "credentials");
  const sharedFile = { credentialsPath, configPath: undefined, profile: "seal", isRequired: true };
  writeFileSync(credentialsPath, "[default]\naws_access_key_id = AKIDEXAMPLE\n");
  const seal = openSeal(aws, { sharedFile });
  const missing = await seal.checkHealth();
  assert.match(missing.healthy ? "" : missing.reason, /has no keys for the profile "seal"/);
  writeFileSync(
    credentialsPath,
    `# kept by the command line\n[seal]\naws_access_key_id=AKIDEXAMPLE  # Ann's\naws_secret_access_key = "${SECRET}"\naws_session_token =\n`,
  );
  await assertWorks(seal);
  await seal.close();
});

test("an instance's role and a container's: asked at the address that the settings name", async () => {
  const instance = openSeal(aws, { metadataAddress: aws.address });
  const none = await instance.checkHealth();
  assert.match(none.healthy ? "" : none.reason, /there are no credentials for AWS/);
  aws.instanceRole = "node role";
  await instance.close();
  aws.instanceRole = "node-role";
  const withRole = openSeal(aws, { metadataAddress: aws.address });
  await assertWorks(withRole);
  await withRole.close();
  const url = `${aws.address}/container-credentials`;
  const container = openSeal(aws, { container: { url, token: value("token-of-the-container") } });
  await assertWorks(container);
  await container.close();
  assert.match(await reasonOf(openSeal(aws, { container: { url, token: undefined } })), /returned 403/);
});

test("in a container that the response for a session does not reach, the instance's role is had without one", async () => {
  aws.instanceRole = "node-role";
  aws.isBehindBridge = true;
  const seal = openSeal(aws, { metadataAddress: aws.address });
  await assertWorks(seal);
  await seal.close();
  aws.isBehindBridge = false;
});

test("every region is asked in the domain of its partition", () => {
  for (const [region, host] of [
    ["eu-central-1", "kms.eu-central-1.amazonaws.com"],
    ["us-gov-west-1", "kms.us-gov-west-1.amazonaws.com"],
    ["cn-north-1", "kms.cn-north-1.amazonaws.com.cn"],
    ["eusc-de-east-1", "kms.eusc-de-east-1.amazonaws.eu"],
    ["us-iso-east-1", "kms.us-iso-east-1.c2s.ic.gov"],
    ["us-isob-east-1", "kms.us-isob-east-1.sc2s.sgov.gov"],
    ["us-isof-south-1", "kms.us-isof-south-1.csp.hci.ic.gov"],
    ["eu-isoe-west-1", "kms.eu-isoe-west-1.cloud.adc-e.uk"],
  ] as const) {
    assert.equal(endpointOf({ service: "kms", region }), `https://${host}/`);
  }
});

test("transient errors are retried, and permanent ones are named", async () => {
  const seal = openSeal();
  for (const fault of ["throttled", "internal", "hang up"] as const) {
    aws.fault = fault;
    aws.faults = 2;
    await assertWorks(seal);
  }
  aws.faults = Infinity;
  for (const [fault, reason] of [
    ["throttled", /400 ThrottlingException: Rate exceeded/],
    ["denied", /400 AccessDeniedException: not authorized/],
    ["no JSON", /is not a JSON object/],
    ["other key", /failed an encrypt-decrypt round trip/],
  ] as const) {
    aws.fault = fault;
    const health = await seal.checkHealth();
    assert.match(health.healthy ? "healthy" : health.reason, reason);
  }
  await seal.close();
});

test("a clock that is wrong by an hour is noticed by the service's, and keys are replaced when they are rejected", async () => {
  aws.skewMs = 3600_000;
  const seal = openSeal();
  await assertWorks(seal);
  aws.skewMs = 0;
  await assertWorks(seal);
  seal.reload(settingsFor(aws, { keys: keys("another secret") }));
  const rejected = await seal.checkHealth();
  assert.match(rejected.healthy ? "" : rejected.reason, /400 InvalidSignatureException/);
  seal.reload(settingsFor(aws, { keys: keys() }));
  await assertWorks(seal);
  await seal.close();
});

test("a key that these credentials may not use is another seal's, unless it is the configured one", async () => {
  const seal = openSeal();
  const made = await seal.wrap(Secret.ofText("the root key"), "root-key");
  assert.ok(made.kind === "wrapped");
  const elsewhere = openSeal(other);
  assert.equal((await elsewhere.unwrap(made.blob, "root-key")).kind, "wrong-key");
  aws.fault = "denied";
  assert.equal((await seal.unwrap(made.blob, "root-key")).kind, "unreachable");
  await seal.close();
  await elsewhere.close();
});
