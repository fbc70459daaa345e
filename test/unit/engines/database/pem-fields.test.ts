import assert from "node:assert/strict";
import { test } from "node:test";
import { requirePem } from "#engines/database/config/config-paths.ts";

test("the CA of a Redis is checked where it is used: Terraform sends 0 for none", () => {
  const none = { ca_cert: "0" };
  requirePem({ host: "127.0.0.1", ...none }, none);
  for (const secure of [{ tls: true }, { connection_url: "rediss://127.0.0.1" }]) {
    assert.throws(
      () => requirePem({ ...secure, ...none }, none),
      /^VaultError: ca_cert: expected certificates/,
    );
  }
});
