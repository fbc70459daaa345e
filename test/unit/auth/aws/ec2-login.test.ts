// Instances of AWS log in with their identity documents.
import assert from "node:assert/strict";
import { before, describe, test } from "node:test";
import { awsLoginEngine } from "#auth/aws/aws-login-engine.ts";
import { FakeEc2 } from "#test/aws/fake-ec2.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";

const ID = "i-0123456789abcdef0";
const LIST = `auth/aws/identity-accesslist/${ID}`;

describe("logins of instances", () => {
  let ec2: FakeEc2;
  before(async () => {
    ec2 = await FakeEc2.start();
  });

  /** With the role `web` for the image of all instances. */
  async function core(role: object = {}): Promise<TestCore> {
    ec2.run(ID);
    const made = await aCore({
      engines: [awsLoginEngine],
      mounts: [{ path: "auth/aws/", type: "aws" }],
      policies: { default: { "auth/token/*": ["update"] } },
      egress: () => ec2.egress(),
    });
    await made.post("auth/aws/config/client", { access_key: "AKIDTEST", secret_key: "secret" });
    await made.post("auth/aws/config/certificate/test", {
      aws_public_cert: ec2.certificatePem,
      type: "identity",
    });
    const bound = {
      auth_type: "ec2",
      bound_ami_id: "ami-1",
      token_policies: "dev,ops",
      token_ttl: "1h",
      ...role,
    };
    const { status, errors } = await made.post("auth/aws/role/web", bound);
    assert.equal(status, 204, errors.join());
    return made;
  }

  const logIn = async (aws: TestCore, more: object = {}, document: object = {}) =>
    aws.post("auth/aws/login", { role: "web", ...(await ec2.proofOf(ID, document)), ...more });

  async function assertRejected(response: ReturnType<typeof logIn>, reason: RegExp): Promise<void> {
    const { status, errors } = await response;
    assert.equal(status, 400);
    assert.match(errors[0] ?? "", reason);
  }

  test("the first login sets a nonce, without which a copy of the document is worth nothing", async () => {
    const aws = await core();
    const { status, body, errors } = await logIn(aws);
    assert.equal(status, 200, errors.join());
    const { nonce, ...metadata } = body.auth.metadata;
    const known = { account_id: "123456789012", auth_type: "ec2", role: "web", role_tag_max_ttl: "0s" };
    assert.deepEqual(metadata, known);
    assert.deepEqual([body.auth.token_policies, body.auth.lease_duration], [["default", "dev", "ops"], 3600]);
    await assertRejected(logIn(aws), /client nonce mismatch/);
    await assertRejected(logIn(aws, { nonce: "guessed" }), /client nonce mismatch/);
    const again = await logIn(aws, { nonce });
    assert.equal(again.status, 200);
    assert.equal(again.body.auth.metadata.nonce, undefined);
    assert.equal((await aws.get(LIST)).data.client_nonce, nonce);
  });

  test("an instance that was started again comes without its nonce, where the role allows that", async () => {
    const aws = await core({ allow_instance_migration: true });
    assert.equal((await logIn(aws)).status, 200);
    await assertRejected(logIn(aws), /nonce mismatch and instance meta-data incorrect/);
    const restarted = { pendingTime: "2026-05-05T00:00:00Z" };
    const { status, errors } = await logIn(aws, {}, restarted);
    assert.equal(status, 200, errors.join());
    const { client_nonce: nonce } = (await aws.get(LIST)).data;
    await assertRejected(logIn(aws, { nonce }), /older than the one used for previous login/);
  });

  test("an empty nonce, or the role, makes the first login the only one", async () => {
    const aws = await core();
    assert.equal((await logIn(aws, { nonce: "" })).status, 200);
    await assertRejected(logIn(aws, { nonce: "" }), /reauthentication is disabled/);
    await aws.delete(LIST);
    await aws.post("auth/aws/role/web", { disallow_reauthentication: true });
    const { body } = await logIn(aws);
    assert.equal(body.auth.metadata.nonce, undefined);
    await assertRejected(logIn(aws), /reauthentication is disabled/);
  });

  test("a role tag gives a part of the role, to its instance, until it is denied", async () => {
    const aws = await core({ role_tag: "VaultRole" });
    await assertRejected(logIn(aws), /missing tag with key "VaultRole"/);
    const made = await aws.post("auth/aws/role/web/tag", {
      policies: "dev",
      max_ttl: "10m",
      instance_id: ID,
    });
    const { tag_key: key, tag_value: value } = made.data;
    ec2.run(ID, { tags: { [key]: value } });
    const { status, body, errors } = await logIn(aws, { nonce: "n" });
    assert.equal(status, 200, errors.join());
    assert.deepEqual([body.auth.token_policies, body.auth.lease_duration], [["default", "dev"], 600]);
    assert.equal(body.auth.metadata.role_tag_max_ttl, "10m0s");

    ec2.run(ID, { tags: { [key]: value.replace("p=dev", "p=ops") } });
    await assertRejected(logIn(aws, { nonce: "n" }), /signature verification failed/);
    const other = await aws.post("auth/aws/role/web/tag", { instance_id: "i-00000000" });
    ec2.run(ID, { tags: { [key]: other.data.tag_value } });
    await assertRejected(logIn(aws, { nonce: "n" }), /used by an unauthorized instance/);

    ec2.run(ID, { tags: { [key]: value } });
    const path = `auth/aws/roletag-denylist/${Buffer.from(value).toString("base64")}`;
    assert.equal((await aws.post(path)).status, 204);
    assert.deepEqual((await aws.list("auth/aws/roletag-blacklist")).data.keys, [value]);
    await assertRejected(logIn(aws, { nonce: "n" }), /role tag is deny listed/);
    assert.equal((await aws.delete(path)).status, 204);
    assert.equal((await logIn(aws, { nonce: "n" })).status, 200);
  });

  test("a tag may be good for one login", async () => {
    const aws = await core({ role_tag: "VaultRole" });
    const { data } = await aws.post("auth/aws/role/web/tag", { disallow_reauthentication: true });
    ec2.run(ID, { tags: { [data.tag_key]: data.tag_value } });
    assert.equal((await logIn(aws, { nonce: "n" })).status, 200);
    await assertRejected(logIn(aws, { nonce: "n" }), /reauthentication is disabled/);
  });

  test("a tag without policies is good for those that everybody has", async () => {
    const aws = await core({ role_tag: "VaultRole" });
    const { data } = await aws.post("auth/aws/role/web/tag", { policies: "" });
    ec2.run(ID, { tags: { [data.tag_key]: data.tag_value } });
    assert.deepEqual((await logIn(aws)).body.auth.token_policies, ["default"]);
  });

  test("an instance that the role is not bound to stays outside", async () => {
    for (const [bound, value, right] of [
      ["bound_region", "us-east-1", "eu-central-1"],
      ["bound_account_id", "210987654321", "123456789012"],
      ["bound_vpc_id", "vpc-2", "vpc-1"],
      ["bound_subnet_id", "subnet-2", "subnet-1"],
      ["bound_ec2_instance_id", "i-00000000", ID],
      [
        "bound_iam_instance_profile_arn",
        "arn:aws:iam::123456789012:instance-profile/no",
        "arn:aws:iam::123456789012:instance-profile/n*",
      ],
      ["bound_iam_role_arn", "arn:aws:iam::123456789012:role/no", "arn:aws:iam::123456789012:role/node"],
    ] as const) {
      const aws = await core({ [bound]: value });
      ec2.run(ID, { profile: "node" });
      assert.equal((await logIn(aws)).status, 400, bound);
      await aws.post("auth/aws/role/web", { [bound]: right });
      const { status, errors } = await logIn(aws);
      assert.equal(status, 200, `${bound}: ${errors}`);
    }
  });

  test("a token is renewed while its instance runs and is known", async () => {
    const aws = await core();
    const { client_token: token } = (await logIn(aws)).body.auth;
    const renew = async () =>
      (await aws.request({ method: "POST", path: "auth/token/renew-self", token })).status;
    assert.equal(await renew(), 200);
    ec2.run(ID, { state: "stopped" });
    assert.equal(await renew(), 400);
    ec2.run(ID);
    await aws.delete(LIST);
    assert.equal(await renew(), 400);
  });

  const iamRole = (name: string) => ({ bound_iam_role_arn: `arn:aws:iam::123456789012:role/${name}` });

  /** The instance has the profile `node`. @returns a function that renews its token */
  async function renewalOf(aws: TestCore): Promise<() => ReturnType<typeof logIn>> {
    ec2.run(ID, { profile: "node" });
    const { client_token: token } = (await logIn(aws)).body.auth;
    return () => aws.post("auth/token/renew", { token });
  }

  for (const [when, atLogin] of Object.entries({ before: iamRole("node"), after: {} })) {
    test(`a token is renewed during an IAM outage if an IAM role was bound ${when} its login`, async (t) => {
      const aws = await core(atLogin);
      const renew = await renewalOf(aws);
      await aws.post("auth/aws/role/web", iamRole("no*"));
      t.mock.property(ec2, "isIamDown", true);
      assert.deepEqual((await renew()).errors, []);
    });
  }

  test("a token is not renewed after the bound IAM role or the instance's profile changes", async () => {
    const aws = await core(iamRole("node"));
    const renew = await renewalOf(aws);
    await aws.post("auth/aws/role/web", iamRole("other"));
    await assertRejected(renew(), /bound_iam_role_arn/);
    await aws.post("auth/aws/role/web", iamRole("node"));
    ec2.run(ID, { profile: "other" });
    await assertRejected(renew(), /bound_iam_role_arn/);
  });

  test("a token is not renewed after its role tag is deny listed", async () => {
    const aws = await core({ role_tag: "VaultRole" });
    const { data } = await aws.post("auth/aws/role/web/tag", {});
    ec2.run(ID, { tags: { [data.tag_key]: data.tag_value } });
    const { client_token: token } = (await logIn(aws)).body.auth;
    assert.equal((await aws.post("auth/token/renew", { token })).status, 200);
    await aws.post(`auth/aws/roletag-denylist/${Buffer.from(data.tag_value).toString("base64")}`);
    await assertRejected(aws.post("auth/token/renew", { token }), /role tag is deny listed/);
  });

  test("a document that AWS has not signed proves nothing", async () => {
    const aws = await core();
    const stranger = await FakeEc2.start();
    const right = await ec2.proofOf(ID);
    const wrong = {
      "another key": await stranger.proofOf(ID),
      "another document": { ...right, identity: (await ec2.proofOf("i-00000000")).identity },
      "no signature": { ...right, signature: "" },
      "no base64": { ...right, signature: "%" },
      "no message": { pkcs7: "aGFsbG8=" },
    };
    for (const [what, proof] of Object.entries(wrong)) {
      assert.equal((await aws.post("auth/aws/login", { role: "web", ...proof })).status, 400, what);
    }
  });

  test("turning off inference is rejected while the role has instance bounds", async () => {
    const aws = await core({
      auth_type: "iam",
      bound_iam_principal_arn: "arn:aws:iam::123456789012:role/*",
      resolve_aws_unique_ids: false,
      inferred_entity_type: "ec2_instance",
      inferred_aws_region: "us-east-1",
    });
    const off = { inferred_entity_type: "", inferred_aws_region: "" };
    assert.match((await aws.post("auth/aws/role/web", off)).errors.join(), /specified bound_ami_id/);
    assert.equal((await aws.post("auth/aws/role/web", { ...off, bound_ami_id: [] })).status, 204);
  });

  test("instances are forgotten some days after their tokens have ended", async () => {
    const aws = await core();
    assert.equal((await logIn(aws)).status, 200);
    aws.clock.advanceSeconds(40 * 86_400);
    const young = "i-00000001";
    ec2.run(young);
    assert.equal(
      (await aws.post("auth/aws/login", { role: "web", ...(await ec2.proofOf(young)) })).status,
      200,
    );
    assert.equal((await aws.post("auth/aws/tidy/identity-accesslist")).status, 202);
    assert.deepEqual((await aws.list("auth/aws/identity-whitelist")).data.keys, [young]);
  });
});
