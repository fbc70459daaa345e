import assert from "node:assert/strict";
import { test } from "node:test";
import { failureOf, waitBeforeRetry } from "#lib/client/resend.ts";

const request = { method: "POST", target: "/v1/secret/a", body: undefined };
const read = { number: 0, limit: 2, repeatable: true, request: { ...request, method: "GET" } };
const write = { number: 0, limit: 2, repeatable: false, request };
const responded = (status: number, retryAfter?: string) => ({
  status,
  wasNotSent: false,
  retryAfter,
  isFromServer: true,
});
const noResponse = (wasNotSent: boolean) => ({
  status: undefined,
  wasNotSent,
  retryAfter: undefined,
  isFromServer: false,
});

test("a read is sent again after 412 and every 5xx but 501", () => {
  for (const status of [412, 500, 502, 503, 504])
    assert.ok(waitBeforeRetry(read, responded(status), 0) !== undefined);
  for (const status of [400, 403, 404, 405, 409, 501]) {
    assert.equal(waitBeforeRetry(read, responded(status), 0), undefined);
  }
});

test("a write is sent again only when it was certainly not executed", () => {
  for (const status of [412, 503]) assert.ok(waitBeforeRetry(write, responded(status), 0) !== undefined);
  for (const status of [409, 500, 502, 504, 501]) {
    assert.equal(waitBeforeRetry(write, responded(status), 0), undefined);
  }
  assert.ok(waitBeforeRetry(write, noResponse(true), 0) !== undefined);
  assert.equal(waitBeforeRetry(write, noResponse(false), 0), undefined);
  assert.ok(waitBeforeRetry(read, noResponse(false), 0) !== undefined);
});

test("429 is a request to wait only when it says how long; a standby's health is a response", () => {
  assert.equal(waitBeforeRetry(read, responded(429), 0), undefined);
  assert.equal(waitBeforeRetry(write, responded(429, "2"), 0), 2000);
});

test("Retry-After is honoured as seconds and as a date, up to 30 seconds", () => {
  assert.equal(waitBeforeRetry(read, responded(503, "3"), 0), 3000);
  const nowMs = Date.parse("Wed, 21 Oct 2026 07:28:00 GMT");
  assert.equal(waitBeforeRetry(read, responded(503, "Wed, 21 Oct 2026 07:28:04 GMT"), nowMs), 4000);
  assert.equal(waitBeforeRetry(read, responded(503, "3600"), 0), 30_000);
  assert.equal(waitBeforeRetry(read, responded(503, "Wed, 21 Oct 2020 07:28:04 GMT"), nowMs), 0);
  assert.equal(waitBeforeRetry(read, responded(503, "soon"), 0), 1000);
});

test("the limit of attempts holds", () => {
  assert.equal(waitBeforeRetry({ ...read, number: 2 }, responded(503), 0), undefined);
  assert.equal(waitBeforeRetry({ ...read, limit: 0 }, responded(503), 0), undefined);
});

for (const [body, isFromServer] of [
  ['{"errors":["Vault is sealed"]}', true],
  ["upstream connect error or disconnect/reset before headers", false],
  ['{"message":"name resolution failed"}', false],
  ['{"errors":[{"code":503}]}', false],
  ["", false],
] as const)
  test(`after the error body \`${body}\`, ${isFromServer ? "any request" : "only a read"} is sent again`, () => {
    for (const status of [412, 429, 503]) {
      const failure = failureOf({ status, headers: { "retry-after": "1" } }, new TextEncoder().encode(body));
      const waits = [read, write].map((attempt) => waitBeforeRetry(attempt, failure, 0));
      assert.deepEqual(waits, [1000, isFromServer ? 1000 : undefined]);
    }
  });
