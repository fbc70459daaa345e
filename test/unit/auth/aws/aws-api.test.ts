// Which IAM is asked who a user is, and how often STS for the credentials that this needs.
import assert from "node:assert/strict";
import { test } from "node:test";
import { awsLoginEngine } from "#auth/aws/aws-login-engine.ts";
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import { awsEverywhere } from "#test/aws/aws-in-process.ts";
import { aCore, type CoreOptions } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";

const ACCOUNT = "arn:aws:iam::123456789012";
const ELSEWHERE = "arn:aws:iam::210987654321";

async function started(
  options: CoreOptions,
): Promise<{ core: TestCore; asked: string[]; hosts: Set<string> }> {
  const asked: string[] = [];
  const hosts = new Set<string>();
  const aws = awsEverywhere();
  const core = await aCore({
    engines: [awsLoginEngine],
    mounts: [{ path: "auth/aws/", type: "aws" }],
    egress: () => ({
      ...aws,
      async exchange(request) {
        const form = new URLSearchParams(utf8Text(request.body ?? utf8("")));
        const action = form.get("Action") ?? "";
        asked.push(action);
        hosts.add(new URL(request.url).host);
        if (action !== "GetUser") return await aws.exchange(request);
        const [account, name] = (form.get("UserName") ?? "").split("-");
        const user = `<Arn>${arnOf(request.url)}:iam::${account}:user/${account}-${name}</Arn><UserId>AIDA${name}</UserId>`;
        return { status: 200, headers: {}, bytes: utf8(`<Answer>${user}</Answer>`) };
      },
    }),
    ...options,
  });
  return { core, asked, hosts };
}

function arnOf(url: string): string {
  if (url.includes("gov")) return "arn:aws-us-gov";
  return url.endsWith(".cn/") ? "arn:aws-cn" : "arn:aws";
}

/** A role that is bound to the id of a user, for whom IAM is asked. */
async function bind(core: TestCore, account: string, name: string): Promise<void> {
  const id = account.split(":")[4];
  const bound = { bound_iam_principal_arn: `${account}:user/${id}-${name}` };
  const { status, errors } = await core.post(`auth/aws/role/${name}`, bound);
  assert.equal(status, 204, errors.join());
}

test("a role that trusts identity tokens is assumed once for many questions", async () => {
  const { core, asked } = await started({
    identityToken: async () => ({ token: "a token", ttlSeconds: 3600 }),
  });
  const identity = { identity_token_audience: "coffer", role_arn: `${ACCOUNT}:role/asker` };
  assert.equal((await core.post("auth/aws/config/client", identity)).status, 204);
  for (const name of ["ann", "bob", "cleo"]) await bind(core, ACCOUNT, name);
  assert.deepEqual(asked, ["AssumeRoleWithWebIdentity", "GetUser", "GetUser", "GetUser"]);
});

test("the server's own keys are found once, and a role of another account is assumed once", async () => {
  let found = 0;
  const value = { accessKeyId: "AKIDOWN", secretAccessKey: "secret", sessionToken: undefined };
  const awsKeys = async () => ({ value, endsAtMs: Date.now() + found++ + 3_600_000 });
  const { core, asked } = await started({ ownIdentity: { awsKeys } });
  await core.post("auth/aws/config/sts/210987654321", { sts_role: `${ELSEWHERE}:role/asked` });
  for (const name of ["ann", "bob"]) {
    await bind(core, ACCOUNT, name);
    await bind(core, ELSEWHERE, `${name}2`);
  }
  assert.deepEqual(asked, ["GetUser", "AssumeRole", "GetUser", "GetUser", "GetUser"]);
  assert.equal(found, 1);
});

test("roles of the same name in two accounts do not share credentials (CVE-2025-11621, CVE-2025-59048)", async () => {
  const { core, asked } = await started({});
  await core.post("auth/aws/config/client", { access_key: "AKID", secret_key: "secret" });
  for (const account of [ACCOUNT, ELSEWHERE])
    await core.post(`auth/aws/config/sts/${account.split(":")[4]}`, { sts_role: `${account}:role/asked` });
  await bind(core, ACCOUNT, "ann");
  await bind(core, ELSEWHERE, "bob");
  assert.deepEqual(asked, ["AssumeRole", "GetUser", "AssumeRole", "GetUser"]);
});

test("each partition is asked for its own users and roles", async () => {
  const { core, hosts } = await started({});
  await core.post("auth/aws/config/client", { access_key: "AKID", secret_key: "secret" });
  await core.post("auth/aws/config/sts/210987654321", {
    sts_role: "arn:aws-cn:iam::210987654321:role/asked",
  });
  await bind(core, ACCOUNT.replace("aws", "aws-us-gov"), "ann");
  await bind(core, ELSEWHERE.replace("aws", "aws-cn"), "bob");
  assert.deepEqual(
    [...hosts],
    ["iam.us-gov.amazonaws.com", "sts.cn-north-1.amazonaws.com.cn", "iam.cn-north-1.amazonaws.com.cn"],
  );
});
