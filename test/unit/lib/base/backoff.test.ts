import assert from "node:assert/strict";
import { test } from "node:test";
import { backoffMs } from "#lib/base/backoff.ts";

test("the delay doubles with each failure, up to the maximum", () => {
  const delays = [1, 2, 3, 4, 5].map((failures) => backoffMs(failures, { firstMs: 100, maxMs: 500 }));
  assert.deepEqual(delays, [100, 200, 400, 500, 500]);
});

test("the maximum also limits the first delay", () => {
  assert.equal(backoffMs(1, { firstMs: 100, maxMs: 30 }), 30);
});

test("no delay is shorter than the first", () => {
  assert.equal(backoffMs(0, { firstMs: 100, maxMs: 500 }), 100);
});

test("a very long run of failures still gives a number", () => {
  assert.equal(backoffMs(5000, { firstMs: 100, maxMs: 500 }), 500);
  assert.equal(backoffMs(5000, { firstMs: 0, maxMs: 500 }), 0);
});

test("a factor replaces the doubling", () => {
  assert.equal(backoffMs(3, { firstMs: 100, maxMs: 500, factor: 1.5 }), 225);
});
