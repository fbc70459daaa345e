// Renewal of tokens whose login was at Vault.
import assert from "node:assert/strict";
import { test } from "node:test";
import { alicloudLoginEngine } from "#auth/alicloud/alicloud-login-engine.ts";
import { awsLoginEngine } from "#auth/aws/aws-login-engine.ts";
import type { AnyEngine } from "#sdk/logical/engine.ts";
import { definePath, writes } from "#sdk/logical/path.ts";
import type { VaultLogin } from "#sdk/logical/vault-import.ts";
import { FakeEc2 } from "#test/aws/fake-ec2.ts";
import { aCore, type CoreOptions } from "#test/core-harness/a-core.ts";
import { renewsImported } from "#test/logins-of-vault.ts";

/** `renew` returns the errors of the engine's renewal. */
async function mounted(engine: AnyEngine, options: CoreOptions = {}) {
  let imported = engine;
  const path = definePath<unknown>()({
    pattern: "renew",
    summary: "Renews the imported login.",
    operations: {
      update: writes(async (mount, call) => assert.ok(await imported.renew?.(mount, {}, call)) as undefined),
    },
  });
  const engines = [{ ...engine, paths: [...engine.paths, path] } as AnyEngine];
  const core = await aCore({ engines, mounts: [{ path: "auth/a/", type: engine.type }], ...options });
  const renew = async (login: Partial<VaultLogin>): Promise<string> => {
    imported = renewsImported(engine, login);
    return (await core.post("auth/a/renew")).errors.join();
  };
  return { core, renew };
}

test("an imported IAM login is renewed while its role admits the principal", async () => {
  const { core, renew } = await mounted(awsLoginEngine);
  const arn = "arn:aws:iam::123456789012:role/web";
  await core.post("auth/a/role/web", { bound_iam_principal_arn: arn, resolve_aws_unique_ids: false });
  const { role_id } = (await core.get("auth/a/role/web")).data;
  const login = { internal: { role_name: "Web", role_id, canonical_arn: arn, client_user_id: "AROA1" } };
  assert.equal(await renew(login), "");
  await core.post("auth/a/role/web", { bound_iam_principal_arn: `${arn}2` });
  assert.match(await renew(login), /no longer bound/);
});

test("an imported EC2 login is renewed while its instance is known", async () => {
  const ec2 = await FakeEc2.start();
  const id = "i-0123456789abcdef0";
  ec2.run(id);
  const { core, renew } = await mounted(awsLoginEngine, { egress: () => ec2.egress() });
  await core.post("auth/a/config/client", { access_key: "AKIDTEST", secret_key: "secret" });
  await core.post("auth/a/config/certificate/test", {
    aws_public_cert: ec2.certificatePem,
    type: "identity",
  });
  await core.post("auth/a/role/web", { auth_type: "ec2", bound_ami_id: "ami-1" });
  const login = {
    metadata: { role: "web", role_tag_max_ttl: "0s" },
    internal: { instance_id: id, region: "eu-central-1", account_id: "123456789012" },
  };
  assert.match(await renew(login), /identity-accesslist/);
  await core.post("auth/a/login", { role: "web", ...(await ec2.proofOf(id, {})) });
  assert.equal(await renew(login), "");
});

test("an imported Alibaba Cloud login is renewed while its role has the same ARN", async () => {
  const { core, renew } = await mounted(alicloudLoginEngine);
  const login = { metadata: { role_name: "web", arn: "acs:ram::1:assumed-role/web/i-1" } };
  await core.post("auth/a/role/web", { arn: "acs:ram::1:role/web" });
  assert.equal(await renew(login), "");
  await core.post("auth/a/role/web", { arn: "acs:ram::2:role/web" });
  assert.match(await renew(login), /does not match/);
});
