import assert from "node:assert/strict";
import { test } from "node:test";
import { PolicyLibrary } from "#core/policies/policy-library.ts";
import { policyRecord } from "#core/policies/policy-record.ts";
import { POLICY_TEXT } from "#test/policies/policy-requests.ts";

test("a full cache evicts only its oldest policies", () => {
  const record = { name: "p", text: POLICY_TEXT, version: 1, casRequired: false, modifiedAtMs: 0 };
  // Two of these fit. The stored size counts, so the text can be short and fast to parse.
  const stored = { version: 1, value: new Uint8Array(30_000_000) };
  const library = new PolicyLibrary({
    store: { get: () => stored },
    barrier: { decrypt: () => policyRecord.encode(record) },
  } as never);
  const find = (name: string) => library.find("root", name);
  const [a, b, c] = ["a", "b", "c"].map(find);
  assert.deepEqual([find("c") === c, find("b") === b, find("a") === a], [true, true, false]);
});
