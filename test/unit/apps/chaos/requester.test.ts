import assert from "node:assert/strict";
import { test } from "node:test";
import { resultOf } from "#apps/chaos/requester.ts";

const ERROR = '{"errors":["no"]}';

test("only Coffer's own 503 proves that a write was not executed", () => {
  assert.equal(resultOf(503, ERROR, true).outcome, "not executed");
  assert.equal(resultOf(503, ERROR, false).outcome, "unknown");
  assert.equal(resultOf(503, "upstream reset", true).outcome, "unknown");
  assert.equal(resultOf(503, '{"message":"gateway"}', true).outcome, "unknown");
});

test("a redirect from another server may follow a forwarded attempt that was executed", () => {
  assert.deepEqual(
    [true, false].map((isCoffer) => resultOf(307, "", isCoffer).outcome),
    ["not executed", "unknown"],
  );
});

test("an error page of a load balancer is no denial", () => {
  assert.equal(resultOf(403, "<html>", true).outcome, "unknown");
  assert.equal(resultOf(403, ERROR, true).outcome, "completed");
});

test("a 500 is unexpected from Coffer, and unknown from other servers", () => {
  assert.deepEqual(
    [true, false].map((isCoffer) => resultOf(500, ERROR, isCoffer).outcome),
    ["unexpected", "unknown"],
  );
});
