import assert from "node:assert/strict";
import { test } from "node:test";
import { pickHeaders } from "#http-api/request-headers.ts";

const namespaces = (...values: string[]) => values.flatMap((value) => ["X-Vault-Namespace", value]);

test("a namespace header may be repeated with the same value", () => {
  assert.equal(pickHeaders(namespaces("team/", "team/")).namespace, "team/");
});

test("different namespace headers are rejected", () => {
  for (const first of ["", "other/"])
    assert.throws(() => pickHeaders(namespaces(first, "team/")), /multiple x-vault-namespace headers/);
});
