// Users and roles of AWS log in, with moto as the STS and IAM that confirm them.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { awsLoginEngine } from "#auth/aws/aws-login-engine.ts";
import { signedIdentity } from "#integrations/clouds/aws/signed-identity.ts";
import { FakeEc2 } from "#test/aws/fake-ec2.ts";
import { ALL_RIGHTS, type Keys, Moto, motoMissing } from "#test/aws/moto.ts";
import { aCore, type CoreOptions } from "#test/core-harness/a-core.ts";
import { connectOnlyTo } from "#test/core-harness/connect-only-to.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";

const ACCOUNT = "arn:aws:iam::123456789012";
const base64 = (text: string) => Buffer.from(text).toString("base64");

const proofOf = ({ id, secret, token }: Keys, serverId = "", region = "") =>
  signedIdentity(
    { accessKeyId: id, secretAccessKey: secret, sessionToken: token },
    { region, serverId },
    Date.now(),
  );

describe("logins of AWS", { skip: motoMissing() }, () => {
  let moto: Moto;
  before(async () => {
    moto = await Moto.start();
    await moto.iam("CreateUser", { UserName: "ann", Path: "/people/" });
  });
  after(() => moto[Symbol.asyncDispose]());

  async function core(config: object = {}, options: CoreOptions = {}): Promise<TestCore> {
    const made = await aCore({
      engines: [awsLoginEngine],
      mounts: [{ path: "auth/aws/", type: "aws" }],
      policies: { default: { "auth/token/*": ["update"] } },
      egress: () => connectOnlyTo([moto.origin]),
      ...options,
    });
    const { id: access_key, secret: secret_key } = moto.admin;
    const endpoints = { sts_endpoint: moto.origin, iam_endpoint: moto.origin };
    const { status } = await made.post("auth/aws/config/client", {
      access_key,
      secret_key,
      ...endpoints,
      ...config,
    });
    assert.equal(status, 204);
    return made;
  }

  const logIn = async (aws: TestCore, role: string, proof: object) =>
    aws.post("auth/aws/login", { role, ...proof });

  test("a user logs in with the role that is bound to him, and with no other", async () => {
    const aws = await core();
    const bound = {
      bound_iam_principal_arn: `${ACCOUNT}:user/coffer`,
      token_policies: "dev",
      token_ttl: "1h",
    };
    assert.equal((await aws.post("auth/aws/role/dev", bound)).status, 204);
    await aws.post("auth/aws/role/ann", { bound_iam_principal_arn: `${ACCOUNT}:user/ann` });
    const { status, body, errors } = await logIn(aws, "dev", await proofOf(moto.admin));
    assert.equal(status, 200, errors.join());
    const { role_id, ...metadata } = body.auth.metadata;
    assert.deepEqual(metadata, { account_id: "123456789012", auth_type: "iam" });
    assert.equal(role_id, (await aws.get("auth/aws/role/dev")).data.role_id);
    assert.deepEqual([body.auth.token_policies, body.auth.lease_duration], [["default", "dev"], 3600]);
    const rejected = await logIn(aws, "ann", await proofOf(moto.admin));
    assert.equal(rejected.status, 400);
    assert.match(rejected.errors[0] ?? "", /user\/coffer" does not belong to the role "ann"/);
  });

  test("a user of the same name who was made later is another one", async () => {
    const aws = await core();
    await moto.iam("CreateUser", { UserName: "bob" });
    await aws.post("auth/aws/role/by-id", { bound_iam_principal_arn: `${ACCOUNT}:user/bob` });
    await aws.post("auth/aws/role/by-name", {
      bound_iam_principal_arn: `${ACCOUNT}:user/bob`,
      resolve_aws_unique_ids: false,
    });
    await moto.iam("DeleteUser", { UserName: "bob" });
    await moto.iam("CreateUser", { UserName: "bob" });
    const keys = await moto.newKey("bob");
    assert.equal((await logIn(aws, "by-id", await proofOf(keys))).status, 400);
    assert.equal((await logIn(aws, "by-name", await proofOf(keys))).status, 200);
  });

  for (const [title, resendsArn, status] of [
    ["changing another setting does not admit a recreated user", false, 400],
    ["writing the ARN again admits a recreated user", true, 200],
  ] as const)
    test(title, async () => {
      const aws = await core();
      const UserName = `recreated-${status}`;
      const bound = { bound_iam_principal_arn: `${ACCOUNT}:user/${UserName}` };
      await moto.iam("CreateUser", { UserName });
      await aws.post("auth/aws/role/by-id", bound);
      await moto.iam("DeleteUser", { UserName });
      await moto.iam("CreateUser", { UserName });
      await aws.post("auth/aws/role/by-id", resendsArn ? bound : { token_ttl: "1h" });
      assert.equal((await logIn(aws, "by-id", await proofOf(await moto.newKey(UserName)))).status, status);
    });

  test("a login is renewed while its role is bound as it was", async () => {
    const aws = await core();
    const write = (name: string) =>
      aws.post("auth/aws/role/dev", { bound_iam_principal_arn: `${ACCOUNT}:user/${name}`, token_ttl: "1h" });
    await write("coffer");
    const { client_token: token } = (await logIn(aws, "dev", await proofOf(moto.admin))).body.auth;
    const renew = async () =>
      (await aws.request({ method: "POST", path: "auth/token/renew-self", token })).status;
    assert.equal(await renew(), 200);
    await write("ann");
    assert.equal(await renew(), 400);
  });

  test("a bound with a star is compared with the path", async () => {
    const aws = await core();
    const keys = await moto.newKey("ann");
    for (const [role, path] of [
      ["people", "people/*"],
      ["names", "an*"],
    ] as const) {
      await aws.post(`auth/aws/role/${role}`, { bound_iam_principal_arn: `${ACCOUNT}:user/${path}` });
    }
    assert.equal((await logIn(aws, "people", await proofOf(keys))).status, 200);
    assert.equal((await logIn(aws, "names", await proofOf(keys))).status, 400);
  });

  test("the key is replaced by one that nobody has seen, and another account is asked by a role of it", async () => {
    const aws = await core();
    aws.node.turns.onTurn(() => setTimeout(1));
    aws.clock.advanceMs(Date.now() - aws.clock.wallMs());
    await moto.iam("CreateUser", { UserName: "keeper" });
    const document = { UserName: "keeper", PolicyName: "all", PolicyDocument: ALL_RIGHTS };
    await moto.iam("PutUserPolicy", document);
    const given = await moto.newKey("keeper");
    await aws.post("auth/aws/config/client", { access_key: given.id, secret_key: given.secret });
    const { status, data, errors } = await aws.post("auth/aws/config/rotate-root");
    assert.equal(status, 200, errors.join());
    assert.notEqual(data.access_key, given.id);
    assert.equal((await aws.get("auth/aws/config/client")).data.access_key, data.access_key);
    // Written again as it is shown, it stays the key's id.
    const shown = { access_key: data.access_key, iam_endpoint: moto.origin };
    assert.equal((await aws.post("auth/aws/config/client", shown)).status, 204);
    const bound = { bound_iam_principal_arn: `${ACCOUNT}:user/ann` };
    assert.equal((await aws.post("auth/aws/role/by-new-key", bound)).status, 204);

    const there = "arn:aws:iam::210987654321";
    const elsewhere = { bound_iam_principal_arn: `${there}:user/nobody` };
    assert.match((await aws.post("auth/aws/role/other", elsewhere)).errors[0] ?? "", /NoSuchEntity/);
    const sts = { sts_role: `${there}:role/asked`, external_id: "one" };
    assert.equal((await aws.post("auth/aws/config/sts/210987654321", sts)).status, 204);
    assert.deepEqual((await aws.get("auth/aws/config/sts/210987654321")).data, sts);
    assert.deepEqual((await aws.list("auth/aws/config/sts")).data.keys, ["210987654321"]);
  });

  test("a role that trusts identity tokens takes the place of the access key", async () => {
    const aws = await core({}, { identityToken: async () => ({ token: "a token", ttlSeconds: 3600 }) });
    const trust = { Statement: [{ Effect: "Allow", Principal: { AWS: "*" }, Action: "sts:AssumeRole" }] };
    await moto.iam("CreateRole", { RoleName: "asker", AssumeRolePolicyDocument: JSON.stringify(trust) });
    await moto.iam("PutRolePolicy", { RoleName: "asker", PolicyName: "all", PolicyDocument: ALL_RIGHTS });
    const identity = { identity_token_audience: "coffer", role_arn: `${ACCOUNT}:role/asker` };
    const both = await aws.post("auth/aws/config/client", { ...identity, access_key: "A", secret_key: "s" });
    assert.match(both.errors.join(), /only one of 'access_key' or 'identity_token_audience' can be set/);
    assert.equal((await aws.post("auth/aws/config/client", identity)).status, 204);
    const { data } = await aws.get("auth/aws/config/client");
    assert.deepEqual([data.access_key, data.role_arn], ["", identity.role_arn]);
    await moto.admitUnsigned();
    const bound = { bound_iam_principal_arn: `${ACCOUNT}:user/coffer` };
    const { status, errors } = await aws.post("auth/aws/role/by-identity", bound);
    assert.equal(status, 204, errors.join());
  });

  test("the session of an assumed role counts as its role", async () => {
    const aws = await core();
    const trust = { Statement: [{ Effect: "Allow", Principal: { AWS: "*" }, Action: "sts:AssumeRole" }] };
    await moto.iam("CreateRole", { RoleName: "web", AssumeRolePolicyDocument: JSON.stringify(trust) });
    await aws.post("auth/aws/role/web", { bound_iam_principal_arn: `${ACCOUNT}:role/web` });
    const keys = await moto.assume(`${ACCOUNT}:role/web`);
    const { status, errors } = await logIn(aws, "", await proofOf(keys));
    assert.equal(status, 200, errors.join());
  });

  test("a role for instances lets in those that it names, and no other session", async () => {
    const aws = await core({ endpoint: moto.origin });
    const trust = { Statement: [{ Effect: "Allow", Principal: { AWS: "*" }, Action: "sts:AssumeRole" }] };
    await moto.iam("CreateRole", { RoleName: "node", AssumeRolePolicyDocument: JSON.stringify(trust) });
    const id = await moto.runInstance("ami-12c6146b");
    const inferred = { inferred_entity_type: "ec2_instance", inferred_aws_region: "us-east-1" };
    const role = { bound_iam_principal_arn: `${ACCOUNT}:role/node`, ...inferred };
    const made = await aws.post("auth/aws/role/node", { ...role, bound_ami_id: "ami-12c6146b" });
    assert.equal(made.status, 204, made.errors.join());
    await aws.post("auth/aws/role/other", { ...role, bound_ami_id: "ami-other" });
    const proof = async (session: string) => proofOf(await moto.assume(`${ACCOUNT}:role/node`, session));
    const right = await logIn(aws, "node", await proof(id));
    assert.equal(right.status, 200, right.errors.join());
    assert.match(
      (await logIn(aws, "other", await proof(id))).errors[0] ?? "",
      /does not satisfy the role's bound_ami_id/,
    );
    for (const session of ["test", "i-0123456789abcdef0"]) {
      assert.equal((await logIn(aws, "node", await proof(session))).status, 400, session);
    }
    const unbound = await aws.post("auth/aws/role/x", {
      bound_iam_principal_arn: `${ACCOUNT}:role/node`,
      bound_ami_id: "a",
    });
    assert.match(unbound.errors[0] ?? "", /but not specifying ec2 auth_type or inferring ec2_instance/);
  });

  test("an instance logs in with its identity document, and its role tag", async () => {
    const aws = await core({ endpoint: moto.origin });
    const ec2 = await FakeEc2.start();
    await aws.post("auth/aws/config/certificate/test", {
      aws_public_cert: ec2.certificatePem,
      type: "identity",
    });
    const role = {
      auth_type: "ec2",
      bound_ami_id: "ami-12c6146b",
      role_tag: "VaultRole",
      token_policies: "dev",
    };
    await aws.post("auth/aws/role/tagged", role);
    const { tag_key: Key, tag_value: Value } = (await aws.post("auth/aws/role/tagged/tag")).data;
    const id = await moto.runInstance("ami-12c6146b");
    const proof = await ec2.proofOf(id, { region: "us-east-1" });
    assert.equal((await logIn(aws, "tagged", proof)).status, 400);
    await moto.tag(id, { Key, Value });
    const { status, errors } = await logIn(aws, "tagged", proof);
    assert.equal(status, 200, errors.join());
  });

  test("CVE-2020-16250, CVE-2025-49827, CVE-2025-49828, CVE-2025-49831: a request with a wrong signature, another question or for another server logs nobody in", async () => {
    const aws = await core();
    await aws.post("auth/aws/role/dev", { bound_iam_principal_arn: `${ACCOUNT}:user/coffer` });
    const proof = await proofOf(moto.admin);
    const wrong = {
      "another secret": await proofOf({ ...moto.admin, secret: "guessed" }),
      "another question": {
        ...proof,
        iam_request_body: base64("Action=GetCallerIdentity&Version=2011-06-15&x=1"),
      },
      "another method": { ...proof, iam_http_request_method: "GET" },
      "another path": { ...proof, iam_request_url: base64("https://sts.amazonaws.com/x?Action=AssumeRole") },
      "another host": {
        ...proof,
        iam_request_headers: { Authorization: "AWS4-HMAC-SHA256 SignedHeaders=host", Host: "evil.example" },
      },
      "no signature": { ...proof, iam_request_headers: {} },
      "no proof": {},
    };
    for (const [what, sent] of Object.entries(wrong))
      assert.equal((await logIn(aws, "dev", sent)).status, 400, what);
  });

  test("where clients choose the region, the STS of their request is asked, not that of the settings", async () => {
    const aws = await core({ use_sts_region_from_client: true });
    await aws.post("auth/aws/role/dev", { bound_iam_principal_arn: `${ACCOUNT}:user/coffer` });
    const { errors } = await logIn(aws, "dev", await proofOf(moto.admin));
    assert.deepEqual(errors, ["the test has no such server"]);
  });

  test("where a server id is set, it has to be signed along", async () => {
    const aws = await core({ iam_server_id_header_value: "vault.example" });
    await aws.post("auth/aws/role/dev", { bound_iam_principal_arn: `${ACCOUNT}:user/coffer` });
    assert.match((await logIn(aws, "dev", await proofOf(moto.admin))).errors[0] ?? "", /missing header$/);
    const other = await proofOf(moto.admin, "other.example");
    assert.match(
      (await logIn(aws, "dev", other)).errors[0] ?? "",
      /expected "vault.example" but got "other.example"$/,
    );
    const right = await logIn(aws, "dev", await proofOf(moto.admin, "vault.example"));
    assert.equal(right.status, 200, right.errors.join());
  });
});
