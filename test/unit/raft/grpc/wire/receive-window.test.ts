// Between nodes that are far apart a connection carries one window in a round trip, in each direction.
import assert from "node:assert/strict";
import { once } from "node:events";
import { connect, createServer, type Http2Session, type ServerHttp2Session } from "node:http2";
import { type AddressInfo, connect as connectSocket, createServer as createSocketServer } from "node:net";
import { test } from "node:test";
import { Server, ServerCredentials } from "@grpc/grpc-js";
import { GrpcSession } from "#raft/grpc/wire/grpc-session.ts";
import { WINDOW_BYTES, withWideWindows } from "#raft/grpc/wire/receive-window.ts";
import { until } from "#test/until.ts";

/** Waits until this end may send a whole window, on the connection and on each stream. */
async function assertWide(session: Http2Session): Promise<void> {
  await until("a wide connection", () => session.state.remoteWindowSize === WINDOW_BYTES || undefined);
  assert.equal(session.remoteSettings.initialWindowSize, WINDOW_BYTES);
}

test("a node takes in a whole window from those who call it", async (t) => {
  const injector = withWideWindows(new Server()).createConnectionInjector(ServerCredentials.createInsecure());
  const server = createSocketServer((socket) => injector.injectConnection(socket)).listen(0, "127.0.0.1");
  await once(server, "listening");
  const session = connect(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  t.after(() => {
    session.destroy();
    injector.destroy();
    server.close();
  });
  await assertWide(session);
});

test("and from those whom it calls", async (t) => {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const accepted = once(server, "session");
  const socket = connectSocket((server.address() as AddressInfo).port, "127.0.0.1");
  const own = new GrpcSession({ socket, maxMessageBytes: 1000, onClose: () => {} });
  t.after(() => {
    own.destroy();
    server.close();
  });
  const [session] = (await accepted) as [ServerHttp2Session];
  await assertWide(session);
});
