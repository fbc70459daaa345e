import assert from "node:assert/strict";
import { test } from "node:test";
import { BinaryWriter, WireType } from "@bufbuild/protobuf/wire";
import { concatBytes, EMPTY_BYTES, encodeBase64Url, utf8Text } from "#lib/base/bytes.ts";
import { seal } from "#lib/crypto/aes-gcm.ts";
import { LeaseOwners } from "#vault-import/content/lease-owners.ts";

const KEY = new Uint8Array(32).fill(7);
const NOW_MS = 1_800_000_000_000;

const owners = new LeaseOwners({
  core: { thread: { clock: { wallMs: () => NOW_MS } } },
  vault: { barrierKeys: new Map([[1, KEY]]) },
  nameOf: (id: Uint8Array) => `name of ${utf8Text(id)}`,
} as unknown as ConstructorParameters<typeof LeaseOwners>[0]);

test("a batch token's lease belongs to the token's parent, and cannot outlive the token", () => {
  const message = new BinaryWriter();
  message.tag(3, WireType.LengthDelimited).string("s.parent");
  message.tag(5, WireType.LengthDelimited).string("auth/token/create");
  message.tag(9, WireType.Varint).int64(NOW_MS / 1000);
  message.tag(10, WireType.Varint).int64(600 * 1e9);
  const sealed = concatBytes(Uint8Array.of(0, 0, 0, 1, 2), seal(KEY, message.finish(), EMPTY_BYTES));
  const expiresAtMs = NOW_MS + 600_000;
  assert.deepEqual(owners.of({ client_token: `hvb.${encodeBase64Url(sealed)}` }), {
    token: "name of s.parent",
    batchToken: { namespace: "root", path: "auth/token/create", createdAtMs: NOW_MS, expiresAtMs },
    notAfterMs: expiresAtMs,
  });
});

test("the lease of an unreadable batch token cannot be extended", () => {
  const lease = { client_token: "hvb.AAAA", expire_time: new Date(NOW_MS).toISOString() };
  assert.deepEqual(owners.of(lease), { notAfterMs: NOW_MS });
});
