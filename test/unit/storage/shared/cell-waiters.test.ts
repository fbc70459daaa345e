// Work is announced: whoever waits for shared memory to change is woken, and costs nothing until then.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { CHANGE_RING_BYTES, ChangeRingReader, ChangeRingWriter } from "#storage/shared/change-ring.ts";
import { NODE_STATUS_BYTES, NodeStatus } from "#storage/shared/node-status.ts";

/** Atomics.waitAsync keeps no process alive, so somebody has to. */
async function settles(promise: Promise<void>): Promise<void> {
  const alive = setInterval(() => {}, 1000);
  await promise;
  clearInterval(alive);
}

async function isPending(promise: Promise<void>): Promise<boolean> {
  const pending = Symbol("pending");
  const later = new Promise((resolve) => setImmediate(resolve, pending));
  return (await Promise.race([promise, later])) === pending;
}

describe("a thread that waits for changed keys", () => {
  test("is woken when some are published, not when they are written", async () => {
    const memory = new SharedArrayBuffer(CHANGE_RING_BYTES);
    const [writer, reader] = [new ChangeRingWriter(memory), new ChangeRingReader(memory)];
    const changed = reader.changed(new AbortController().signal);
    writer.append("job/one");
    assert.ok(await isPending(changed));
    writer.publish();
    await settles(changed);
    const keys: string[] = [];
    reader.drain((key) => keys.push(key));
    assert.deepEqual(keys, ["job/one"]);
  });

  test("need not wait for what was published before", async () => {
    const memory = new SharedArrayBuffer(CHANGE_RING_BYTES);
    const [writer, reader] = [new ChangeRingWriter(memory), new ChangeRingReader(memory)];
    writer.append("job/one");
    writer.publish();
    assert.equal(await isPending(reader.changed(new AbortController().signal)), false);
  });

  test("sleeps on while others write what no thread caches", async () => {
    const memory = new SharedArrayBuffer(CHANGE_RING_BYTES);
    const [writer, reader] = [new ChangeRingWriter(memory), new ChangeRingReader(memory)];
    const changed = reader.changed(new AbortController().signal);
    writer.publish();
    assert.ok(await isPending(changed));
    writer.replaced();
    await settles(changed);
  });

  test("can give up", async () => {
    const reader = new ChangeRingReader(new SharedArrayBuffer(CHANGE_RING_BYTES));
    const waiting = new AbortController();
    const changed = reader.changed(waiting.signal);
    assert.ok(await isPending(changed));
    waiting.abort();
    await changed;
  });
});

test("a thread that waits for role and seal is woken by them, and by nothing else", async () => {
  const memory = new SharedArrayBuffer(NODE_STATUS_BYTES);
  const [writer, reader] = [new NodeStatus(memory), new NodeStatus(memory)];
  const { signal } = new AbortController();
  const changed = reader.changed(reader.announcements, signal);
  writer.set("appliedIndex", 7);
  assert.ok(await isPending(changed));
  writer.set("unsealed", 1);
  await settles(changed);
  const again = reader.changed(reader.announcements, signal);
  assert.ok(await isPending(again), "once for each change");
  writer.setRole("leader");
  await settles(again);
});
