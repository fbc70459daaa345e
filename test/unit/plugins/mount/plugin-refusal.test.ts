import assert from "node:assert/strict";
import { test } from "node:test";
import { create } from "@bufbuild/protobuf";
import { refusalOf } from "#plugins/mount/plugin-refusal.ts";
import { ResponseSchema } from "#proto/plugin-backend_pb.js";

const answer = (fault?: { type: number; message: string; code?: number }, hasResponse = false) => ({
  fault: fault && { code: 0, ...fault },
  response: hasResponse ? create(ResponseSchema) : undefined,
  walKeys: [],
});

for (const [what, given, data, expected] of [
  ["an error in the data", answer(undefined, true), { error: "no" }, ["invalid_request", "no"]],
  [
    "both: the text of the data",
    answer({ type: 4, message: "invalid request" }, true),
    { error: "no" },
    ["invalid_request", "no"],
  ],
  [
    "an unknown path",
    answer({ type: 6, message: "unsupported path" }),
    undefined,
    ["unsupported_path", "1 error occurred:\n\t* unsupported path\n\n"],
  ],
  ["a status of its own", answer({ type: 3, message: "gone", code: 404 }), undefined, ["not_found", "gone"]],
  ["a failure", answer({ type: 0, message: "broken" }), undefined, ["internal", "broken"]],
  [
    "a failure with an answer",
    answer({ type: 0, message: "broken" }, true),
    {},
    ["invalid_request", "broken"],
  ],
] as const) {
  test(`refused: ${what}`, () => {
    const refusal = refusalOf(given, data);
    assert.deepEqual([refusal?.code, refusal?.message], expected);
  });
}

test("data with a member named error beside others is no refusal", () => {
  assert.equal(refusalOf(answer(undefined, true), { error: "x", text: "y" }), undefined);
});
