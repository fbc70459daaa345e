// A leader that has lost its storage or its quorum still responds, but cannot tell what was committed.
import assert from "node:assert/strict";
import { test } from "node:test";
import { RelayedResponse } from "#cluster/forwarding/outcome.ts";
import { aRequest } from "#test/forwarding/a-request.ts";
import { aForwardingPair } from "#test/forwarding/forwarding-pair.ts";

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
