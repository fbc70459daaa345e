import assert from "node:assert/strict";
import { once } from "node:events";
import { connect } from "node:net";
import { test } from "node:test";
import { aFront, anResponse } from "#test/http/front.ts";
import { until } from "#test/until.ts";

const REQUEST = "GET /v1/secret/a HTTP/1.1\r\nHost: localhost\r\nX-Vault-Token: t\r\n\r\n";

test("a client that goes on asking on its connection while the listener closes hears that this answer is the last", async (t) => {
  await using front = await aFront();
  const client = connect(front.port, "127.0.0.1").setEncoding("utf8");
  const ended = once(client, "close").then(() => ["it was closed"]);
  const ask = async (): Promise<string> => {
    client.write(REQUEST);
    const [text] = await Promise.race([once(client, "data"), ended]);
    return String(text);
  };
  assert.doesNotMatch(await ask(), /connection: close/i);
  // After a while the listener ends idle connections. Here it does not, however long the next request takes.
  t.mock.timers.enable({ apis: ["setInterval"] });
  const closed = front.listener.close(5000);
  for (let turn = 0; turn < 20; turn++) await new Promise((resolve) => setImmediate(resolve));
  assert.match(await ask(), /connection: close/i);
  await closed;
});

for (const tls of [false, true]) {
  for (const [who, first] of [
    ["say nothing", ""],
    ["begin a request and stop", "GET /v1/sec"],
  ]) {
    test(`strangers who ${who} hold up no stop${tls ? ", over TLS" : ""}`, async () => {
      await using front = await aFront({ tls });
      const strangers = Array.from({ length: 20 }, () => connect(front.port, "127.0.0.1"));
      const gone = strangers.map((socket) => once(socket.on("error", () => {}).resume(), "close"));
      await Promise.all(strangers.map((socket) => once(socket, "connect")));
      for (const socket of strangers) socket.write(first ?? "");
      const startedMs = performance.now();
      await front.listener.close(10_000);
      assert.ok(performance.now() - startedMs < 3000);
      await Promise.all(gone);
    });
  }
}

test("a request that is under way when the listener closes gets its answer", async () => {
  let respond = (): void => {};
  await using front = await aFront({
    handle: (request) => new Promise((resolve) => (respond = () => resolve(anResponse(request, { a: 1 })))),
  });
  const client = connect(front.port, "127.0.0.1").setEncoding("utf8");
  client.write(REQUEST);
  await until("it has arrived", () => front.requests[0]);
  const closed = front.listener.close(10_000);
  // Longer than silent connections are left alone.
  setTimeout(() => respond(), 400);
  assert.match(String(await once(client, "data")), /"a":1/);
  await closed;
});
