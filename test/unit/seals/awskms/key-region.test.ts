// The region in which the seal decrypts when its key ARN names another one than AWS_REGION.
import assert from "node:assert/strict";
import { test } from "node:test";
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import { Secret } from "#lib/base/secret.ts";
import type { EgressExchange } from "#sdk/logical/egress.ts";
import { openAwsKmsSeal } from "#seals/awskms/awskms-seal.ts";
import { accept, MINIMAL } from "../../config/decide.ts";

const [HOME, AWAY] = ["eu-central-1", "us-west-2"];
const environment = { AWS_REGION: HOME, AWS_ACCESS_KEY_ID: "AKIA", AWS_SECRET_ACCESS_KEY: "secret" };
const arn = (region: string, id: string) => `arn:aws:kms:${region}:111122223333:key/${id}`;

/** @param working the regions that have the key. @param calls receives the region of each call */
function sealWith(keyId: string, working: readonly string[], calls: string[] = []) {
  const { seal } = accept(`${MINIMAL}seal "awskms" { kms_key_id = "${keyId}" }`, { environment });
  assert.ok(seal.type === "awskms");
  const egress: EgressExchange = {
    async exchange({ url, body = utf8("") }) {
      const region = new URL(url).host.split(".")[1] ?? "";
      calls.push(region);
      const { Plaintext, CiphertextBlob } = JSON.parse(utf8Text(body));
      const [status, content] = working.includes(region)
        ? [200, { KeyId: keyId, CiphertextBlob: Plaintext, Plaintext: CiphertextBlob }]
        : [400, { __type: "AccessDeniedException" }];
      return { status, headers: {}, bytes: utf8(JSON.stringify(content)) };
    },
    close() {},
  };
  return openAwsKmsSeal(seal, { egress, pause: async () => {}, wallMs: Date.now });
}

const ROWS: [name: string, wrappedBy: string, configured: string, working: string, calls: string[]][] = [
  ["a single-Region key", arn(AWAY, "1"), arn(AWAY, "1"), AWAY, [AWAY]],
  ["a multi-Region key with a local replica", arn(AWAY, "mrk-1"), arn(AWAY, "mrk-1"), HOME, [HOME]],
  ["a multi-Region key without one", arn(AWAY, "mrk-1"), arn(AWAY, "mrk-1"), AWAY, [HOME, AWAY]],
  ["an earlier key in the node's region", arn(HOME, "1"), arn(AWAY, "2"), HOME, [HOME]],
];

for (const [name, wrappedBy, configured, working, expected] of ROWS)
  test(`unseals with ${name}`, async () => {
    const wrapped = await sealWith(wrappedBy, [HOME, AWAY]).wrap(Secret.ofText("root key"), "root-key");
    assert.ok(wrapped.kind === "wrapped");
    const calls: string[] = [];
    const unwrapped = await sealWith(configured, [working], calls).unwrap(wrapped.blob, "root-key");
    assert.ok(unwrapped.kind === "unwrapped");
    assert.equal(utf8Text(unwrapped.secret.reveal()), "root key");
    assert.deepEqual(calls, expected);
  });
