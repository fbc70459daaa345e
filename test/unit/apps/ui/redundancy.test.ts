import assert from "node:assert/strict";
import { test } from "node:test";
import { spellsLabel, withoutRepetition } from "#apps/ui/texts/redundancy.ts";

test("an API name is redundant only if the label has the same words", () => {
  assert.equal(spellsLabel("key_type", "Key type"), true);
  assert.equal(spellsLabel("token_policies", "Policies"), false);
});

for (const [label, description, help] of [
  ["Password", "The password.", ""],
  ["Tenant ID", "ID of the tenant. Required.", "Required."],
  ["Password", "The password of binddn.", "The password of binddn."],
] as const)
  test(`"${description}" below "${label}" becomes "${help}"`, () => {
    assert.equal(withoutRepetition(description, label), help);
  });
