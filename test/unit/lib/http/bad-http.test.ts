// Row H of the corpus of bad inputs: HTTP that is broken, ambiguous or too much. One chosen answer each, over plain HTTP/1.1
// and over TLS; what a parser could not read closes the connection.
import assert from "node:assert/strict";
import { connect } from "node:net";
import { after, before, describe, test } from "node:test";
import { connect as connectTls } from "node:tls";
import { utf8 } from "#lib/base/bytes.ts";
import { assertRejection } from "#test/http/assert-rejection.ts";
import { badHttpCases, get, IMPATIENT, LIMIT } from "#test/http/bad-http-cases.ts";
import { aFront, type Front, type FrontOptions } from "#test/http/front.ts";
import { RawConnection } from "#test/http/raw-connection.ts";

for (const isTls of [false, true]) {
  describe(isTls ? "HTTP/1.1 over TLS" : "HTTP/1.1", () => {
    let shared: Front;
    const options: FrontOptions = { tls: isTls, maxBodyBytes: LIMIT };
    before(async () => {
      shared = await aFront(options);
    });
    after(() => shared[Symbol.asyncDispose]());

    for (const { id, says, send, status, message, closes, front: own } of badHttpCases) {
      test(`${id}: ${says} → ${status}${closes ? ", and the connection is closed" : ""}`, async () => {
        await using special = own ? await aFront({ ...options, ...own }) : undefined;
        const front = special ?? shared;
        const reached = front.requests.length;
        await using connection = await RawConnection.open(front);
        for (const packet of [send].flat()) await connection.send(packet);
        if (message === "HEAD") {
          const { status: came, body } = await connection.respond("HEAD");
          assert.deepEqual([came, body], [status, ""]);
        } else assertRejection(await connection.respond(), status, message);
        assert.equal(front.requests.length, reached, "nothing reached the core");
        assert.deepEqual(front.faults, []);
        if (closes) await connection.closed();
        else assert.equal(await stillServes(connection), 200);
        assert.equal(connection.unread.length, 0, "one answer, not two");
      });
    }

    test("H1: LIST is what GET with list=true is", async () => {
      await using connection = await RawConnection.open(shared);
      await connection.send("LIST /v1/secret/a HTTP/1.1\r\nHost: vault\r\n\r\n");
      const real = dataOf(await connection.respond());
      await connection.send(get("", "/v1/secret/a?list=true"));
      const asked = dataOf(await connection.respond());
      assert.deepEqual(real, { operation: "list", path: "secret/a/", parameters: {} });
      assert.deepEqual(asked, { operation: "list", path: "secret/a/", parameters: { list: "true" } });
    });

    test("SCAN is what GET with scan=true is, and no list at once", async () => {
      await using connection = await RawConnection.open(shared);
      await connection.send("SCAN /v1/secret/a HTTP/1.1\r\nHost: vault\r\n\r\n");
      const real = dataOf(await connection.respond());
      assert.deepEqual(real, { operation: "scan", path: "secret/a/", parameters: {} });
      await connection.send(get("", "/v1/secret/a?scan=true"));
      assert.deepEqual(dataOf(await connection.respond()), { ...real, parameters: { scan: "true" } });
      await connection.send(get("", "/v1/secret/a?scan=true&list=true"));
      assert.equal((await connection.respond()).status, 400);
    });

    test("J12: a byte order mark in front of JSON is passed over, though curl calls the body a form", async () => {
      await using connection = await RawConnection.open(shared);
      const body = '\ufeff{"a":"b"}';
      const length = Buffer.byteLength(body);
      const type = "Content-Type: application/x-www-form-urlencoded";
      const head = `POST /v1/secret/a HTTP/1.1\r\nHost: vault\r\n${type}\r\nContent-Length: ${length}`;
      await connection.send(Buffer.from(`${head}\r\n\r\n${body}`));
      assert.deepEqual(dataOf(await connection.respond()), {
        operation: "update",
        path: "secret/a",
        parameters: { a: "b" },
      });
    });

    test("H2: LIST behind GET in one packet is served in order", async () => {
      await using connection = await RawConnection.open(shared);
      await connection.send(
        `${get("", "/v1/first")}LIST /v1/second HTTP/1.1\r\nHost: vault\r\n\r\n${get("", "/v1/third")}`,
      );
      const paths = [];
      for (let count = 0; count < 3; count++) paths.push(dataOf(await connection.respond()).path);
      assert.deepEqual(paths, ["first", "second/", "third"]);
    });

    test("H14: a header named __proto__ is ignored", async () => {
      await using connection = await RawConnection.open(shared);
      await connection.send(get("__proto__: x\r\nconstructor: y\r\n"));
      assert.equal((await connection.respond()).status, 200);
      const headers = shared.requests.at(-1)?.headers;
      assert.equal(headers?.get("toString"), undefined);
      assert.equal(headers?.get("constructor"), "y");
      assert.equal(({} as Record<string, unknown>).x, undefined);
    });

    test("H18: one byte now and then does not keep a request alive", async () => {
      await using front = await aFront({ ...options, ...IMPATIENT });
      await using connection = await RawConnection.open(front);
      const drip = setInterval(() => void connection.send("a"), 50);
      try {
        await connection.send("GET /v1/");
        assertRejection(await connection.respond(), 408, "the request took too long to arrive");
        await connection.closed();
      } finally {
        clearInterval(drip);
      }
    });
  });
}

