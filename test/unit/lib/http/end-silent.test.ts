import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { test } from "node:test";
import { drain, Linger, OpenConnections } from "#lib/http/open-connections.ts";

test("a shutdown leaves a client time for its next request after a slow response", async (t) => {
  const server = createServer().listen(0, "127.0.0.1");
  t.after(() => server.close());
  const connections = new OpenConnections(server);
  await once(server, "listening");
  const client = connect((server.address() as AddressInfo).port, "127.0.0.1");
  client.write("GET / HTTP/1.1\r\nHost: a\r\n\r\n");
  const [{ socket }, response] = await once(server, "request");
  connections.endSilent();
  response.end();
  await once(client, "data");
  const isClosedBySweep = () => {
    connections.endSilent();
    return socket.destroyed;
  };
  assert.deepEqual([isClosedBySweep(), isClosedBySweep()], [false, true]);
});

test("the shutdown deadline closes a WebSocket that keeps receiving events", {
  timeout: 10_000,
}, async (t) => {
  const server = createServer().listen(0, "127.0.0.1");
  const connections = new OpenConnections(server);
  await once(server, "listening");
  const client = connect((server.address() as AddressInfo).port, "127.0.0.1").resume();
  client.write("GET / HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n");
  const [, channel] = await once(server, "upgrade");
  const events = setInterval(() => channel.write("event"), 5);
  t.after(() => {
    clearInterval(events);
    channel.destroy();
  });
  await drain(server, { connections, sessions: new Set() }, 20);
  assert.ok(channel.destroyed);
});

for (const [what, hasRequest, expected] of [
  ["after a quiet second", () => false, 10],
  ["a second after the last request", (sweep: number) => sweep === 8 || sweep === 16, 25],
  ["after five seconds, even if requests keep arriving", () => true, 50],
] as const)
  test(`a shutdown closes idle connections ${what}`, () => {
    const linger = new Linger();
    let sweep = 0;
    do if (hasRequest(++sweep)) linger.requestArrived();
    while (!linger.isOver());
    assert.equal(sweep, expected);
  });
