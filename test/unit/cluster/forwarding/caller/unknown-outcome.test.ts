// A leader that has lost its storage or its quorum still responds, but cannot tell what was committed.
import assert from "node:assert/strict";
import { test } from "node:test";
import { RelayedResponse } from "#cluster/forwarding/outcome.ts";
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

for (const resumesUses of [true, false])
  test(`a resumed request is ${resumesUses ? "sent with its use" : "withheld from a leader of version 0.3.0"}`, async (t) => {
    const { Message } = coffer.forwarding.v1;
    const decode = Message.decode.bind(Message);
    t.mock.method(Message, "decode", (bytes: Uint8Array) => {
      const message = decode(bytes);
      if (message.opening && !resumesUses) message.opening.resumesUses = false;
      return message;
    });
    const served: unknown[] = [];
    await using pair = await aForwardingPair({
      serve: ({ consumedUse }) => {
        served.push(consumedUse);
        return said("");
      },
    });
    const consumedUse = Uint8Array.of(7);
    // The first one waits for the handshake.
    for (const _ of ["early", "late"])
      await pair.links
        .forward(pair.leader, aRequest({ consumedUse }))
        .catch(({ outcome }) => served.push(outcome));
    assert.deepEqual(served, Array(2).fill(resumesUses ? consumedUse : "not-executed"));
  });
