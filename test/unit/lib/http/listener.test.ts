import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { describe, test } from "node:test";
import { VaultError } from "#lib/base/vault-error.ts";
import type { Request } from "#sdk/logical/request.ts";
import { aFront, echo } from "#test/http/front.ts";
import { RawConnection } from "#test/http/raw-connection.ts";
import { until } from "#test/until.ts";

/** Clients acknowledge what they got 40 ms later, unless they have something to send. */
const LIMIT_MS = 30;
/** Of proc_net_tcp(5). */
const KEEP_ALIVE_TIMER = "02";
const GET = "GET /v1/a HTTP/1.1\r\nHost: vault\r\n\r\n";

test("the first answer over TLS does not wait until the client has acknowledged the handshake's end", async () => {
  await using front = await aFront({ tls: true, handle: echo });
  const times: number[] = [];
  for (let turn = 0; turn < 10; turn++) {
    await using connection = await RawConnection.open(front);
    const startedMs = performance.now();
    await connection.send(GET);
    assert.equal((await connection.respond()).status, 200);
    times.push(performance.now() - startedMs);
  }
  assert.ok(Math.min(...times) < LIMIT_MS, times.map((ms) => ms.toFixed(0)).join(" "));
});

test("a connection above the limit is closed, and the others are served", async () => {
  await using front = await aFront({ listener: { maxConnections: 1 } });
  await using first = await RawConnection.open(front);
  await using second = await RawConnection.open(front);
  await second.closed();
  await first.send(GET);
  assert.equal((await first.respond()).status, 200);
});

test("a sealed node ends the connection, so that the client's next one can lead to another node", async () => {
  const handle = (): never => {
    throw new VaultError("sealed", "Vault is sealed");
  };
  await using front = await aFront({ handle });
  await using connection = await RawConnection.open(front);
  await connection.send(GET);
  const { status, headers } = await connection.respond();
  assert.deepEqual([status, headers.connection], [503, "close"]);
});

for (const tls of [false, true]) {
  describe(tls ? "over TLS" : "without TLS", () => {
    test("who ends his side after the request gets the answer, and the connection ends", async () => {
      const handle = async (request: Request) => {
        await new Promise((resolve) => setTimeout(resolve, 10));
        assert.ok((request.remainingMs?.() ?? 0) > 0);
        return echo(request);
      };
      await using front = await aFront({ tls, handle });
      await using connection = await RawConnection.open(front);
      await connection.send(GET);
      connection.socket.end();
      assert.equal((await connection.respond()).status, 200);
      await connection.closed();
    });

    test("a connection without a request is closed without an answer", async () => {
      await using front = await aFront({ tls, listener: { readHeaderTimeoutMs: 50, readTimeoutMs: 50 } });
      // On a busy machine, the same timeout can end the handshake.
      await using connection = await until("a connection", () => RawConnection.open(front));
      await connection.closed();
      assert.equal(connection.unread.toString(), "");
    });

    test("the system asks whether a silent client is still there", {
      skip: process.platform !== "linux" && "/proc shows the timers of connections",
    }, async () => {
      await using front = await aFront({ tls });
      await using connection = await RawConnection.open(front);
      await connection.send(GET);
      await connection.respond();
      const { localPort = 0 } = connection.socket;
      await until("the timer", () =>
        timerOf(front.port, localPort) === KEEP_ALIVE_TIMER ? true : undefined,
      );
    });

    test("load balancers hear that the server is there", async () => {
      await using front = await aFront({ tls, app: { startPage: "/ui/" } });
      await using connection = await RawConnection.open(front);
      for (const [target, status] of [
        ["*", 200],
        ["/", 307],
      ] as const) {
        await connection.send(`OPTIONS ${target} HTTP/1.1\r\nHost: vault\r\n\r\n`);
        assert.equal((await connection.respond()).status, status);
      }
    });
  });
}

/** The active timer of the connection's server side, on 127.0.0.1. */
function timerOf(port: number, clientPort: number): string | undefined {
  const place = (of: number) => `0100007F:${of.toString(16).toUpperCase().padStart(4, "0")}`;
  const row = readFileSync("/proc/net/tcp", "utf8")
    .split("\n")
    .map((line) => line.trim().split(/\s+/))
    .find(([, local, remote]) => local === place(port) && remote === place(clientPort));
  return row?.[5]?.split(":")[0];
}
