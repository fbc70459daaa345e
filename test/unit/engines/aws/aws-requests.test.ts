import assert from "node:assert/strict";
import { test } from "node:test";
import { awsEngine } from "#engines/aws/aws-engine.ts";
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import { awsEverywhere } from "#test/aws/aws-in-process.ts";
import { aCore } from "#test/core-harness/a-core.ts";

test("an endpoint without a scheme is asked by https, and shown as it was written", async () => {
  const asked: string[] = [];
  const aws = awsEverywhere();
  const core = await aCore({
    engines: [awsEngine],
    mounts: [{ path: "aws/", type: "aws" }],
    egress: () => ({
      ...aws,
      exchange(request) {
        asked.push(request.url);
        return aws.exchange(request);
      },
    }),
  });
  const endpoints = { iam_endpoint: "iam.example.org", sts_endpoint: "sts.example.org:8443" };
  await core.post("aws/config/root", { access_key: "AKID", secret_key: "secret", ...endpoints });
  await core.post("aws/roles/session", { credential_type: "session_token" });
  assert.equal((await core.get("aws/creds/session")).status, 200);
  assert.deepEqual(asked, ["https://sts.example.org:8443"]);
  assert.equal((await core.get("aws/config/root")).data.iam_endpoint, "iam.example.org");
});

test("a secret key that was corrected signs the next request", async () => {
  const signatures: string[] = [];
  const aws = awsEverywhere();
  const core = await aCore({
    engines: [awsEngine],
    mounts: [{ path: "aws/", type: "aws" }],
    egress: () => ({
      ...aws,
      exchange(request) {
        const [, value = ""] =
          Object.entries(request.headers ?? {}).find(([name]) => /^authorization$/i.test(name)) ?? [];
        signatures.push(String(value));
        return aws.exchange(request);
      },
    }),
  });
  await core.post("aws/roles/session", { credential_type: "session_token" });
  for (const secret_key of ["mistyped", "right", "right"]) {
    await core.post("aws/config/root", { access_key: "AKID", secret_key });
    await core.get("aws/creds/session");
  }
  assert.equal(new Set(signatures).size, 2);
});

test("an access key that is given up makes room for the server's own credentials", async () => {
  const value = { accessKeyId: "AKIDOWN", secretAccessKey: "secret", sessionToken: undefined };
  const core = await aCore({
    engines: [awsEngine],
    mounts: [{ path: "aws/", type: "aws" }],
    egress: () => awsEverywhere(),
    ownIdentity: { awsKeys: async () => ({ value, endsAtMs: undefined }) },
  });
  await core.post("aws/config/root", { access_key: "AKID", secret_key: "secret", region: "eu-west-1" });
  const { status, errors } = await core.post("aws/config/root", { access_key: "", secret_key: "" });
  assert.equal(status, 204, errors.join());
  const { access_key, region } = (await core.get("aws/config/root")).data;
  assert.deepEqual([access_key, region], ["", "eu-west-1"]);
  await core.post("aws/roles/session", { credential_type: "session_token" });
  assert.equal((await core.get("aws/creds/session")).status, 200);
});

test("a tag without a value is sent as one", async () => {
  const forms: URLSearchParams[] = [];
  const aws = awsEverywhere();
  const core = await aCore({
    engines: [awsEngine],
    mounts: [{ path: "aws/", type: "aws" }],
    egress: () => ({
      ...aws,
      exchange(request) {
        forms.push(new URLSearchParams(utf8Text(request.body ?? utf8(""))));
        return aws.exchange(request);
      },
    }),
  });
  await core.post("aws/config/root", { access_key: "AKID", secret_key: "secret" });
  await core.post("aws/roles/user", { credential_type: "iam_user", iam_tags: { team: "" } });
  assert.equal((await core.get("aws/creds/user")).status, 200);
  const [created] = forms;
  assert.deepEqual([created?.get("Tags.member.1.Key"), created?.get("Tags.member.1.Value")], ["team", ""]);
  assert.equal(created?.has("Path"), false);
});

test("an endpoint that is no address of a web server is rejected by its name", async () => {
  const core = await aCore({ engines: [awsEngine], mounts: [{ path: "aws/", type: "aws" }] });
  for (const endpoint of ["ftp://iam.example.org", "iam example org"]) {
    const { status, errors } = await core.post("aws/config/root", { iam_endpoint: endpoint });
    assert.deepEqual([status, errors], [400, ["iam_endpoint: expected an http or https URL"]]);
  }
});
