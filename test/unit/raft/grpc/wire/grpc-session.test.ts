import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer, type ServerHttp2Stream } from "node:http2";
import { type AddressInfo, connect } from "node:net";
import { type TestContext, test } from "node:test";
import { GrpcSession, type GrpcStatus } from "#raft/grpc/wire/grpc-session.ts";
import { until } from "#test/until.ts";

/** A call, and the server's end of its stream. */
async function aCall(t: TestContext) {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const socket = connect((server.address() as AddressInfo).port, "127.0.0.1");
  const session = new GrpcSession({ socket, maxMessageBytes: 1000, onClose: () => {} });
  t.after(() => {
    session.destroy();
    server.close();
  });
  const ends: GrpcStatus[] = [];
  const call = session.call("/test.Log/Send", { onMessage() {}, onEnd: (status) => ends.push(status) });
  const [stream] = (await once(server, "stream")) as [ServerHttp2Stream];
  stream.on("error", () => {});
  return { session, call, stream, ends };
}

test("a message to a far member leaves while the call stays open", async (t) => {
  const { call, stream } = await aCall(t);
  call.send(Buffer.from("entry"), true);
  assert.match(String(await until("the message", () => stream.read() ?? undefined)), /entry$/);
});

test("a response that is not gRPC ends the call, even if the server keeps the stream open", async (t) => {
  const { stream, ends } = await aCall(t);
  stream.respond({ ":status": 502 });
  assert.match((await until("the end of the call", () => ends[0])).message, /not a gRPC response/);
});

test("a ping on a closed connection is dropped", async (t) => {
  const { session } = await aCall(t);
  session.destroy();
  assert.doesNotThrow(() => session.ping(() => {}));
});
