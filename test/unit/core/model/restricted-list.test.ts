import assert from "node:assert/strict";
import { test } from "node:test";
import { cutToPage } from "#core/model/restricted-list.ts";
import { asRequest } from "#test/core-harness/test-request.ts";

test("only a list of names is cut to the requested page", async () => {
  const request = asRequest({ method: "LIST", path: "a/", query: { limit: "1" } }, "token");
  assert.deepEqual((await cutToPage({ data: { keys: ["b", "a"] } }, request))?.data?.keys, ["a"]);
  assert.deepEqual((await cutToPage({ data: { keys: ["b", 1] } }, request))?.data?.keys, ["b", 1]);
});
