// A bucket, reached by the role of an instance, of a container or of a pod: services of this machine give the keys, and moto checks
// what they may.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { openStore, storeSettings } from "#apps/server/consensus/open-store.ts";
import { signedRequest } from "#integrations/clouds/aws/aws-request.ts";
import { xmlText } from "#integrations/clouds/xml-text.ts";
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import type { SharedStore } from "#storage/shared-log/shared-store.ts";
import { FakeAws, ROLE_ARN } from "#test/aws/fake-aws.ts";
import { ALL_RIGHTS, type Keys, Moto, motoMissing } from "#test/aws/moto.ts";
import { decide, lines } from "../config/decide.ts";

const MOTO_ROLE = "arn:aws:iam::123456789012:role/store";

describe("storage s3 without keys in its block", { skip: motoMissing() }, () => {
  let moto: Moto;
  let aws: FakeAws;
  const folder = mkdtempSync(join(tmpdir(), "coffer-s3-"));
  before(async () => {
    moto = await Moto.start();
    aws = await FakeAws.start();
    const trust = { Statement: [{ Effect: "Allow", Principal: { AWS: "*" }, Action: "sts:AssumeRole" }] };
    await moto.iam("CreateRole", { RoleName: "store", AssumeRolePolicyDocument: JSON.stringify(trust) });
    const made = await moto.iam("CreatePolicy", { PolicyName: "store", PolicyDocument: ALL_RIGHTS });
    await moto.iam("AttachRolePolicy", { RoleName: "store", PolicyArn: xmlText(made, "Arn") ?? "" });
    const { id: accessKeyId, secret: secretAccessKey } = moto.admin;
    const making = { method: "PUT" as const, url: `${moto.origin}/secrets` };
    const scope = { service: "s3", region: "us-east-1" };
    const keys = { accessKeyId, secretAccessKey, sessionToken: undefined };
    const { headers = {} } = await signedRequest(making, scope, keys, Date.now());
    assert.equal((await fetch(making.url, { method: "PUT", headers })).status, 200);
  });
  after(async () => {
    await aws[Symbol.asyncDispose]();
    await moto[Symbol.asyncDispose]();
    rmSync(folder, { recursive: true });
  });

  /** Every address is one of this machine. */
  const open = async (more: string, environment: Record<string, string> = {}): Promise<SharedStore> => {
    const off = more.includes("metadata_endpoint") ? "" : 'metadata_endpoint = "off"';
    const text = `listener "tcp" { tls_disable = true }
storage "s3" {
  bucket              = "secrets"
  endpoint            = "${moto.origin}"
  s3_force_path_style = true
  sts_endpoint        = "${aws.address}"
  ${off}
  ${more}
}`;
    const { config, errors } = decide(text, { environment });
    assert.deepEqual(lines(errors), []);
    // The options go to another thread.
    const settings = structuredClone(storeSettings(config?.storage.sharedStore));
    return openStore(settings ?? assert.fail("no store is configured"), () => {});
  };
  const works = async (store: SharedStore): Promise<void> => {
    await store.put("cluster/lease", utf8("a"));
    assert.equal(await store.replace("cluster/lease", utf8("a"), utf8("b")), true);
    assert.equal(utf8Text((await store.get("cluster/lease")) ?? utf8("")), "b");
    await store.close();
  };
  const wrong: Keys = { id: "ASIAENDED", secret: "ended", token: "ended" };

  test("the instance's role", async () => {
    aws.instanceRole = "store";
    aws.foreignKeys.push(await moto.assume(MOTO_ROLE));
    await works(await open(`metadata_endpoint = "${aws.address}"`));
  });

  test("a container's credentials; keys that are rejected are fetched again", async () => {
    aws.foreignKeys.push(wrong, await moto.assume(MOTO_ROLE));
    const environment = { AWS_CONTAINER_AUTHORIZATION_TOKEN: aws.containerToken };
    await works(
      await open(`container_credentials_url = "${aws.address}/container-credentials"`, environment),
    );
    assert.equal(aws.foreignKeys.length, 0);
  });

  test("a pod's service account, as EKS sets its variables", async () => {
    const token = join(folder, "token");
    writeFileSync(token, aws.webIdentityToken);
    aws.foreignKeys.push(await moto.assume(MOTO_ROLE));
    await works(await open("", { AWS_ROLE_ARN: ROLE_ARN, AWS_WEB_IDENTITY_TOKEN_FILE: token }));
  });

  test("without any, the message says where it looked", async () => {
    await assert.rejects(open(""), /storage s3: there are no credentials for AWS/);
  });
});
