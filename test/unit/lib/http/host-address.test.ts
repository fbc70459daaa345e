import assert from "node:assert/strict";
import { test } from "node:test";
import { assertRejection } from "#test/http/assert-rejection.ts";
import { aFront } from "#test/http/front.ts";
import { Http2Connection } from "#test/http/http2-connection.ts";
import { RawConnection } from "#test/http/raw-connection.ts";

const SPELLINGS = [
  "[::1]",
  "[0:0:0:0:0:0:0:1]:8200",
  "[2001:0DB8::0010]:443",
  "[::ffff:127.0.0.1]:8200",
  "127.1:443",
  "0X7F.0.01",
];

test("a server may be called by its IP address, however that is written", async () => {
  await using front = await aFront({ tls: false });
  await using connection = await RawConnection.open(front);
  for (const host of SPELLINGS) {
    await connection.send(`GET /v1/secret/a HTTP/1.1\r\nHost: ${host}\r\n\r\n`);
    assert.equal((await connection.respond()).status, 200, host);
  }
  await connection.send("GET /v1/secret/a HTTP/1.1\r\nHost: [::1::2]\r\n\r\n");
  assertRejection(await connection.respond(), 400, "malformed request");
});

test("a Host may have an empty or repeated port, or an IPv6 address without brackets", async () => {
  await using front = await aFront({ tls: false });
  await using connection = await RawConnection.open(front);
  for (const host of [
    "vault:",
    "vault:8200:8200",
    "[::1]:8200:8200",
    "::1",
    "fd00::1:8200",
    "fd00::1:18200",
  ]) {
    await connection.send(`GET /v1/secret/a HTTP/1.1\r\nHost: ${host}\r\n\r\n`);
    assert.equal((await connection.respond()).status, 200, host);
  }
});

test("an IP address may be written in any way over HTTP/2", async () => {
  await using front = await aFront({ tls: true });
  await using connection = await Http2Connection.open(front);
  for (const host of SPELLINGS) {
    const response = await connection.ask({ ":path": "/v1/secret/a", ":authority": host });
    assert.equal(response.status, 200, host);
  }
});
