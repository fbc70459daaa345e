// The memory budget, as clients on real connections meet it.
import assert from "node:assert/strict";
import { once } from "node:events";
import { connect } from "node:net";
import { test } from "node:test";
import { ThreadAdmission } from "#lib/http/admission/thread-admission.ts";
import { MemoryBudget } from "#lib/queues/memory-budget.ts";
import { aFront, anResponse, type FrontOptions } from "#test/http/front.ts";
import { Http2Connection } from "#test/http/http2-connection.ts";
import { HttpClient } from "#test/http-client/http-client.ts";
import { until } from "#test/until.ts";

const MIB = 2 ** 20;

class HurriedAdmission extends ThreadAdmission {
  skippedMs = 0;

  override monotonicMs(): number {
    return super.monotonicMs() + this.skippedMs;
  }

  override after(_ms: number, callback: () => void): void {
    super.after(5, callback);
  }
}

/** `/v1/N` responds with a value of N bytes. */
async function aNode(budgetBytes: number, options: FrontOptions) {
  const admission = new HurriedAdmission(new MemoryBudget(budgetBytes));
  const front = await aFront({
    ...options,
    app: { admission },
    listener: { admission, ...options.listener },
    handle: (request) => anResponse(request, { value: "x".repeat(Number(request.path)) }),
  });
  return Object.assign(front, { admission, budget: admission.budget });
}

test("HTTP/2 streams that nobody reads delay a large response only until they are dropped", async () => {
  await using node = await aNode(8 * MIB, { tls: true });
  await using stalled = await Http2Connection.open(node);
  await using other = await Http2Connection.open(node);
  for (let count = 0; count < 3; count++)
    stalled.session.request({ ":path": `/v1/${MIB}` }).on("error", () => {});
  await until("the share is full", () => node.budget.unsentLoad > 1);
  const large = other.ask({ ":path": `/v1/${MIB + 1}` });
  await until("it waits", () => node.requests[3]);
  assert.equal((await other.ask({ ":path": "/v1/1" })).status, 200);
  node.admission.skippedMs = 5000;
  assert.equal(JSON.parse((await large).body).data.value.length, MIB + 1);
  await until("all memory is returned", () => node.budget.unsentLoad === 0);
});

test("a stalled stream is reset with an error, and its connection stays in use", async () => {
  await using node = await aNode(8 * MIB, { tls: true });
  await using proxy = await Http2Connection.open(node);
  const streams = [1, 2, 3].map(() => proxy.session.request({ ":path": `/v1/${MIB}` }).on("error", () => {}));
  await until("the share is full", () => node.budget.unsentLoad > 1);
  const upload = proxy.session.request({ ":path": "/v1/1", ":method": "PUT" });
  await proxy.ask({ ":path": "/v1/1" });
  node.admission.skippedMs = 5000;
  await until("a stream is reset", () => streams.some(({ rstCode }) => rstCode));
  const [headers] = await once(upload.end("{}"), "response");
  assert.equal(headers[":status"], 200);
});

test("an HTTP/1.1 client that stops reading is disconnected, and its memory is returned", async () => {
  await using node = await aNode(64 * MIB, {});
  using sockets = new DisposableStack();
  for (const _ of [1, 2]) {
    const socket = sockets.adopt(connect(node.port, "127.0.0.1"), (one) => one.destroy());
    socket.on("error", () => {}).write(`GET /v1/${12 * MIB} HTTP/1.1\r\nHost: node\r\n\r\n`);
  }
  await until("the share is full", () => node.budget.unsentLoad > 1);
  await until("one is dropped", () => {
    node.admission.skippedMs += 5000;
    return node.budget.unsentLoad <= 1;
  });
  using client = new HttpClient({ address: `http://127.0.0.1:${node.port}` });
  assert.equal((await client.get(`/v1/${MIB}`)).expect(200).data.value.length, MIB);
  sockets.dispose();
  await until("all memory is returned", () => node.budget.unsentLoad === 0);
});

test("idle HTTP/2 connections get GOAWAY when memory is short, the oldest first", async () => {
  await using node = await aNode(320 * 1024, { tls: true });
  await using oldest = await Http2Connection.open(node);
  const goodbye = once(oldest.session, "goaway");
  await using second = await Http2Connection.open(node);
  await second.ask({ ":path": "/v1/1" });
  node.admission.skippedMs = 2000;
  await using third = await Http2Connection.open(node);
  assert.equal((await goodbye)[0], 0);
  for (const kept of [second, third]) assert.equal((await kept.ask({ ":path": "/v1/1" })).status, 200);
});

test("a WebSocket is not closed as idle", async () => {
  const webSockets = {
    serves: () => true,
    upgrade: () => (channel: NodeJS.ReadWriteStream) => void channel.pipe(channel).write("open"),
  };
  await using node = await aNode(8 * 1024, { listener: { webSockets } });
  const subscriber = connect(node.port, "127.0.0.1");
  subscriber.write("GET / HTTP/1.1\r\nHost: node\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n");
  await once(subscriber, "data");
  const idle = connect(node.port, "127.0.0.1");
  await until("the idle connection is closed", () => {
    node.admission.skippedMs += 2000;
    return idle.closed;
  });
  subscriber.end("event");
  assert.equal(String(await once(subscriber, "data")), "event");
});