test("H21: a TLS hello on a plain port → 400", async () => {
  await using front = await aFront();
  const socket = connectTls({ port: front.port, host: "127.0.0.1", rejectUnauthorized: false });
  const error = await new Promise<Error>((resolve) => socket.once("error", resolve));
  // The answer was no TLS, but the refusal in clear.
  assert.match(error.message, /wrong version number|packet length too long|unknown protocol/i);
  await using connection = await RawConnection.open(front);
  await connection.send(Buffer.from("16030100c8010000c40303", "hex"));
  assertRejection(await connection.respond(), 400, "malformed request");
  await connection.closed();
});

test("H21: plain HTTP on a TLS port → 400 in clear, in Go's words", async () => {
  await using front = await aFront({ tls: true });
  await using connection = await RawConnection.open({ port: front.port });
  await connection.send(get(""));
  assertRejection(await connection.respond(), 400, "Client sent an HTTP request to an HTTPS server.");
  await connection.closed();
});

test("H26: a client that resets its connection right behind CONNECT ends nothing else", async () => {
  await using front = await aFront();
  await using connection = await RawConnection.open(front);
  assert.equal(await stillServes(connection), 200);
  const sent = connection.send("CONNECT 10.0.0.1:80 HTTP/1.1\r\nHost: 10.0.0.1:80\r\n\r\n");
  connection.socket.resetAndDestroy();
  await sent;
  await using next = await RawConnection.open(front);
  assert.equal(await stillServes(next), 200);
});

test("a connection that the client resets under its answer is gone soon, over TLS too", async () => {
  const { promise: isCancelled, resolve: cancel } = Promise.withResolvers<void>();
  await using front = await aFront({
    tls: true,
    listener: { idleTimeoutMs: 50 },
    handle({ id: requestId, operation }) {
      const body = new ReadableStream<Uint8Array>({ start: (to) => to.enqueue(utf8("begun")), cancel });
      const response = { raw: { contentType: "text/plain", body } };
      return { requestId, operation, response, warnings: [], mountType: "system" };
    },
  });
  const socket = connect(front.port, "127.0.0.1");
  const secure = connectTls({ socket, rejectUnauthorized: false, ALPNProtocols: ["http/1.1"] });
  secure.on("error", () => {});
  secure.write(get(""), () => socket.resetAndDestroy());
  await isCancelled;
  assert.deepEqual(front.faults, []);
});

async function stillServes(connection: RawConnection): Promise<number> {
  await connection.send(get("X-Forwarded-For: 10.0.0.1\r\n"));
  return (await connection.respond()).status;
}

function dataOf({ body }: { body: string }): { path: string } {
  return JSON.parse(body).data;
}
