import assert from "node:assert/strict";
import { test } from "node:test";
import { BinaryWriter, WireType } from "@bufbuild/protobuf/wire";
import { isBatchId } from "#core/tokens/batch-token.ts";
import { decodeOldBatchToken, oldBatchKeysOf } from "#core/tokens/old-batch-tokens.ts";
import { concatBytes, EMPTY_BYTES, encodeBase64Url } from "#lib/base/bytes.ts";
import { sealAead } from "#lib/crypto/aead.ts";

const KEY = new Uint8Array(32).fill(7);
const IMPORTED_AT = 1_800_000_000;
const keys = oldBatchKeysOf(new Map([[1, KEY]]), { nowMs: IMPORTED_AT * 1000, longestSeconds: 3600 });

/** Vault's TokenEntry message, encrypted by its barrier with key term 1 and format 2. */
function oldToken({
  policy = "app",
  createdAt = IMPORTED_AT,
  key = KEY,
  ttl = 600e9,
  texts = {},
  noIdentityPolicies = false,
} = {}): string {
  const message = new BinaryWriter();
  message.tag(4, WireType.LengthDelimited).string(policy);
  message.tag(9, WireType.Varint).int64(createdAt);
  message.tag(10, WireType.Varint).int64(ttl);
  for (const [field, text] of Object.entries(texts))
    message.tag(Number(field), WireType.LengthDelimited).string(String(text));
  if (noIdentityPolicies) message.tag(21, WireType.Varint).bool(true);
  const sealed = sealAead({ cipher: "aes-256-gcm", bytes: key }, message.finish(), EMPTY_BYTES);
  return `b.${encodeBase64Url(concatBytes(Uint8Array.of(0, 0, 0, 1, 2), sealed))}`;
}

function policiesOf(id: string, now = IMPORTED_AT, stored = keys): readonly string[] | undefined {
  return decodeOldBatchToken(stored, id, { nowMs: now * 1000, nameOf: String })?.policies;
}

test("a batch token of the imported server works with either prefix", () => {
  for (const id of [oldToken(), `hv${oldToken()}`]) {
    assert.ok(isBatchId(id));
    assert.deepEqual(policiesOf(id), ["app"]);
  }
});

test("the old keys cannot issue a token more than a minute after the import", () => {
  assert.deepEqual(policiesOf(oldToken({ createdAt: IMPORTED_AT + 60 })), ["app"]);
  assert.equal(policiesOf(oldToken({ createdAt: IMPORTED_AT + 61 })), undefined);
});

test("the old keys expire with the longest TTL", () => {
  assert.equal(policiesOf(oldToken(), IMPORTED_AT + 3600), undefined);
});

test("an old token does not gain a policy that only this cluster had", () => {
  assert.deepEqual(policiesOf(oldToken(), IMPORTED_AT, { ...keys, ownPolicies: { root: ["app"] } }), []);
});

for (const [fault, id] of Object.entries({
  "the root policy": oldToken({ policy: "root" }),
  "another key": oldToken({ key: new Uint8Array(32) }),
  "another namespace's suffix": `${oldToken()}.team`,
  "invalid base64": "b.A",
  "no content": "b.",
  "no TTL": oldToken({ ttl: 0 }),
  "an inline policy": oldToken({ texts: { 20: "# Allows nothing." } }),
  no_identity_policies: oldToken({ noIdentityPolicies: true }),
}))
  test(`an old batch token with ${fault} is rejected`, () => assert.equal(policiesOf(id), undefined));

test("an old token keeps its parent, metadata, role, entity, CIDRs and namespace", () => {
  const texts = { 3: "parent", 6: "\n\x01k\x12\x01v", 12: "ci", 14: "ann", 15: "10.0.0.0/8", 16: "team" };
  const context = { nowMs: IMPORTED_AT * 1000, nameOf: (id: Uint8Array) => `name of ${Buffer.from(id)}` };
  assert.partialDeepStrictEqual(decodeOldBatchToken(keys, `${oldToken({ texts })}.team`, context), {
    parent: "name of parent",
    metadata: { k: "v" },
    role: "ci",
    entityId: "ann",
    boundCidrs: ["10.0.0.0/8"],
    namespace: "team",
    expiresAtMs: (IMPORTED_AT + 600) * 1000,
    renewable: false,
  });
});
