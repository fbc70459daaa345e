// Uploads, which their handler reads as they come: how long one may take depends on silence alone, and only once somebody
// wants it.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import type { CoreResponse } from "#core/model/core-response.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { Request } from "#sdk/logical/request.ts";
import { assertRejection } from "#test/http/assert-rejection.ts";
import { aFront, anResponse } from "#test/http/front.ts";
import { RawConnection } from "#test/http/raw-connection.ts";
import { until } from "#test/until.ts";

/** Longer than a busy machine lets a process wait. */
const READ_TIMEOUT_MS = 1000;
const LENGTH = 60_000;
const HEAD = `POST /v1/sys/storage/raft/snapshot HTTP/1.1\r\nHost: vault\r\nContent-Length: ${LENGTH}\r\n\r\n`;
const TOO_LATE = "the request took too long to arrive";

async function countBytes(request: Request): Promise<CoreResponse> {
  let bytes = 0;
  for await (const chunk of request.rawBody ?? []) bytes += chunk.length;
  return anResponse(request, { bytes });
}

for (const tls of [false, true]) {
  describe(tls ? "HTTP/1.1 over TLS" : "HTTP/1.1", () => {
    const listener = { readHeaderTimeoutMs: READ_TIMEOUT_MS, readTimeoutMs: READ_TIMEOUT_MS };

    test("an upload may take longer than any other request, and its connection goes on", async () => {
      await using front = await aFront({ tls, listener, handle: countBytes });
      await using connection = await RawConnection.open(front);
      await connection.send(HEAD);
      const beganMs = performance.now();
      let sent = 0;
      await until("longer than that", async () => {
        await connection.send("a");
        sent++;
        return performance.now() - beganMs > 1.5 * READ_TIMEOUT_MS || undefined;
      });
      await connection.send("a".repeat(LENGTH - sent));
      for (const expected of [LENGTH, 0]) {
        const { status, body } = await connection.respond();
        assert.deepEqual([status, JSON.parse(body).data], [200, { bytes: expected }]);
        if (expected > 0) await connection.send("GET /v1/a HTTP/1.1\r\nHost: vault\r\n\r\n");
      }
    });

    test("an upload that falls silent → 408, and the connection is closed", async () => {
      await using front = await aFront({ tls, listener, handle: countBytes });
      await using connection = await RawConnection.open(front);
      await connection.send(`${HEAD}aaa`);
      assertRejection(await connection.respond(), 408, TOO_LATE);
      await connection.closed();
    });

    test("an upload that its client breaks off is no fault of the server", async () => {
      const { promise: end, resolve: ended } = Promise.withResolvers<unknown>();
      const handle = (request: Request) => countBytes(request).finally(() => setImmediate(ended));
      await using front = await aFront({ tls, listener, handle });
      await using connection = await RawConnection.open(front);
      await connection.send(`${HEAD}aaa`);
      await until("the request", () => front.requests[0]);
      connection.socket.destroy();
      await end;
      assert.deepEqual(front.faults, []);
    });

    test("an upload that was refused unread has no more time than other requests", async () => {
      const handle = (): CoreResponse => {
        throw new VaultError("permission_denied", "permission denied");
      };
      await using front = await aFront({ tls, listener, handle });
      await using connection = await RawConnection.open(front);
      await connection.send(HEAD);
      assertRejection(await connection.respond(), 403, "permission denied");
      await until("the end of the connection", async () => {
        await connection.send("a");
        return connection.isClosed || undefined;
      });
    });
  });
}
