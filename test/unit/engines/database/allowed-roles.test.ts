import assert from "node:assert/strict";
import { test } from "node:test";
import { requireAllowed } from "#engines/database/config/connection-record.ts";

test("matching a role against the connection's patterns has a limit", () => {
  const connection = { allowedRoles: Array.from({ length: 2000 }, (_, at) => `*b${at}*`) };
  assert.doesNotThrow(() => requireAllowed(connection, "team-b1999"));
  assert.throws(() => requireAllowed(connection, "a".repeat(30_000)), /allowed_roles exceeds the limit/);
});
