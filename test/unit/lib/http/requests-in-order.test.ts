import assert from "node:assert/strict";
import { test } from "node:test";
import { aFront, anResponse } from "#test/http/front.ts";
import { RawConnection } from "#test/http/raw-connection.ts";

const ask = (method: string, path: string, body = ""): string =>
  `${method} /v1/kv/${path} HTTP/1.1\r\nHost: a\r\nContent-Length: ${body.length}\r\n\r\n${body}`;

for (const tls of [false, true]) {
  test(`who reads behind a write without waiting for its answer reads what was written${tls ? ", over TLS" : ""}`, async () => {
    let isWritten = false;
    await using front = await aFront({
      tls,
      async handle(request) {
        const sawWrite = isWritten;
        if (request.operation === "update") {
          // Long enough for whatever else has come to overtake it.
          for (let turn = 0; turn < 20; turn++) await new Promise((resolve) => setImmediate(resolve));
          isWritten = true;
        }
        return anResponse(request, { sawWrite });
      },
    });
    await using client = await RawConnection.open(front);
    await client.send(ask("POST", "a", '{"x":1}') + ask("GET", "a") + ask("GET", "b"));
    await client.respond();
    for (const path of ["a", "b"]) {
      assert.deepEqual(JSON.parse((await client.respond()).body).data, { sawWrite: true }, path);
    }
  });
}

test("a body in chunks that came with the request before it is read in its turn", async () => {
  await using front = await aFront();
  await using client = await RawConnection.open(front);
  const chunked = "POST /v1/kv/b HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n7\r\n";
  await client.send(`${ask("POST", "a", '{"x":1}')}${chunked}{"y":2}\r\n0\r\n\r\n`);
  for (const parameters of [{ x: 1 }, { y: 2 }]) {
    assert.deepEqual(JSON.parse((await client.respond()).body).data.parameters, parameters);
  }
});

test("a client that goes away takes along what it has asked behind a request under way", async () => {
  const begun = Promise.withResolvers<void>();
  const released = Promise.withResolvers<void>();
  await using front = await aFront({
    async handle(request) {
      begun.resolve();
      if (request.path === "kv/first") await released.promise;
      return anResponse(request, {});
    },
  });
  const client = await RawConnection.open(front);
  await client.send(ask("POST", "first") + ask("POST", "second"));
  await begun.promise;
  await client[Symbol.asyncDispose]();
  await using other = await RawConnection.open(front);
  for (const path of ["third", "fourth"]) {
    await other.send(ask("GET", path));
    await other.respond();
    // Only now: by the third's answer the listener knows that the first's client is gone.
    released.resolve();
  }
  const reached = front.requests.map(({ path }) => path);
  assert.deepEqual(reached, ["kv/first", "kv/third", "kv/fourth"]);
});
