// Questions by UDP whose server cannot be asked at all.
import assert from "node:assert/strict";
import { createSocket, Socket } from "node:dgram";
import { once } from "node:events";
import { test } from "node:test";
import { exchangeDatagrams } from "#integrations/egress/datagrams.ts";
import { EgressError } from "#sdk/logical/egress.ts";

const question = { message: new Uint8Array(20), timeoutMs: 5000, isResponse: () => true };

test("a network without a way to the server is the response, and no error of the process", async (t) => {
  // As Node has it: the callback gets the error, and there is no other event.
  t.mock.method(Socket.prototype, "connect", (...[, , told]: unknown[]) =>
    process.nextTick(told as (error: Error) => void, new Error("connect ENETUNREACH 2001:db8::1:1812")),
  );
  const asked = exchangeDatagrams({ ...question, host: "127.0.0.1", port: 1812 });
  await assert.rejects(asked, (error) => {
    assert.ok(error instanceof EgressError);
    assert.equal(error.failure, "unreachable");
    assert.match(error.message, /127\.0\.0\.1:1812 cannot be reached: connect ENETUNREACH/);
    return true;
  });
});

test("a name with several addresses: the first that responds counts", {
  skip: process.platform !== "linux" && "needs several loopback addresses",
}, async () => {
  const server = createSocket("udp4");
  server.on("message", (_, { address, port }) => server.send("yes", port, address));
  const silent = createSocket("udp4");
  server.bind(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address();
  silent.bind(port, "127.0.0.3");
  await once(silent, "listening");
  // Nobody listens at the first one.
  const addresses = ["127.0.0.2", "127.0.0.3", "127.0.0.1"].map((address) => ({ address, family: 4 }));
  const asked = { ...question, timeoutMs: 2000, host: "radius.example.com", port };
  try {
    assert.equal(Buffer.from(await exchangeDatagrams(asked, async () => addresses)).toString(), "yes");
    const others = exchangeDatagrams({ ...asked, timeoutMs: 100 }, async () => addresses.slice(0, 2));
    await assert.rejects(others, /radius\.example\.com:\d+ did not respond within 0\.1 s/);
  } finally {
    server.close();
    silent.close();
  }
});
