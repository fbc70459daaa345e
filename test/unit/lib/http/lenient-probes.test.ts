import assert from "node:assert/strict";
import { test } from "node:test";
import { aFront } from "#test/http/front.ts";
import { RawConnection } from "#test/http/raw-connection.ts";

const PROBE = "GET /v1/sys/health?standbyok=true HTTP/1.1\nHost: vault\n";

for (const tls of [false, true])
  test(`a health check with bare line feeds is served, and ends its connection (TLS: ${tls})`, async () => {
    await using front = await aFront({ tls });
    for (const request of [
      `${PROBE}\n`,
      `${PROBE}Connection: keep-alive\n\n\n`,
      "HEAD /v1/sys/health HTTP/1.0\n\n",
      "GET /v1/sys/health HTTP/1.1\r\nHost: vault\n\n",
    ]) {
      await using connection = await RawConnection.open(front);
      await connection.send(request);
      assert.equal((await connection.respond(request.slice(0, 4).trim())).status, 200, request);
      await connection.closed();
    }
  });

test("bare line feeds are rejected wherever another request could hide", async () => {
  await using front = await aFront();
  for (const request of [
    `${PROBE}\nGET /v1/secret/a HTTP/1.1\r\nHost: vault\r\n\r\n`,
    `${PROBE}Content-Length: 5\n\n`,
    `${PROBE}Transfer-Encoding: chunked\n\n`,
    `${PROBE}X-A: b\n c\n\n`,
    "POST /v1/sys/seal HTTP/1.1\nHost: vault\n\n",
  ]) {
    await using connection = await RawConnection.open(front);
    await connection.send(request);
    assert.equal((await connection.respond()).status, 400, request);
  }
  assert.deepEqual(front.requests, []);
});
