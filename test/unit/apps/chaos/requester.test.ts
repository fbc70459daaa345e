import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { type Endpoint, Requester, type Result, resultOf, summaryOf } from "#apps/chaos/requester.ts";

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

test("a redirect is described in words, whatever its body", () => {
  for (const body of ["", '<a href="https://node2/v1/kv/data/a">Temporary Redirect</a>'])
    assert.equal(summaryOf(resultOf(307, body, false)), "307 redirected to another node");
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

test("a request that met damaged data has an unknown outcome", () => {
  assert.equal(resultOf(500, `{"errors":["this node's data is damaged"]}`, true).outcome, "unknown");
});

test("setup waits for a new KV mount of Vault or OpenBao", async () => {
  const notReady = '{"errors":["Waiting for the primary to upgrade from non-versioned to versioned data."]}';
  const results = [
    resultOf(404, '{"errors":["no handler"]}', false),
    resultOf(400, notReady, false),
    resultOf(204, "", false),
  ];
  const requester = new Requester({ endpoints: [], namespace: "", isCoffer: false, perSecond: 100 });
  requester.sendNow = async () => results.shift() ?? assert.fail("too many requests");
  assert.equal((await requester.require({ method: "POST", path: "kv/config" })).status, 204);
});

/** The first attempt gets no response until `timeout` resolves. */
function stallingOnce(timeout: Promise<unknown>): { requester: Requester; events: string[] } {
  const requester = new Requester({ endpoints: [], namespace: "", isCoffer: true, perSecond: 100 });
  const events: string[] = [];
  requester.sendNow = async (index) => {
    events.push(`sent ${index}`);
    if (index > 0) return resultOf(200, "{}", true);
    await timeout;
    events.push("timed out");
    return resultOf(504, "", true);
  };
  return { requester, events };
}

function stalledRead(): Promise<Result> {
  return stallingOnce(new Promise(() => {})).requester.require({ method: "GET", path: "any" });
}

describe("while an attempt gets no response,", { concurrency: true }, () => {
  for (const read of [{ method: "GET" }, { method: "POST", readOnly: true }]) {
    test(`a read with ${read.method} is sent again`, async () => {
      const { requester, events } = stallingOnce(new Promise(() => {}));
      await requester.require({ ...read, path: "any" });
      assert.deepEqual(events, ["sent 0", "sent 1"]);
    });
  }

  test("at most three copies of a read are in flight", async () => {
    const requester = new Requester({ endpoints: [], namespace: "", isCoffer: true, perSecond: 100 });
    const response = Promise.withResolvers<Result>();
    let copies = 0;
    requester.sendNow = () => {
      // Responds after a read that starts now has been sent again.
      if (++copies === 3) setImmediate(() => response.resolve(stalledRead()));
      return response.promise;
    };
    await requester.require({ method: "GET", path: "any" });
    assert.equal(copies, 3);
  });

  test("a write is not sent again", async () => {
    // Times out after a read that started later has been sent again.
    const timeout = Promise.withResolvers<unknown>();
    const { requester, events } = stallingOnce(timeout.promise);
    const written = requester.require({ method: "POST", path: "any" });
    timeout.resolve(stalledRead());
    await written;
    assert.deepEqual(events, ["sent 0", "timed out", "sent 1"]);
  });
});

test("an interrupted request is not retried", async () => {
  const endpoints = [{ name: "node" } as Endpoint];
  const requester = new Requester({ endpoints, namespace: "", isCoffer: true, perSecond: 2000 });
  const responses = [resultOf(503, '{"errors":["no leader"]}', true), resultOf(200, "{}", true)];
  requester.sendNow = async () => responses.shift() as Result;
  const request = { method: "GET", path: "any", interrupted: AbortSignal.abort() };
  await assert.rejects(requester.retry(request), /GET any: 503 no leader$/);
});
