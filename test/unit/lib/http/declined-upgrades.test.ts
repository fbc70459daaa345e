// Each method that Node's parser does not know, after each kind of request on one connection. The server, the
// agent and the proxy all use this listener.
import assert from "node:assert/strict";
import { test } from "node:test";
import { aFront } from "#test/http/front.ts";
import { RawConnection } from "#test/http/raw-connection.ts";

const H2C = "Connection: Upgrade, HTTP2-Settings\r\nUpgrade: h2c\r\nHTTP2-Settings: AAMAAABk\r\n";
const OFFERS = ["", H2C, "Connection: Upgrade\r\nUpgrade: websocket\r\n"];
const METHODS = ["LIST", "SCAN", "HELP", "RECOVER"];
const CHUNKED = "Transfer-Encoding: chunked\r\n\r\n";
const KINDS = [
  ...["GET", "HEAD", "DELETE", ...METHODS].map((method) => [method, "\r\n"]),
  ["LIST", "Content-Length: 0\r\n\r\n"],
  ["POST", "Content-Length: 2\r\n\r\n{}"],
  ["RECOVER", "Content-Length: 2\r\n\r\n{}"],
  ["PUT", `${CHUNKED}2\r\n{}\r\n0\r\n\r\n`],
];

const request = (method: string, rest: string) => `${method} /v1/secret/a HTTP/1.1\r\nHost: vault\r\n${rest}`;

const PAIRS = OFFERS.flatMap((offer) =>
  KINDS.flatMap(([first = "", rest]) =>
    METHODS.flatMap((method) => [
      { method: first, text: request(first, offer + rest) },
      { method, text: request(method, `${offer}\r\n`) },
    ]),
  ),
);

const PROXY_LINE = "PROXY TCP4 192.0.2.1 192.0.2.2 1 2\r\n";

for (const place of ["plain", "TLS", "PROXY"])
  for (const isPipelined of [false, true])
    test(`every method is served after every request: ${place}, pipelined: ${isPipelined}`, async () => {
      const listener =
        place === "PROXY" ? { proxyProtocol: { behavior: "use_always", authorizedCidrs: [] } as const } : {};
      await using front = await aFront({ tls: place === "TLS", listener });
      const statuses = new Map<string, number>();
      await using connection = await RawConnection.open(front);
      if (place === "PROXY") await connection.send(PROXY_LINE);
      // Without an offer before it, each method gets its usual response.
      for (const method of new Set(PAIRS.map(({ method }) => method))) {
        await connection.send(request(method, "\r\n"));
        statuses.set(method, (await connection.respond(method)).status);
      }
      const usual = new Set(front.requests.splice(0).map(({ operation }) => operation));
      for (let at = 0; at < PAIRS.length; at += 2) {
        const pair = PAIRS.slice(at, at + 2);
        if (isPipelined) await connection.send(pair.map(({ text }) => text).join(""));
        for (const { method, text } of pair) {
          if (!isPipelined) await connection.send(text);
          assert.equal((await connection.respond(method)).status, statuses.get(method), text);
        }
      }
      assert.deepEqual(new Set(front.requests.map(({ operation }) => operation)), usual);
      assert.deepEqual([statuses.get("LIST"), statuses.get("SCAN")], [200, 200]);
    });

test("a malformed request after an offer is rejected, not left waiting", async () => {
  await using front = await aFront();
  await using connection = await RawConnection.open(front);
  await connection.send(request("GET", `${H2C}\r\n`));
  await connection.respond();
  await connection.send(request("GET", "X-A: b\r\n LIST /v1/secret/b\r\n\r\n"));
  assert.equal((await connection.respond()).status, 400);
});

test("a malformed body in an offer is rejected, not left waiting", async () => {
  await using front = await aFront();
  await using connection = await RawConnection.open(front);
  await connection.send(request("POST", `${H2C}${CHUNKED}x\r\n`));
  assert.equal((await connection.respond()).status, 400);
});

test("a large body in an offer arrives whole, and a LIST can follow it", async () => {
  await using front = await aFront();
  await using connection = await RawConnection.open(front);
  const body = JSON.stringify({ a: "x".repeat(500_000) });
  const post = request("POST", `${H2C}Content-Length: ${body.length}\r\n\r\n${body}`);
  await connection.send(post + request("LIST", `${H2C}\r\n`));
  const responses = [await connection.respond(), await connection.respond()].map(
    ({ body }) => JSON.parse(body).data,
  );
  assert.deepEqual([responses[0].parameters.a.length, responses[1].operation], [500_000, "list"]);
});
