// The core can tell whether anybody still waits for a response.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { CoreResponse } from "#core/model/core-response.ts";
import type { Request } from "#sdk/logical/request.ts";
import { aFront } from "#test/http/front.ts";
import { Http2Connection } from "#test/http/http2-connection.ts";
import { RawConnection } from "#test/http/raw-connection.ts";
import { until } from "#test/until.ts";

const GET = "GET /v1/kv/a HTTP/1.1\r\nHost: a\r\n\r\n";
const never = (): Promise<CoreResponse> => new Promise(() => {});
const remainingOf = ({ remainingMs }: Request): number => remainingMs?.() ?? Number.NaN;

for (const tls of [false, true]) {
  test(`a client of HTTP/1.1 that closes its connection does not wait any more${tls ? ", over TLS" : ""}`, async () => {
    await using front = await aFront({ tls, handle: never, maxDurationSeconds: 60 });
    await using client = await RawConnection.open(front);
    await client.send(GET);
    const request = await until("the request", () => front.requests[0]);
    assert.ok(remainingOf(request) > 50_000 && remainingOf(request) <= 60_000);
    client.socket.destroy();
    await until("nobody waits", () => remainingOf(request) === 0 || undefined);
  });
}

test("a client of HTTP/2 may give up one request and wait for another", async () => {
  await using front = await aFront({ tls: true, handle: never });
  await using client = await Http2Connection.open(front);
  const [first] = ["/v1/kv/a", "/v1/kv/b"].map((path) => client.session.request({ ":path": path }));
  const [a, b] = await until("both", () => (front.requests.length === 2 ? front.requests : undefined));
  assert.ok(first && a && b);
  first.close();
  await until("nobody waits for the first", () => remainingOf(a) === 0 || undefined);
  assert.ok(remainingOf(b) > 0);
});

test("a request that has timed out is not awaited", async () => {
  await using front = await aFront({ handle: never, maxDurationSeconds: 0.05 });
  await using client = await RawConnection.open(front);
  await client.send(GET);
  assert.equal((await client.respond()).status, 408);
  assert.equal(remainingOf(front.requests[0] as Request), 0);
});
