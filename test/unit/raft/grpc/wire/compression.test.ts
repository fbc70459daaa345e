// Messages to far members are compressed where that makes them smaller, and arrive as they were.
import assert from "node:assert/strict";
import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { test } from "node:test";
import { Server, ServerCredentials, type ServerReadableStream } from "@grpc/grpc-js";
import { byteMethod } from "#raft/grpc/byte-methods.ts";
import { GrpcSession } from "#raft/grpc/wire/grpc-session.ts";
import { seededRandom } from "#test/seeded-random.ts";

const PATH = "/test.Log/Send";

test("far members get the same messages in fewer bytes", async (t) => {
  const service = new Server();
  const received = Promise.withResolvers<Buffer[]>();
  service.addService(
    { send: byteMethod(PATH, "request") },
    {
      send(call: ServerReadableStream<Buffer, Buffer>, done: (error: null, response: Buffer) => void) {
        const messages: Buffer[] = [];
        call.on("data", (message: Buffer) => messages.push(message));
        call.on("end", () => {
          received.resolve(messages);
          done(null, Buffer.alloc(0));
        });
      },
    },
  );
  const injector = service.createConnectionInjector(ServerCredentials.createInsecure());
  const server = createServer((socket) => injector.injectConnection(socket)).listen(0, "127.0.0.1");
  await once(server, "listening");
  const socket = connect((server.address() as AddressInfo).port, "127.0.0.1");
  const session = new GrpcSession({ socket, maxMessageBytes: 1e6, onClose: () => {} });
  t.after(() => {
    session.destroy();
    injector.destroy();
    server.close();
  });
  const keys = Buffer.from("logical/root/0000/k/app/".repeat(2000));
  const ciphertext = Buffer.from(seededRandom(1).bytes(20_000));
  const sent = [Buffer.from("short"), keys, ciphertext, keys];
  const call = session.call(PATH, { onMessage() {}, onEnd() {} });
  // As the log's thread sends them: each from the same memory.
  const memory = Buffer.alloc(keys.length);
  for (const message of sent) {
    message.copy(memory);
    call.send(memory.subarray(0, message.length), true);
  }
  call.end();
  assert.deepEqual(await received.promise, sent);
  assert.ok(socket.bytesWritten < ciphertext.length + keys.length / 10, `${socket.bytesWritten} bytes`);
});
