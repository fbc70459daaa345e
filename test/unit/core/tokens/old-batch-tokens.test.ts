import assert from "node:assert/strict";
import { test } from "node:test";
import { BinaryWriter, WireType } from "@bufbuild/protobuf/wire";
import { OLD_BATCH_KEY, oldBatchKeysOf, oldBatchRecord } from "#core/tokens/old-batch-tokens.ts";
import { kvEngine } from "#engines/kv/kv-engine.ts";
import { concatBytes, encodeBase64Url, setUint32At } from "#lib/base/bytes.ts";
import { seal } from "#lib/crypto/aes-gcm.ts";
import { aCore } from "#test/core-harness/a-core.ts";

const KEY = new Uint8Array(32).fill(7);
const TERM = 3;

/** As OpenBao makes it. @param named the end of the id */
function oldBatchToken({
  namespace,
  named,
  createdAtMs,
  inlinePolicy = "",
}: Record<"namespace" | "named", string> & { createdAtMs: number; inlinePolicy?: string }) {
  const message = new BinaryWriter();
  message.tag(4, WireType.LengthDelimited).string("reader");
  message.tag(5, WireType.LengthDelimited).string("auth/token/create");
  message.tag(9, WireType.Varint).int64(Math.floor(createdAtMs / 1000));
  message.tag(10, WireType.Varint).int64(3600 * 1e9);
  message.tag(16, WireType.LengthDelimited).string(namespace);
  message.tag(20, WireType.LengthDelimited).string(inlinePolicy);
  const head = new Uint8Array([0, 0, 0, 0, 2]);
  setUint32At(head, 0, TERM);
  return `b.${encodeBase64Url(concatBytes(head, seal(KEY, message.finish(), new Uint8Array(0))))}${named}`;
}

test("batch tokens of an imported server work in their namespace, and only there", async () => {
  const reader = 'path "kv/*" { capabilities = ["read"] }';
  const mounts = [{ path: "kv/", type: "kv" }];
  const namespaces = ["shop/", "bank/"];
  const core = await aCore({ namespaces, engines: [kvEngine], mounts, policyTexts: { reader } });
  const createdAtMs = core.node.clock.logTimeMs();
  const keep = core.thread.transactor.run((transaction) => {
    const kept = oldBatchKeysOf(new Map([[TERM, KEY]]), { nowMs: createdAtMs, longestSeconds: 3600 });
    transaction.write(oldBatchRecord, OLD_BATCH_KEY, kept);
  });
  await core.node.turns.during(keep);
  const reads = async (path: string, namespace: string, named: string) => {
    const { status } = await core.get(`${path}kv/absent`, oldBatchToken({ namespace, named, createdAtMs }));
    return status === 404;
  };
  assert.equal(await reads("", "root", ""), true);
  assert.equal(await reads("shop/", "shop", ".shop"), true);
  assert.equal(await reads("bank/", "shop", ".shop"), false);
  assert.equal(await reads("", "shop", ".shop"), false);
  assert.equal(await reads("bank/", "shop", ".bank"), false);
  assert.equal(await reads("", "gone", ".gone"), false);
  const restricted = oldBatchToken({ namespace: "root", named: "", createdAtMs, inlinePolicy: reader });
  assert.equal((await core.get("kv/absent", restricted)).status, 403, "Coffer has no inline policies");
  const exclude = core.thread.transactor.run((transaction) => {
    const kept = oldBatchKeysOf(new Map([[TERM, KEY]]), { nowMs: createdAtMs, longestSeconds: 3600 });
    transaction.write(oldBatchRecord, OLD_BATCH_KEY, { ...kept, ownPolicies: { root: ["reader"] } });
  });
  await core.node.turns.during(exclude);
  assert.equal(await reads("", "root", ""), false, "the old server had no such policy");
  assert.equal(await reads("shop/", "shop", ".shop"), true);
});
