import assert from "node:assert/strict";
import { test } from "node:test";
import { Requester, resultOf } from "#apps/chaos/requester.ts";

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

test("a JSON error of a gateway is neither a missing key, a denial nor a rejected write", () => {
  for (const body of ['{"message":"no route"}', '{"errors":[{"title":"no route"}]}', '"no route"'])
    for (const status of [400, 403, 404, 410, 429, 503])
      assert.equal(resultOf(status, body, true).outcome, "unknown", `${status} ${body}`);
});

test("a server's 404 is a result, with an empty error list or with a response envelope", () => {
  for (const body of ['{"errors":[]}', '{"request_id":"1","lease_id":"","data":null,"warnings":["none"]}'])
    assert.equal(resultOf(404, body, false).outcome, "completed", body);
});

test("a 500 is unexpected from Coffer, and unknown from other servers", () => {
  assert.deepEqual(
    [true, false].map((isCoffer) => resultOf(500, ERROR, isCoffer).outcome),
    ["unexpected", "unknown"],
  );
});

test("setup waits for a new KV mount of Vault or OpenBao", async () => {
  const notReady = '{"errors":["Waiting for the primary to upgrade from non-versioned to versioned data."]}';
  const results = [
    resultOf(404, '{"errors":["no handler"]}', false),
    resultOf(400, notReady, false),
    resultOf(204, "", false),
  ];
  const requester = new Requester({ endpoints: [], namespace: "", isCoffer: false, perSecond: 100 });
  requester.send = async () => results.shift() ?? assert.fail("too many requests");
  assert.equal((await requester.require({ method: "POST", path: "kv/config" })).status, 204);
});
