// The credential service of a container, such as the EKS Pod Identity agent.
import assert from "node:assert/strict";
import { test } from "node:test";
import { awsCredentialsOf } from "#config/cloud-credentials.ts";
import { awsCredentialSource } from "#integrations/clouds/aws/aws-credentials.ts";
import { connectOnlyTo } from "#test/core-harness/connect-only-to.ts";
import { type FakeHandler, FakeVault } from "#test/fakes/fake-vault.ts";

const KEYS = { AccessKeyId: "ASIAPOD", SecretAccessKey: "secret" };

async function obtain(handler: FakeHandler): Promise<string> {
  await using agent = await FakeVault.start(handler);
  const environment = { AWS_CONTAINER_CREDENTIALS_FULL_URI: `${agent.address}/v1/credentials` };
  const settings = awsCredentialsOf({ values: {}, environment, sessionName: "coffer" });
  const context = { egress: connectOnlyTo([agent.address]), pause: async () => {}, wallMs: Date.now };
  return (await awsCredentialSource(settings, () => "", context).obtain()).value.accessKeyId;
}

test("an agent may take longer than the second that a metadata service gets", async () => {
  const slow: FakeHandler = (_request, response) => {
    setTimeout(() => response.end(JSON.stringify(KEYS)), 1100);
    return undefined;
  };
  assert.equal(await obtain(slow), "ASIAPOD");
});

test("an agent that fails or throttles is asked again", async () => {
  const statuses = [500, 429];
  assert.equal(await obtain(() => ({ status: statuses.shift() ?? 200, json: KEYS })), "ASIAPOD");
});

test("the agent's explanation is reported", async () => {
  const text = "Service account token cannot be empty";
  await assert.rejects(
    obtain(() => ({ status: 400, text })),
    new RegExp(`returned 400.*${text}`),
  );
});
