import assert from "node:assert/strict";
import { test } from "node:test";
import { create } from "@bufbuild/protobuf";
import { rejectionOf } from "#plugins/mount/plugin-rejection.ts";
import { ResponseSchema } from "#proto/plugin-backend_pb.js";

const respond = (fault?: { type: number; message: string; code?: number }, hasResponse = false) => ({
  fault: fault && { code: 0, ...fault },
  response: hasResponse ? create(ResponseSchema) : undefined,
  walKeys: [],
});

for (const [what, given, data, expected] of [
  ["an error in the data", respond(undefined, true), { error: "no" }, ["invalid_request", "no"]],
  [
    "both: the text of the data",
    respond({ type: 4, message: "invalid request" }, true),
    { error: "no" },
    ["invalid_request", "no"],
  ],
  [
    "an unknown path",
    respond({ type: 6, message: "unsupported path" }),
    undefined,
    ["unsupported_path", "1 error occurred:\n\t* unsupported path\n\n"],
  ],
  ["a status of its own", respond({ type: 3, message: "gone", code: 404 }), undefined, ["not_found", "gone"]],
  ["a failure", respond({ type: 0, message: "broken" }), undefined, ["internal", "broken"]],
  [
    "a failure with an answer",
    respond({ type: 0, message: "broken" }, true),
    {},
    ["invalid_request", "broken"],
  ],
] as const) {
  test(`rejected: ${what}`, () => {
    const rejection = rejectionOf(given, data);
    assert.deepEqual([rejection?.code, rejection?.message], expected);
  });
}

test("data with a member named error beside others is no rejection", () => {
  assert.equal(rejectionOf(respond(undefined, true), { error: "x", text: "y" }), undefined);
});
