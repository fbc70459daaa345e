import assert from "node:assert/strict";
import { test } from "node:test";
import { readRequest } from "#http-api/read-request.ts";
import { Connections } from "#lib/http/client-connection.ts";
import { aFront } from "#test/http/front.ts";
import { RawConnection } from "#test/http/raw-connection.ts";

const HEAD_END = "Host: vault\r\n\r\n";

test("the query of a GET chooses its operation", async () => {
  await using front = await aFront();
  await using client = await RawConnection.open(front);
  for (const query of ["version=1", "list=true", "scan=true", "list=false", "help=1", "help="]) {
    await client.send(`GET /v1/kv/a?${query} HTTP/1.1\r\n${HEAD_END}`);
    await client.respond();
  }
  assert.deepEqual(
    front.requests.map(({ operation }) => operation),
    ["read", "list", "scan", "read", "help", "read"],
  );
});

test("outside the API, a browser is sent to the start page, and an API client gets 404", async () => {
  await using front = await aFront({ app: { startPage: "/ui/" } });
  for (const [method, header, status] of [
    ["GET", "", 307],
    ["GET", "X-Vault-Request: true\r\n", 404],
    ["GET", "X-Vault-Token: t\r\n", 404],
    ["DELETE", "", 404],
  ] as const) {
    await using client = await RawConnection.open(front);
    await client.send(`${method} /kv/a HTTP/1.1\r\n${header}${HEAD_END}`);
    assert.equal((await client.respond()).status, status, `${method} ${header}`);
  }
});

test("a route outside the API is read as the path that it maps to", async () => {
  const head = { method: "GET", url: "/.well-known/a", rawHeaders: ["Host", "vault"], headers: {} };
  const incoming = { ...head, socket: { remoteAddress: "127.0.0.1" } };
  const connections = new Connections({ forwardedFor: undefined, certificateHeader: undefined });
  const request = await readRequest({ incoming } as never, { connections } as never, "pki/a");
  assert.equal(request.path, "pki/a");
});

test("a client that waits for permission to upload gets it", async () => {
  await using front = await aFront();
  await using client = await RawConnection.open(front);
  const headers = `Expect: 100-continue\r\nContent-Length: 1\r\n${HEAD_END}`;
  await client.send(`POST /v1/sys/storage/raft/snapshot HTTP/1.1\r\n${headers}`);
  assert.equal((await client.respond()).status, 100);
});
