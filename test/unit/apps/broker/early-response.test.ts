import assert from "node:assert/strict";
import { once } from "node:events";
import { connect } from "node:http2";
import { text } from "node:stream/consumers";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { type Api, BrokerLab } from "#test/broker/broker-lab.ts";
import { PLACEHOLDER } from "#test/broker/fake-broker-cluster.ts";

const body = Buffer.alloc(12_000_000);
/** Below the time after which an upload counts as stalled. */
const timeout = 9000;

async function overHttp2(lab: BrokerLab) {
  const socket = await lab.tunnel({ protocol: "h2" });
  const options = { createConnection: () => socket, maxSessionMemory: 64 };
  const session = connect(`https://localhost:${lab.apiPort}`, options).on("error", () => undefined);
  const request = session.request({ ":method": "POST", authorization: `Bearer ${PLACEHOLDER}` });
  return { session, request: request.on("error", () => undefined) };
}

/** Each disconnects as soon as it has the response. */
const CLIENTS = {
  "HTTP/1.1": async (lab: BrokerLab) => (await lab.request({ method: "POST", body })).status,
  async "HTTP/2"(lab: BrokerLab) {
    const { session, request } = await overHttp2(lab);
    const [[headers]] = await Promise.all([
      once(request.end(body), "response"),
      once(request.resume(), "end"),
    ]);
    session.destroy();
    return headers[":status"];
  },
};

const RESPONSES = [
  [204, "\r\n"],
  [202, "Content-Length: 0\r\n\r\n"],
  [202, "Content-Length: 2\r\n\r\nok"],
  [202, "Content-Length: 2\r\nConnection: close\r\n\r\nok"],
  [202, "Transfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\n\r\n"],
] as const;

for (const [protocol, upload] of Object.entries(CLIENTS)) {
  for (const [status, rest] of RESPONSES)
    test(`${protocol}: an upload completes after ${status} ${JSON.stringify(rest)}`, {
      timeout,
    }, async () => {
      const received = Promise.withResolvers<number>();
      const api: Api = async (incoming) => {
        incoming.socket.write(`HTTP/1.1 ${status} Early\r\n${rest}`);
        await sleep(50);
        let bytes = 0;
        incoming.on("data", (chunk) => {
          bytes += chunk.length;
        });
        incoming.once("close", () => received.resolve(bytes));
      };
      await using lab = await BrokerLab.start({ api });
      assert.equal(await upload(lab), status);
      assert.equal(await received.promise, body.length);
    });

  test(`${protocol}: an early response arrives if the host then disconnects`, { timeout }, async () => {
    const api: Api = ({ socket }) => void socket.end("HTTP/1.1 204 Early\r\n\r\n");
    await using lab = await BrokerLab.start({ api });
    assert.equal(await upload(lab), 204);
  });
}

test("a bidirectional stream completes while the client is still sending", { timeout }, async () => {
  await using lab = await BrokerLab.start({ api: (_, outgoing) => void outgoing.writeHead(200).end("ok") });
  const { request } = await overHttp2(lab);
  request.write("first");
  assert.equal(await text(request), "ok");
});

for (const [status, authorization] of [
  [307, `Bearer ${PLACEHOLDER}`],
  [429, `Bearer ${PLACEHOLDER}`],
  [403, "Bearer other"],
] as const) {
  test(`a client that reads only after sending gets an early ${status}`, { timeout }, async () => {
    const api: Api = (_, outgoing) => void outgoing.writeHead(status).end();
    await using lab = await BrokerLab.start({ api });
    const socket = await lab.tunnel();
    const events: string[] = [];
    const response = text(socket).finally(() => events.push("closed"));
    const head = `Host: localhost:${lab.apiPort}\r\nAuthorization: ${authorization}`;
    socket.write(`POST / HTTP/1.1\r\n${head}\r\nContent-Length: ${body.length + 1}\r\n\r\n`);
    await new Promise((resolve) => socket.write(body, resolve));
    await sleep(200);
    events.push("sent");
    socket.write("x");
    assert.match(await response, new RegExp(`^HTTP/1.1 ${status} `));
    assert.deepEqual(events, ["sent", "closed"]);
  });
}

test("an early redirect releases the connection to the host", { timeout }, async () => {
  const closed = Promise.withResolvers<void>();
  const api: Api = (incoming) => {
    incoming.resume().socket.once("close", () => closed.resolve());
    incoming.socket.write("HTTP/1.1 307 Early\r\nContent-Length: 0\r\n\r\n");
  };
  await using lab = await BrokerLab.start({ api });
  assert.equal((await lab.request({ method: "POST", body })).status, 307);
  await closed.promise;
});
