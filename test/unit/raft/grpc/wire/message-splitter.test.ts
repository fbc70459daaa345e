import assert from "node:assert/strict";
import { test } from "node:test";
import { framed, MessageSplitter } from "#raft/grpc/wire/message-splitter.ts";
import { seededRandom } from "#test/seeded-random.ts";

test("each message is returned with its last byte, however the stream is cut", () => {
  const random = seededRandom(1);
  for (let round = 0; round < 50; round++) {
    const messages = Array.from({ length: 8 }, () => random.bytes(random.below(11)));
    const stream = Buffer.concat(messages.map((message) => framed(message)));
    const splitter = new MessageSplitter(10);
    const received: Uint8Array[] = [];
    for (let at = 0; at < stream.length;) {
      const chunk = stream.subarray(at, at + 1 + random.below(20));
      received.push(...splitter.push(chunk));
      at += chunk.length;
    }
    assert.deepEqual(
      received.map((one) => one.toHex()),
      messages.map((one) => one.toHex()),
    );
  }
});

test("a compressed or oversized message is rejected at its prefix", () => {
  const push = (frame: Uint8Array) => new MessageSplitter(10).push(frame.subarray(0, 5));
  assert.throws(() => push(framed(new Uint8Array(1), true)), { name: "FrameError", message: /compressed/ });
  assert.throws(() => push(framed(new Uint8Array(11))), /11 bytes is too large/);
});
