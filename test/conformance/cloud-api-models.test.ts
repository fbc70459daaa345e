// Compares the limits that the cloud mocks enforce with the vendors' API models in COFFER_TEST_DATA.
// The files come from these packages:
// - aws/: botocore 1.45.11 (PyPI). The unpacked service-2.json.gz of IAM and STS are iam.json and sts.json,
//   and IAM's examples-1.json is iam-examples.json.
// - alicloud/: @alicloud/ram20150501 1.2.1 and @alicloud/sts20150401 1.2.0. From src/models,
//   CreateUserRequest.ts, CreatePolicyRequest.ts, AssumeRoleRequest.ts and AssumeRoleResponseBody.ts.
// - google/: iam.v1.json of google-api-python-client 2.204.1 (PyPI).
// - azure/: microsoft-graph.d.ts of @microsoft/microsoft-graph-types 2.43.1.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { API_LIMITS, cloudTime, type Limit, type Limits, matches } from "#test/clouds/api-limits.ts";
import { externalData } from "#test/external-data.ts";

const { folder, skip } = externalData("api-models");
const read = (name: string) => readFileSync(join(folder, name), "utf8");

/** Patterns are compared by what they accept: each of these characters, alone and as a path. */
const SAMPLES = Array.from({ length: 0x250 }, (_, code) => String.fromCodePoint(code)).flatMap(
  (character) => [character, `/${character}/`, `a${character}a`],
);
const acceptedBy = (pattern: string) => SAMPLES.filter((sample) => matches(pattern, sample)).join();

function assertSame(own: Limit, vendor: Limit, place: string): void {
  assert.deepEqual([own.min, own.max], [vendor.min, vendor.max], place);
  if (own.pattern !== undefined || vendor.pattern !== undefined)
    assert.equal(acceptedBy(own.pattern ?? "[^]*"), acceptedBy(vendor.pattern ?? "[^]*"), place);
}

function* limitsOf(service: keyof typeof API_LIMITS): Generator<[string, string, Limit]> {
  for (const [action, limits] of Object.entries<Limits>(API_LIMITS[service]))
    for (const [parameter, limit] of Object.entries(limits)) yield [action, parameter, limit];
}

const numberOf = (text: string | undefined) => (text ? Number(text.replace(",", "")) : undefined);

for (const service of ["iam", "sts"] as const)
  test(`the limits of AWS ${service} are botocore's`, { skip }, () => {
    const { operations, shapes } = JSON.parse(read(`aws/${service}.json`));
    for (const [action, parameter, limit] of limitsOf(service)) {
      const input = shapes[operations[action].input.shape];
      let shape = input;
      for (const part of parameter.replace(".N", "").split("."))
        shape = shapes[(part === "member" ? shape.member : shape.members[part]).shape];
      const place = `${action} ${parameter}`;
      // The pattern of an ARN excludes only control characters.
      assertSame(limit, { ...shape, ...(/arn$/i.test(parameter) && { pattern: undefined }) }, place);
      assert.equal(limit.unit === "number", shape.type === "integer", place);
      assert.equal(limit.isRequired === true, input.required?.includes(parameter) === true, place);
    }
  });

test("IAM and Alibaba Cloud report times in whole seconds", { skip }, () => {
  const times = [
    JSON.parse(read("aws/iam-examples.json")).examples.ListAccessKeys[0].output.AccessKeyMetadata[0]
      .CreateDate,
    /\d{4}-\d\d-\d\dT\S+/.exec(read("alicloud/AssumeRoleResponseBody.ts"))?.[0],
  ];
  for (const time of times) assert.equal(cloudTime(Date.parse(time) + 999), time);
});

/** Alibaba Cloud's SDK states limits only in the comment above each member. */
function aliCloudLimit(action: string, parameter: string): Limit {
  const member = new RegExp(`^\\s*${parameter}\\?:`, "im");
  const [above = ""] = read(`alicloud/${action}Request.ts`).split(member);
  const comment = above.slice(above.lastIndexOf("/**"));
  const [, min, max] = /must be ([\d,]+) to ([\d,]+) characters|$/.exec(comment) ?? [];
  const allowed = /can contain letters, digits, (.*)/.exec(comment)?.[1];
  const signs = [...(allowed ?? "").matchAll(/\((.)\)|`(.*?)`/g)]
    .map(([, one, many]) => one ?? many)
    .join("");
  const lowest = numberOf(min ?? /Minimum value: (\d+)/.exec(comment)?.[1]);
  const highest = numberOf(max);
  return {
    ...(lowest !== undefined && { min: lowest }),
    ...(highest !== undefined && { max: highest }),
    ...(allowed && { pattern: `[A-Za-z0-9${signs.replaceAll(" ", "").replace("-", "\\-")}]+` }),
  };
}

test("the limits of Alibaba Cloud are its SDK's", { skip }, () => {
  for (const [action, parameter, limit] of [...limitsOf("ram"), ...limitsOf("alicloud-sts")])
    assertSame(limit, aliCloudLimit(action, parameter), `${action} ${parameter}`);
});

test("the limits of Google Cloud are its discovery document's", { skip }, () => {
  const { schemas } = JSON.parse(read("google/iam.v1.json"));
  const { CreateServiceAccountRequest: request, ServiceAccount: account } = API_LIMITS["google-iam"];
  const id = schemas.CreateServiceAccountRequest.properties.accountId.description;
  const [, min, max, pattern = ""] = /must be (\d+)-(\d+) characters.*`(.*)`/.exec(id) ?? [];
  assertSame(request.accountId, { min: Number(min), max: Number(max), pattern }, "accountId");
  const { description } = schemas.ServiceAccount.properties.displayName;
  assert.match(description, new RegExp(`maximum length is ${account.displayName.max} UTF-8 bytes`));
});

test("the limits of Microsoft Graph are its type definitions'", { skip }, () => {
  const { max } = API_LIMITS.graph.Application.displayName;
  const sentence = `display name for the application. Maximum length is ${max} characters`;
  assert.ok(read("azure/microsoft-graph.d.ts").includes(sentence));
});
