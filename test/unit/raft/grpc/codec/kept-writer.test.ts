import assert from "node:assert/strict";
import { test } from "node:test";
import { coffer } from "#proto/raft.js";
import { ReusedWriter } from "#raft/grpc/codec/reused-writer.ts";

const { Entry } = coffer.raft.v1;
const entry = (bytes: number): coffer.raft.v1.Entry.$Properties => ({
  index: bytes,
  data: new Uint8Array(bytes).fill(bytes),
});

test("one message after the other is written as each would be alone, whatever their sizes", () => {
  const writer = new ReusedWriter(Entry);
  for (const bytes of [10, 100_000, 0, 3, 2_000_000, 70]) {
    assert.deepEqual(
      Buffer.from(writer.encode(entry(bytes))),
      Buffer.from(Entry.encode(entry(bytes)).finish()),
    );
  }
});

test("a message that could not be written leaves nothing in the next one", () => {
  const writer = new ReusedWriter(Entry);
  writer.encode(entry(9));
  const broken = { ...entry(9) };
  Object.defineProperty(broken, "data", {
    enumerable: true,
    get: () => assert.fail("no more"),
  });
  assert.throws(() => writer.encode(broken));
  assert.deepEqual(Buffer.from(writer.encode(entry(5))), Buffer.from(Entry.encode(entry(5)).finish()));
});

test("the memory of a very large message is not kept", () => {
  const writer = new ReusedWriter(Entry);
  writer.encode(entry(2_000_000));
  assert.ok(writer.encode(entry(5)).buffer.byteLength < 2_000_000);
});
