// RAM roles log in. The names of the token service lead to a fake that verifies signatures.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { alicloudLoginEngine } from "#auth/alicloud/alicloud-login-engine.ts";
import { aliCloudRequest } from "#integrations/clouds/alicloud/alicloud-request.ts";
import type { Egress } from "#sdk/logical/egress.ts";
import { FakeRam } from "#test/alicloud/fake-ram.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { connectOnlyTo } from "#test/core-harness/connect-only-to.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { runEngineContract } from "../../../conformance/engine-contract.ts";

const ram = await FakeRam.start();
after(() => ram[Symbol.asyncDispose]());
ram.keys.set("STS.web", { secret: "session-secret", user: "web/i-1", madeAtMs: 0, isActive: true });

const mount = { path: "auth/alicloud/", type: "alicloud" };
const arn = "acs:ram::1234567890:role/web";

function ledToTheFake(): Egress {
  const real = connectOnlyTo([ram.origin]);
  const exchange: Egress["exchange"] = (request) => {
    const { hostname, search } = new URL(request.url);
    assert.match(hostname, /^sts\.([\w-]+\.)?aliyuncs\.com$/);
    return real.exchange({ ...request, url: `${ram.origin}/${search}` });
  };
  return { ...real, exchange };
}

async function core(): Promise<TestCore> {
  const made = await aCore({ engines: [alicloudLoginEngine], mounts: [mount], egress: ledToTheFake });
  assert.equal((await made.post("auth/alicloud/role/web", { arn, token_policies: "dev" })).status, 204);
  return made;
}

/** As the vendor's clients sign it. */
function proofOf({
  id = "STS.web",
  secret = "session-secret",
  action = "GetCallerIdentity",
  host = "sts.aliyuncs.com",
}) {
  const call = { url: `https://${host}/`, action, version: "2015-04-01", parameters: {} };
  const credentials = { accessKeyId: id, accessKeySecret: secret, securityToken: undefined };
  const { body } = aliCloudRequest(call, Date.now(), credentials);
  const url = `https://${host}/?${new TextDecoder().decode(body)}`;
  return { identity_request_url: Buffer.from(url).toString("base64"), identity_request_headers: "e30=" };
}

test("the session of a RAM role logs in with the role of its name", async () => {
  const cloud = await core();
  for (const host of ["sts.aliyuncs.com", "sts.eu-central-1.aliyuncs.com"]) {
    const { status, body, errors } = await cloud.post("auth/alicloud/login", proofOf({ host }));
    assert.equal(status, 200, errors.join());
    assert.deepEqual(body.auth.token_policies, ["default", "dev"]);
    assert.equal(body.auth.metadata.arn, "acs:ram::1234567890:assumed-role/web/i-1");
  }
});

test("another signature, question, server or principal logs nobody in", async () => {
  const cloud = await core();
  await cloud.post("auth/alicloud/role/admin", { arn: "acs:ram::1234567890:role/admin" });
  const wrong = {
    signature: proofOf({ secret: "guessed" }),
    question: proofOf({ action: "AssumeRole" }),
    server: proofOf({ host: "sts.aliyuncs.com.evil.example" }),
    principal: proofOf({ id: "LTAIFIRST", secret: "first-secret" }),
    role: { ...proofOf({}), role: "admin" },
    nothing: {},
  };
  for (const [what, sent] of Object.entries(wrong)) {
    assert.equal((await cloud.post("auth/alicloud/login", sent)).status, 400, what);
  }
});

runEngineContract({
  name: "alicloud logins",
  engine: alicloudLoginEngine,
  mount,
  samples: { arn, role: "web", token_ttl: 60 },
  async prepare(prepared) {
    await prepared.post("auth/alicloud/role/web", { arn });
  },
});
