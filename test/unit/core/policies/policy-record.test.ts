import assert from "node:assert/strict";
import { test } from "node:test";
import { policyRecord } from "#core/policies/policy-record.ts";
import { utf8Text } from "#lib/base/bytes.ts";

test("only a policy with exact matching is stored in a format that version 0.1.0 rejects", () => {
  const policy = { name: "p", text: "", version: 1, casRequired: false, modifiedAtMs: 0 };
  const formats = [policy, { ...policy, matchesExactly: true }].map(
    (one) => utf8Text(policyRecord.encode(one)).split("\n")[0],
  );
  assert.deepEqual(formats, ["policy/1", "policy/2"]);
});
