import assert from "node:assert/strict";
import { once } from "node:events";
import { connect } from "node:http2";
import { test } from "node:test";
import { aFront } from "#test/http/front.ts";
import { RawConnection } from "#test/http/raw-connection.ts";
import { until } from "#test/until.ts";

/** @returns the number of the response that closes the connection */
async function lastResponse(connection: RawConnection): Promise<number | undefined> {
  for (let count = 1; count <= 20; count++) {
    await connection.send("GET /v1/a HTTP/1.1\r\nHost: vault\r\n\r\n");
    if ((await connection.respond()).headers.connection === "close") return count;
  }
  return undefined;
}

for (const tls of [false, true])
  test(`only busy connections that precede a rebalancing are closed (TLS: ${tls})`, async () => {
    await using front = await aFront({ tls });
    await using earlier = await RawConnection.open(front);
    assert.equal(await lastResponse(earlier), undefined);
    front.listener.rebalance();
    await using later = await RawConnection.open(front);
    assert.deepEqual([await lastResponse(earlier), await lastResponse(later)], [16, undefined]);
  });

for (const [agent, isClosed] of [
  ["Go-http-client/2.0", true],
  ["python-httpx/0.28.1", false],
] as const)
  test(`a busy HTTP/2 session of ${agent} ${isClosed ? "gets GOAWAY and its response" : "stays open"}`, async (t) => {
    await using front = await aFront({ tls: true });
    const session = connect(`https://127.0.0.1:${front.port}`, { rejectUnauthorized: false });
    t.after(() => session.destroy());
    const get = async (): Promise<number> =>
      (await once(session.request({ ":path": "/v1/a", "user-agent": agent }).resume(), "response"))[0][
        ":status"
      ];
    await get();
    front.listener.rebalance();
    for (let count = 0; count < (isClosed ? 16 : 40); count++) assert.equal(await get(), 200);
    await until("the session's state", () => session.closed === isClosed);
  });

test("listeners that share a count share their limit of connections", async () => {
  const listener = { maxConnections: 1, openConnections: new Int32Array(1) };
  await using one = await aFront({ listener });
  await using other = await aFront({ listener });
  {
    await using admitted = await RawConnection.open(one);
    await lastResponse(admitted);
    await using refused = await RawConnection.open(other);
    await refused.closed();
  }
  await until("a free slot", () => listener.openConnections[0] === 0);
});
