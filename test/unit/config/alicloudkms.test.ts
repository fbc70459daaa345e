// The settings that result from a `seal "alicloudkms"` block and the variables of ACK and Vault.
import assert from "node:assert/strict";
import { test } from "node:test";
import { aliCloudCredentialSource } from "#integrations/clouds/alicloud/alicloud-credentials.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { EgressError, type EgressExchange } from "#sdk/logical/egress.ts";
import { recordingLogger } from "#test/recording-logger.ts";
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

const VPC_HOST = "sts-vpc.cn-hangzhou.aliyuncs.com";
const PUBLIC_HOST = "sts.cn-hangzhou.aliyuncs.com";

/** @returns the host that issued the credentials of a pod with RRSA */
async function issuer(reachable: readonly string[], block = "", logger = recordingLogger()): Promise<string> {
  const environment = {
    ALIBABA_CLOUD_ROLE_ARN: "acs:ram::1:role/pod",
    ALIBABA_CLOUD_OIDC_PROVIDER_ARN: "acs:ram::1:oidc-provider/ack",
    ALIBABA_CLOUD_OIDC_TOKEN_FILE: import.meta.filename,
    ALIBABA_CLOUD_STS_ENDPOINT: VPC_HOST,
  };
  const egress: EgressExchange = {
    async exchange({ url }) {
      const { host } = new URL(url);
      if (!reachable.includes(host)) throw new EgressError("unreachable", `${host} is unreachable`);
      const Credentials = { AccessKeyId: host, AccessKeySecret: "secret" };
      return { status: 200, headers: {}, bytes: utf8(JSON.stringify({ Credentials })) };
    },
    close() {},
  };
  const context = { egress, pause: async () => {}, wallMs: Date.now, logger };
  return (await aliCloudCredentialSource(read(environment, block), context).obtain()).value.accessKeyId;
}

test("a pod that cannot reach the VPC endpoint that ACK names keeps the public one", async () => {
  assert.equal(await issuer([VPC_HOST, PUBLIC_HOST]), VPC_HOST);
  assert.equal(await issuer([PUBLIC_HOST]), PUBLIC_HOST);
  await assert.rejects(issuer([]), /sts-vpc.* is unreachable/);
});

test("the fallback to the public endpoint is logged", async () => {
  const logger = recordingLogger();
  await issuer([VPC_HOST], "", logger);
  await issuer([PUBLIC_HOST], "", logger);
  assert.deepEqual(
    logger.lines.map(({ level, fields }) => [level, fields.reason]),
    [["warn", `${VPC_HOST} is unreachable`]],
  );
});

test("a VPC endpoint in the block is the only one that is used", async () => {
  await assert.rejects(issuer([PUBLIC_HOST], `sts_endpoint = "${VPC_HOST}"`), /sts-vpc.* is unreachable/);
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
