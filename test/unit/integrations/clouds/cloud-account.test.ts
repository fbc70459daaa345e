// A cloud's services as an engine calls them: with the credentials of its mount, through the mount's way out.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { awsCredentialSource } from "#integrations/clouds/aws/aws-credentials.ts";
import { type AwsCredentials, awsRejection, signedRequest } from "#integrations/clouds/aws/aws-request.ts";
import { CloudAccount } from "#integrations/clouds/cloud-account.ts";
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import { Secret } from "#lib/base/secret.ts";
import { defineEngine } from "#sdk/logical/engine.ts";
import { definePath, reads } from "#sdk/logical/path.ts";
import { FakeAws } from "#test/aws/fake-aws.ts";
import { cloudContext } from "#test/cloud-context.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { connectOnlyTo } from "#test/core-harness/connect-only-to.ts";

const aws = await FakeAws.start();
after(() => aws[Symbol.asyncDispose]());

const value = (text: string) => ({ kind: "value", secret: Secret.ofText(text) }) as const;
const settings = {
  keys: {
    id: value("AKIDEXAMPLE"),
    secret: value("canary-of-the-secret-access-key"),
    sessionToken: undefined,
  },
  webIdentity: undefined,
  sharedFile: { credentialsPath: undefined, configPath: undefined, profile: "default", isRequired: false },
  container: undefined,
  metadataAddress: undefined,
  stsEndpoint: undefined,
};
const scope = { service: "kms", region: aws.region };
type Account = CloudAccount<AwsCredentials>;

function ask(account: Account, isRepeatable: boolean) {
  return account.call((credentials) => ({
    request: (nowMs) => {
      const headers = { "X-Amz-Target": "TrentService.DescribeKey" };
      const body = utf8('{"KeyId":"alias/coffer"}');
      return signedRequest({ method: "POST", url: aws.address, headers, body }, scope, credentials, nowMs);
    },
    rejectionOf: (response) => awsRejection("the key service", response),
    isRepeatable,
  }));
}

const keysEngine = defineEngine<Account>({
  type: "keys",
  kind: "secret",
  open: (context) =>
    new CloudAccount(
      awsCredentialSource(settings, () => aws.region, context),
      context,
    ),
  paths: [
    definePath<Account>()({
      pattern: "key",
      summary: "The key.",
      operations: {
        read: reads(async (account) => {
          const { bytes } = await ask(account, true);
          return { data: JSON.parse(utf8Text(bytes)).KeyMetadata };
        }),
      },
    }),
  ],
});

test("an engine signs calls with the keys of its mount, through the mount's way out", async () => {
  const core = await aCore({
    engines: [keysEngine],
    mounts: [{ path: "keys/", type: "keys" }],
    egress: () => connectOnlyTo([aws.address]),
  });
  const { data } = await core.get("keys/key");
  assert.equal(data.Enabled, true);
});

for (const [fault, isRepeatable, attempts] of [
  ["hang up", true, 3],
  ["hang up", false, 1],
  ["internal", false, 1],
  ["throttled", false, 3],
] as const) {
  const kind = isRepeatable ? "may be sent twice" : "must not be executed twice";
  test(`a call that ${kind} is sent ${attempts} times when the service responds: ${fault}`, async () => {
    aws.fault = fault;
    const context = cloudContext();
    const account = new CloudAccount(
      awsCredentialSource(settings, () => aws.region, context),
      context,
    );
    const before = aws.requests.length;
    await assert.rejects(ask(account, isRepeatable));
    assert.equal(aws.requests.length - before, attempts);
    aws.fault = undefined;
    account.close();
    context.egress.close();
  });
}
