// The endpoints that a mount calls, given its configuration and the server's AWS variables.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ownCloudIdentity } from "#apps/server/request/own-cloud-identity.ts";
import { awsEngine } from "#engines/aws/aws-engine.ts";
import type { AwsMount } from "#engines/aws/aws-mount.ts";
import { NEW_ROOT, ROOT_KEY, rootRecord } from "#engines/aws/config/root-record.ts";
import { definePath, writes } from "#sdk/logical/path.ts";
import { awsEverywhere } from "#test/aws/aws-in-process.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { testFile } from "#test/fakes/fake-vault.ts";

const KEY = { access_key: "AKIAMOUNT", secret_key: "secret" };
const POD = { AWS_REGION: "eu-central-1" };

const { usesServerRegion: _, ...OLD_ROOT } = NEW_ROOT;
const oldRootPath = definePath<AwsMount>()(
  {},
  {
    pattern: "old-root",
    summary: "Stores config/root as 0.5.0 does.",
    operations: {
      update: writes((_mount, { cachedStorage }) => void cachedStorage.write(rootRecord, ROOT_KEY, OLD_ROOT)),
    },
  },
);

/** @param roots writes to config/root. @returns the host and signing region of STS, then of IAM */
async function calls(
  variables: Record<string, string>,
  ...roots: (Record<string, unknown> | "0.5.0" | undefined)[]
) {
  const aws = awsEverywhere();
  const seen: { place: string; caPem: string | undefined }[] = [];
  const environment = { AWS_ACCESS_KEY_ID: "AKIAOWN", AWS_SECRET_ACCESS_KEY: "secret", ...variables };
  const core = await aCore({
    engines: [{ ...awsEngine, paths: [...awsEngine.paths, oldRootPath] }],
    mounts: [{ path: "aws/", type: "aws" }],
    egress: () => ({
      ...aws,
      exchange(request) {
        const region = request.headers?.authorization?.split("/")[2];
        seen.push({ place: `${new URL(request.url).host} ${region}`, caPem: request.caPem });
        return aws.exchange(request);
      },
    }),
    ownIdentity: ownCloudIdentity({ egress: aws, pause: async () => {}, wallMs: Date.now }, environment),
  });
  for (const root of roots) {
    if (root === "0.5.0") await core.post("aws/old-root");
    else if (root) await core.post("aws/config/root", root);
  }
  for (const type of ["session_token", "iam_user"]) {
    await core.post(`aws/roles/${type}`, { credential_type: type });
    const { status, errors } = await core.get(`aws/creds/${type}`);
    assert.equal(status, 200, errors.join());
  }
  return seen.slice(0, 2);
}

const IAM = "iam.amazonaws.com us-east-1";
const ROWS: [string, Record<string, string>, Record<string, unknown> | undefined, string, string][] = [
  ["no config/root", POD, undefined, "sts.eu-central-1.amazonaws.com eu-central-1", IAM],
  ["no region", POD, { max_retries: 1 }, "sts.eu-central-1.amazonaws.com eu-central-1", IAM],
  ["the mount's region", POD, { region: "us-west-2" }, "sts.us-west-2.amazonaws.com us-west-2", IAM],
  ["the mount's key", { AWS_REGION: "cn-north-1" }, KEY, "sts.us-east-1.amazonaws.com us-east-1", IAM],
  ["the global endpoint", POD, { sts_endpoint: "sts.amazonaws.com" }, "sts.amazonaws.com us-east-1", IAM],
  [
    "China",
    { AWS_REGION: "cn-northwest-1" },
    undefined,
    "sts.cn-northwest-1.amazonaws.com.cn cn-northwest-1",
    "iam.cn-north-1.amazonaws.com.cn cn-north-1",
  ],
  [
    "GovCloud with FIPS",
    { AWS_REGION: "us-gov-east-1", AWS_USE_FIPS_ENDPOINT: "true" },
    undefined,
    "sts.us-gov-east-1.amazonaws.com us-gov-east-1",
    "iam.us-gov.amazonaws.com us-gov-west-1",
  ],
  [
    "FIPS in a region without it",
    { ...POD, AWS_USE_FIPS_ENDPOINT: "true" },
    undefined,
    "sts.eu-central-1.amazonaws.com eu-central-1",
    "iam-fips.amazonaws.com us-east-1",
  ],
  [
    "FIPS",
    { AWS_USE_FIPS_ENDPOINT: "true" },
    KEY,
    "sts-fips.us-east-1.amazonaws.com us-east-1",
    "iam-fips.amazonaws.com us-east-1",
  ],
];

for (const [name, variables, root, ...expected] of ROWS)
  test(`endpoints with ${name}`, async () => {
    assert.deepEqual(
      (await calls(variables, root)).map(({ place }) => place),
      expected,
    );
  });

test("a mount that used the server's credentials in 0.5.0 keeps its endpoint, also after a write", async () => {
  const [sts] = await calls(POD, "0.5.0", { max_retries: 1 });
  assert.equal(sts?.place, "sts.us-east-1.amazonaws.com us-east-1");
});

test("a mount of 0.5.0 that gives up its key uses the server's region", async () => {
  const [sts] = await calls(POD, KEY, "0.5.0", { access_key: "" });
  assert.equal(sts?.place, "sts.eu-central-1.amazonaws.com eu-central-1");
});

test("AWS_CA_BUNDLE adds to the system's CAs, and changes nothing if the file is missing", async () => {
  for (const { caPem = "" } of await calls({ AWS_CA_BUNDLE: testFile("test-server.pem") }))
    assert.ok(caPem.split("BEGIN CERTIFICATE").length > 10);
  for (const { caPem } of await calls({ AWS_CA_BUNDLE: "/nonexistent" })) assert.equal(caPem, undefined);
});
