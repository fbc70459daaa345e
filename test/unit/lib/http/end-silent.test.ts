import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { test } from "node:test";
import { OpenConnections } from "#lib/http/open-connections.ts";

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
