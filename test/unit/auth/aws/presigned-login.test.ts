// Logins with a presigned GET request, whose signature a mock of STS verifies by signing it again.
import assert from "node:assert/strict";
import { test } from "node:test";
import { AwsV4Signer } from "aws4fetch";
import { awsLoginEngine } from "#auth/aws/aws-login-engine.ts";
import { utf8 } from "#lib/base/bytes.ts";
import type { EgressExchangeRequest } from "#sdk/logical/egress.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { connectOnlyTo } from "#test/core-harness/connect-only-to.ts";

const ARN = "arn:aws:iam::123456789012:user/web";
const STS = "https://sts.eu-central-1.amazonaws.com/?Action=GetCallerIdentity&Version=2011-06-15";
const SERVER_ID = { "X-Vault-AWS-IAM-Server-ID": "vault.example.com" };
const IDENTITY = `<GetCallerIdentityResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/"><GetCallerIdentityResult>
<Arn>${ARN}</Arn><UserId>AIDAWEB</UserId><Account>123456789012</Account></GetCallerIdentityResult>`;

async function presign(url: string, headers: Record<string, string>): Promise<URL> {
  const keys = { accessKeyId: "AKIAWEB", secretAccessKey: "secret", sessionToken: "a+b/c=" };
  const options = { ...keys, url, headers, method: "GET", signQuery: true, datetime: "20270101T000000Z" };
  return (await new AwsV4Signer(options).sign()).url;
}

async function started() {
  const sent: EgressExchangeRequest[] = [];
  const core = await aCore({
    engines: [awsLoginEngine],
    mounts: [{ path: "auth/aws/", type: "aws" }],
    egress: () => ({
      ...connectOnlyTo([]),
      async exchange(request) {
        sent.push(request);
        const url = new URL(request.url);
        const signature = url.searchParams.get("X-Amz-Signature");
        url.searchParams.delete("X-Amz-Signature");
        const { host: _, ...headers } = request.headers ?? {};
        const expected = (await presign(url.href, headers)).searchParams.get("X-Amz-Signature");
        const isValid = request.method === "GET" && !request.body && signature === expected;
        return { status: isValid ? 200 : 403, headers: {}, bytes: utf8(isValid ? IDENTITY : "") };
      },
    }),
  });
  await core.post("auth/aws/config/client", { iam_server_id_header_value: "vault.example.com" });
  await core.post("auth/aws/role/web", { bound_iam_principal_arn: ARN, resolve_aws_unique_ids: false });
  const login = (url: URL | string, headers: object, body = "") =>
    core.post("auth/aws/login", {
      role: "web",
      iam_http_request_method: "GET",
      iam_request_url: btoa(String(url)),
      iam_request_body: btoa(body),
      iam_request_headers: btoa(JSON.stringify(headers)),
    });
  return { login, sent };
}

test("a presigned request logs in", async () => {
  const { login } = await started();
  const { status, errors } = await login(await presign(STS, SERVER_ID), SERVER_ID);
  assert.equal(status, 200, errors.join());
});

test("other presigned requests are rejected without a call to STS", async () => {
  const { login, sent } = await started();
  const good = await presign(STS, SERVER_ID);
  const eks = { ...SERVER_ID, "x-k8s-aws-id": "cluster" };
  const authorization = "AWS4-HMAC-SHA256 SignedHeaders=host;x-vault-aws-iam-server-id";
  const cases: [RegExp, ...Parameters<typeof login>][] = [
    [/expected Action=/, await presign(STS.replace("GetCallerIdentity", "AssumeRole"), SERVER_ID), SERVER_ID],
    [/expected Action=/, `${good}&RoleArn=x`, SERVER_ID],
    [/occurs twice/, `${good}&Action=GetSessionToken`, SERVER_ID],
    [/occurs twice/, `${good}&x-amz-signedheaders=host`, SERVER_ID],
    [/not signed for STS/, good.href.replace("amazonaws.com", "example.com"), SERVER_ID],
    [/it is not signed/, await presign(STS, {}), SERVER_ID],
    [/Authorization header/, await presign(STS, {}), { ...SERVER_ID, authorization }],
    [/a signed header is missing/, await presign(STS, eks), eks],
    [/no version 4 signature/, STS, SERVER_ID],
    [/must be empty/, good, SERVER_ID, "Action=AssumeRole"],
  ];
  for (const [reason, ...request] of cases) {
    const { status, errors } = await login(...request);
    assert.equal(status, 400);
    assert.match(errors.join(), reason);
  }
  assert.equal(sent.length, 0);
});
