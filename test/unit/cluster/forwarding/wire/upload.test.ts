import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { buffer } from "node:stream/consumers";
import { test } from "node:test";
import { aRequest } from "#test/forwarding/a-request.ts";
import { aForwardingPair, said } from "#test/forwarding/forwarding-pair.ts";

const MIB = 1024 * 1024;
const NOT_EXECUTED = { ...said("declined"), isNotExecuted: true };

/** Never ends. */
function endlessBody() {
  const body = {
    readBytes: 0,
    async *[Symbol.asyncIterator]() {
      for (;;) {
        body.readBytes += 50_000;
        yield new Uint8Array(50_000);
      }
    },
  };
  return body;
}

const firstChunk = (body?: AsyncIterable<Uint8Array>) => body?.[Symbol.asyncIterator]().next();

test("an upload arrives whole, even above the size limit of requests", async () => {
  const chunks = [randomBytes(3 * MIB), randomBytes(0), randomBytes(1), randomBytes(100_000)];
  let received: Buffer | undefined;
  await using pair = await aForwardingPair({
    maxBytes: MIB,
    async serve({ rawBody }) {
      received = rawBody && (await buffer(rawBody));
      return said("done");
    },
  });
  await pair.links.forward(pair.leader, aRequest({ rawBody: ReadableStream.from(chunks) }));
  assert.ok(received?.equals(Buffer.concat(chunks)));
});

test("an upload that the leader declines is not read, and can be sent again", async () => {
  await using pair = await aForwardingPair({ serve: () => NOT_EXECUTED });
  const rawBody = endlessBody();
  await assert.rejects(pair.links.forward(pair.leader, aRequest({ rawBody })), { outcome: "not-executed" });
  assert.equal(rawBody.readBytes, 0);
});

test("a partly read upload gets the leader's error, and was read only a little ahead", async () => {
  await using pair = await aForwardingPair({
    async serve({ rawBody }) {
      await firstChunk(rawBody);
      return NOT_EXECUTED;
    },
  });
  const rawBody = endlessBody();
  const { body } = await pair.links.forward(pair.leader, aRequest({ rawBody }));
  assert.equal(new TextDecoder().decode(body), "declined");
  assert.ok(rawBody.readBytes < 2 * MIB, `${rawBody.readBytes} bytes`);
});

test("the leader does not take an upload that its client breaks off for a complete one", async () => {
  const reading = Promise.withResolvers<unknown>();
  await using pair = await aForwardingPair({
    async serve({ rawBody }) {
      reading.resolve(rawBody && (await buffer(rawBody).catch((error: Error) => error.message)));
      return said("done");
    },
  });
  async function* broken() {
    yield new Uint8Array(10);
    throw new Error("the client left");
  }
  await assert.rejects(pair.links.forward(pair.leader, aRequest({ rawBody: broken() })), /the client left/);
  assert.equal(await reading.promise, "the request body ended early");
});
