// A leader that has lost its storage or its quorum still responds, but cannot tell what was committed.
import assert from "node:assert/strict";
import { test } from "node:test";
import { RelayedResponse } from "#cluster/forwarding/outcome.ts";
import { encodeHandshake } from "#cluster/forwarding/wire/message-codec.ts";
import { coffer } from "#proto/forwarding.js";
import { aRequest } from "#test/forwarding/a-request.ts";
import { aForwardingPair, said } from "#test/forwarding/forwarding-pair.ts";

const TICKET = { id: new Uint8Array(20), term: 2, key: new Uint8Array(32) };

for (const [name, contentType, ticket, expected] of [
  ["a 409 of a request with a ticket is looked up in the log", "application/json", TICKET, "in-log 409"],
  ["a 409 of a request without a ticket is relayed", "application/json", undefined, "409"],
  ["an ACME conflict is relayed", "application/problem+json", TICKET, "409"],
] as const) {
  test(name, async () => {
    const response = new RelayedResponse({ status: 409, contentType, headers: {}, body: Uint8Array.of(1) });
    await using pair = await aForwardingPair({ serve: () => ({ response, isNotExecuted: false }) });
    const result = await pair.links.forward(pair.leader, { ...aRequest(), ticket }).then(
      ({ status }) => String(status),
      (error) => `${error.outcome} ${error.response?.status}`,
    );
    assert.equal(result, expected);
  });
}

test("a resumed request is sent with its use", async () => {
  await using pair = await aForwardingPair({ serve: ({ consumedUse }) => said(String(consumedUse)) });
  const { body } = await pair.links.forward(pair.leader, aRequest({ consumedUse: Uint8Array.of(7) }));
  assert.equal(Buffer.from(body ?? []).toString(), "7");
});

test("the handshake has the flags that a 0.7.0 member checks", () => {
  const { opening } = coffer.forwarding.v1.Message.decode(encodeHandshake({}));
  assert.deepEqual([opening?.writesReceipts, opening?.resumesUses], [true, true]);
});
