// Saving a stored object in the web UI must not change what the user did not touch.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { JsonObject } from "#apps/ui/api/json.ts";
import { bodyOf, droppedSecrets, typedOf } from "#apps/ui/screens/api/field-values.ts";
import type { ApiField } from "#apps/ui/screens/api/open-api.ts";

function field(name: string, type: string, more: Partial<ApiField> = {}): ApiField {
  const plain = { description: "", isDuration: false, isSensitive: false, options: [], byDefault: undefined };
  return { ...plain, name, type, ...more };
}

function savedUnchanged(fields: ApiField[], stored: JsonObject) {
  const before = typedOf(fields, stored);
  return bodyOf({ fields, typed: before, before, stored });
}

test("saving keeps empty and zero values that differ from the default", () => {
  const fields = [
    field("key_usage", "array", { byDefault: ["DigitalSignature"] }),
    field("not_before_duration", "integer", { isDuration: true, byDefault: 30 }),
  ];
  const stored = { key_usage: [], not_before_duration: 0 };
  assert.deepEqual(savedUnchanged(fields, stored), stored);
});

test("a negative duration is sent back without a unit", () => {
  const fields = [field("leeway", "integer", { isDuration: true })];
  assert.deepEqual(savedUnchanged(fields, { leeway: -1 }), { leeway: "-1" });
});

test("a write-only secret counts as dropped until it is entered again", () => {
  const form = { fields: [field("jwt", "string")], stored: { jwt_set: true } };
  assert.deepEqual(droppedSecrets({ ...form, typed: { jwt: "" } }), form.fields);
  assert.deepEqual(droppedSecrets({ ...form, typed: { jwt: "new" } }), []);
});
