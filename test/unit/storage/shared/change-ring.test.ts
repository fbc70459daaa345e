import assert from "node:assert/strict";
import { test } from "node:test";
import { ChangeRingReader, ChangeRingWriter } from "#storage/shared/change-ring.ts";

function aRing() {
  const memory = new SharedArrayBuffer(8 + 4000);
  const reader = new ChangeRingReader(memory);
  const drain = (): string[] | "lost" => {
    const keys: string[] = [];
    return reader.drain((key) => keys.push(key)) ? keys : "lost";
  };
  return { writer: new ChangeRingWriter(memory), drain };
}

test("a reader gets each key once after it is published, also when the ring wraps around", () => {
  const { writer, drain } = aRing();
  for (let round = 0; round < 30; round++) {
    const keys = [`policy/${round}`, "é".repeat(150)];
    for (const key of keys) writer.append(key);
    assert.deepEqual(drain(), []);
    writer.publish();
    assert.deepEqual(drain(), keys);
  }
});

test("a reader that is over half a ring behind must drop its caches, even during a batch", () => {
  for (const [count, isPublished, isLost] of [
    [20, true, false],
    [21, true, true],
    [40, false, true],
  ] as const) {
    const { writer, drain } = aRing();
    const keys: string[] = Array(count).fill("k".repeat(98));
    for (const key of keys) writer.append(key);
    if (isPublished) writer.publish();
    assert.deepEqual([drain(), drain()], [isLost ? "lost" : keys, []]);
  }
});

test("a replaced state is announced immediately", () => {
  const { writer, drain } = aRing();
  writer.replaced();
  assert.deepEqual(drain(), [""]);
});
