import assert from "node:assert/strict";
import { test } from "node:test";
import { failureOf } from "#core/effects/external-call-failure.ts";
import { VaultError } from "#lib/base/vault-error.ts";

const QUOTA = new VaultError("too_many_requests", "lease count quota exceeded");

test("a quota's rejection keeps its status after the external call is undone", () => {
  assert.equal(failureOf(QUOTA, true).code, "too_many_requests");
});

test("a quota's rejection has an unknown outcome if the external call is not undone", () => {
  assert.equal(failureOf(QUOTA, false).code, "outcome_unknown");
});
