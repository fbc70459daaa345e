import assert from "node:assert/strict";
import { test } from "node:test";
import type { CoreResponse } from "#core/model/core-response.ts";
import { systemPath, systemWrites } from "#core/model/system-path.ts";
import { receiptOf, receiptOfUse, responseIn, useIn } from "#core/pipeline/receipt.ts";
import { tokenRecord } from "#core/state/token-entry.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
import type { Response } from "#sdk/logical/response.ts";
import { TOKEN_USE_MARK } from "#storage/shared/receipts.ts";
import { aSystem } from "#test/core-harness/a-system.ts";
import { asRequest, type TestRequest } from "#test/core-harness/test-request.ts";
import { responded } from "#test/core-harness/test-response.ts";
import { childOf } from "../tokens/stage/child-of.ts";
import { probeEngine } from "./stage/probe-paths.ts";

const TICKET = { id: randomBytes(16), key: randomBytes(32), term: 1 };
const resultOf = (response: Response | undefined, more: Partial<CoreResponse> = {}): CoreResponse => ({
  ...{ requestId: "r", operation: "update", mountType: "kv", warnings: ["w"], response },
  ...more,
});
const opened = (receipt: Uint8Array, ticket = TICKET) =>
  responseIn(receipt.subarray(TICKET.id.length), ticket, "r");

test("a standby with the ticket's key sends the same response as the leader", () => {
  for (const result of [
    resultOf(undefined),
    resultOf({}),
    resultOf({ data: { a: "b\n" } }),
    resultOf({ data: { a: 1 }, bare: true, status: 202 }),
    resultOf({ data: { a: 1 } }, { dataAtTop: true }),
    resultOf({ raw: { contentType: "text/plain", body: utf8("a\nb") } }),
  ]) {
    const receipt = receiptOf(TICKET, result).bytes;
    const restored = opened(receipt) ?? assert.fail();
    assert.deepEqual([responded(restored), restored.hasEffect], [responded(result), true]);
    assert.equal(opened(receipt, { ...TICKET, key: randomBytes(32) }), undefined);
  }
});

test("a response that is large, streamed or not final leaves only the ticket's ID", () => {
  const rejection = new VaultError("too_many_requests", "quota");
  for (const result of [
    undefined,
    resultOf({ data: { a: "a".repeat(2 ** 20) } }),
    resultOf({ raw: { contentType: "text/plain", body: new ReadableStream() } }),
    resultOf({}, { afterCommit: async () => undefined }),
    resultOf({}, { begun: { perform: () => assert.fail() } }),
    resultOf({}, { newLease: { id: "l", seconds: 1, rejection } }),
  ])
    assert.deepEqual(receiptOf(TICKET, result), { bytes: TICKET.id, term: 1 });
});

test("the receipt of a token use is not taken for a response, or the reverse", () => {
  assert.equal(opened(receiptOfUse(TICKET, utf8("{}\n")).bytes), undefined);
  assert.equal(useIn(receiptOf(TICKET, resultOf({})).bytes.subarray(TICKET.id.length), TICKET), undefined);
});

const LATER = systemPath({
  pattern: "later",
  isTransactional: true,
  summary: "Works only after the commit.",
  operations: { update: systemWrites((call) => void call.afterCommit(async () => undefined)) },
});

async function aLeader() {
  const core = await aSystem([LATER], {
    engines: [probeEngine("probe", { a: {} })],
    mounts: [{ path: "probe/", type: "probe" }],
  });
  const receipts: Uint8Array[] = [];
  core.consensus.intercept(({ receipt }) => void (receipt && receipts.push(receipt)));
  const forward = async (request: TestRequest) => {
    const forwarded = { ...asRequest(request, core.rootToken), ticket: TICKET };
    return responded(await core.node.turns.during(Promise.resolve(core.thread.pipeline.handle(forwarded))));
  };
  return { core, receipts, forward };
}

test("a forwarded write commits its response, and a forwarded read commits nothing", async () => {
  const { receipts, forward } = await aLeader();
  await forward({ method: "GET", path: "probe/a" });
  const { auth } = await forward({ method: "POST", path: "auth/token/create" });
  assert.deepEqual(
    receipts.map((receipt) => opened(receipt)?.auth?.clientToken),
    [auth.client_token],
  );
});

test("a forwarded request with effects outside the log first commits that it has begun", async () => {
  const { receipts, forward } = await aLeader();
  await forward({ method: "POST", path: "auth/token/create", headers: { "x-vault-mfa": "m:1" } });
  assert.deepEqual(receipts, [TICKET.id]);
});

test("the last use of a token commits a receipt of the use, and then the response", async () => {
  const { core, receipts, forward } = await aLeader();
  await forward({ method: "GET", path: "probe/a", token: await childOf(core, { num_uses: 1 }) });
  assert.deepEqual(
    receipts.map((receipt) => opened(receipt)?.operation),
    [undefined, "read"],
  );
});

test("the receipt of a token use contains the token as of that use", async () => {
  const { core, receipts, forward } = await aLeader();
  await forward({ method: "GET", path: "probe/a", token: await childOf(core, { num_uses: 3 }) });
  const uses = receipts.flatMap(
    (receipt) => useIn(receipt.subarray(TICKET.id.length + TOKEN_USE_MARK.length), TICKET) ?? [],
  );
  assert.deepEqual(
    uses.map((use) => tokenRecord.decode(use).usesLeft),
    [2],
  );
});

test("a forwarded request with work after the commit leaves a receipt, even without writes", async () => {
  const { receipts, forward } = await aLeader();
  await forward({ method: "POST", path: "sys/later" });
  assert.deepEqual(receipts, [TICKET.id]);
});
