// One HTTP/2 connection carries many requests: large ones, and answers with which its client takes its time.
import assert from "node:assert/strict";
import { once } from "node:events";
import { test } from "node:test";
import { aFront, anResponse } from "#test/http/front.ts";
import { Http2Connection } from "#test/http/http2-connection.ts";
import { until } from "#test/until.ts";

test("40 unread answers of 0.9 MB leave the connection to other requests, and are whole when they are read", async () => {
  const text = "x".repeat(900_000);
  await using front = await aFront({
    tls: true,
    handle: (request) => anResponse(request, { text: request.path === "kv/large" ? text : "small" }),
  });
  await using client = await Http2Connection.open(front);
  // As Go's client has it: what is not read of one answer stops no other one.
  client.session.setLocalWindowSize(2 ** 30);
  const unread = Array.from({ length: 40 }, () => client.session.request({ ":path": "/v1/kv/large" }));
  await Promise.all(unread.map((stream) => once(stream, "response")));
  for (let at = 0; at < 110; at++) {
    const { status, body } = await client.ask({ ":path": "/v1/kv/small" });
    assert.deepEqual([status, JSON.parse(body).data.text], [200, "small"]);
  }
  for (const stream of unread) {
    let bytes = 0;
    for await (const chunk of stream) bytes += chunk.length;
    assert.ok(bytes > text.length);
  }
});

test("an upload from far away is not held up by a small window", async () => {
  await using front = await aFront({ tls: true });
  await using client = await Http2Connection.open(front);
  const { session } = client;
  await until("a wide connection", () => session.state.remoteWindowSize === 1024 * 1024 || undefined);
  assert.equal(session.remoteSettings.initialWindowSize, 1024 * 1024);
});
