// The settings that result from a `seal "alicloudkms"` block and the variables of ACK and Vault.
import assert from "node:assert/strict";
import { test } from "node:test";
import { accept, decide, lines, MINIMAL } from "./decide.ts";

const KEY = { ALICLOUD_ACCESS_KEY: "LTAIFIRST", ALICLOUD_SECRET_KEY: "first-secret" };
const ROLE = { ALICLOUD_ROLE_ARN: "acs:ram::1:role/seal" };

const textOf = (block: string) =>
  `${MINIMAL}seal "alicloudkms" { kms_key_id = "k" region = "cn-hangzhou" ${block} }`;

function read(environment: Record<string, string>, block = "") {
  const { seal } = accept(textOf(block), { environment });
  assert.ok(seal.type === "alicloudkms");
  return seal.credentials;
}

test("ACK's variables select the STS endpoint, unless the block sets one", () => {
  const named = { ALIBABA_CLOUD_STS_ENDPOINT: "sts-vpc.cn-beijing.aliyuncs.com" };
  const vpc = { ALIBABA_CLOUD_STS_REGION: "cn-beijing", ALIBABA_CLOUD_VPC_ENDPOINT_ENABLED: "true" };
  for (const environment of [named, vpc]) {
    assert.equal(read(environment).stsEndpoint, "https://sts-vpc.cn-beijing.aliyuncs.com");
    assert.equal(
      read(environment, 'sts_endpoint = "sts.example.com"').stsEndpoint,
      "https://sts.example.com",
    );
  }
  assert.equal(read({}).stsEndpoint, "https://sts.cn-hangzhou.aliyuncs.com");
});

test("ALICLOUD_ACCESS_KEY_STS_TOKEN belongs only to a key from the environment", () => {
  const token = { ALICLOUD_ACCESS_KEY_STS_TOKEN: "token" };
  assert.ok(read({ ...KEY, ...token }).keys?.securityToken);
  assert.equal(read(token, 'access_key = "a" secret_key = "s"').keys?.securityToken, undefined);
});

test("ALICLOUD_ROLE_ARN keeps the key's identity, with a warning", () => {
  const session = { ALICLOUD_ROLE_SESSION_NAME: "vault", ALICLOUD_ROLE_SESSION_EXPIRATION: "3600" };
  const environment = { ...KEY, ...ROLE, ...session };
  assert.deepEqual(read(environment), read(KEY));
  assert.match(lines(decide(textOf(""), { environment }).warnings).join(), /ALICLOUD_ROLE_ARN is ignored/);
});
