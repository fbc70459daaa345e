import assert from "node:assert/strict";
import { test } from "node:test";
import { toExternalCallError } from "#plugins/mount/external-call-error.ts";
import { EgressError } from "#sdk/logical/egress.ts";

for (const [message, expected] of [
  ["dial tcp 192.0.2.1:5432: connect: connection refused", "unreachable"],
  ["error parsing uri: lookup _mongodb._tcp.db.example on 192.0.2.53:53: server misbehaving", "unreachable"],
  ["lookup db.example: i/o timeout", "unreachable"],
  ["lookup db.example: Temporary failure in name resolution", "unreachable"],
  ["ORA-12541: TNS:no listener", "unreachable"],
  ["read tcp 192.0.2.2:40000->192.0.2.1:5432: read: connection reset by peer", "unusable answer"],
  ["driver: bad connection", "unusable answer"],
  ["lookup failed: permission denied", "rejected"],
  ["ORA-01031: insufficient privileges", "rejected"],
] as const) {
  test(`${expected}: ${message}`, () => {
    const error = toExternalCallError(message, undefined);
    assert.equal(error instanceof EgressError ? error.failure : "rejected", expected);
  });
}
