import assert from "node:assert/strict";
import { test } from "node:test";
import { generateRsaOnPool } from "#lib/crypto/rsa-generation.ts";
import { KeyWorkQueue } from "#sdk/framework/key-work-queue.ts";

/** Work that ends on demand and counts how much of it runs at a time. */
class Works {
  running = 0;
  most = 0;
  readonly started: number[] = [];
  readonly #ends: (() => void)[] = [];

  readonly make = (number: number) => async (): Promise<number> => {
    this.running++;
    this.most = Math.max(this.most, this.running);
    this.started.push(number);
    await new Promise<void>((resolve) => this.#ends.push(resolve));
    this.running--;
    return number;
  };

  async endAll(count: number): Promise<void> {
    for (let ended = 0; ended < count;) {
      const end = this.#ends.shift();
      if (end) ended++;
      end?.();
      await new Promise((resolve) => setImmediate(resolve));
    }
  }
}

test("private keys are used one after the other on a thread, in the order of asking", async () => {
  const queue = new KeyWorkQueue(KeyWorkQueue.slotsFor(2, 4));
  const works = new Works();
  const results = Array.from({ length: 20 }, (_, at) => queue.use(works.make(at)));
  await works.endAll(20);
  const expected = Array.from({ length: 20 }, (_, at) => at);
  assert.deepEqual(await Promise.all(results), expected);
  assert.deepEqual(works.started, expected);
  assert.equal(works.most, 1);
});

test("threads share the slots of the process", async () => {
  for (const expected of [1, 2]) {
    const slots = KeyWorkQueue.slotsFor(expected, 1);
    const threads = Array.from({ length: 4 }, () => new KeyWorkQueue(slots));
    const works = new Works();
    const results = threads.flatMap((thread, at) => [thread.use(works.make(at)), thread.use(works.make(at))]);
    await works.endAll(8);
    await Promise.all(results);
    assert.equal(works.most, expected);
  }
});

test("threads make as many keys at a time as there are slots", async () => {
  for (const expected of [1, 4]) {
    const slots = KeyWorkQueue.slotsFor(1, expected);
    const works = new Works();
    const results = Array.from({ length: 6 }, (_, at) => new KeyWorkQueue(slots).make(works.make(at)));
    await works.endAll(6);
    await Promise.all(results);
    assert.equal(works.most, expected);
  }
});

test("beside requests one key is made at a time", async () => {
  const slots = KeyWorkQueue.slotsFor(2, 4);
  const options = { generateRsa: generateRsaOnPool, isBusy: () => true };
  const works = new Works();
  const results = Array.from({ length: 6 }, (_, at) => new KeyWorkQueue(slots, options).make(works.make(at)));
  await works.endAll(6);
  await Promise.all(results);
  assert.equal(works.most, 1);
});

test("making keys, which takes seconds, holds up nobody who uses one", async () => {
  const queue = new KeyWorkQueue(KeyWorkQueue.slotsFor(1, 1));
  const slow = new Works();
  const made = queue.make(slow.make(0));
  assert.equal(await queue.use(async () => "signed"), "signed");
  await slow.endAll(1);
  await made;
});

test("no key is made for a client that has left while it waited", async () => {
  const queue = new KeyWorkQueue(KeyWorkQueue.slotsFor(1, 1));
  const works = new Works();
  let leftMs = 1000;
  const all = [0, 1].map((at) => queue.make(works.make(at), { remainingMs: () => leftMs }));
  while (works.started.length === 0) await new Promise((resolve) => setImmediate(resolve));
  leftMs = 0;
  const results = Promise.allSettled(all);
  await works.endAll(1);
  assert.deepEqual(
    (await results).map(({ status }) => status),
    ["fulfilled", "rejected"],
  );
  assert.deepEqual(works.started, [0]);
});

test("a burst waits; failed work fails alone and frees its slot", async () => {
  const queue = new KeyWorkQueue(KeyWorkQueue.slotsFor(1, 1));
  const works = new Works();
  const accepted = Array.from({ length: 600 }, (_, at) => [
    queue.use(works.make(at)),
    queue.make(works.make(at)),
  ]).flat();
  await works.endAll(1200);
  await Promise.all(accepted);
  await assert.rejects(
    queue.use(() => Promise.reject(new Error("no such key"))),
    /no such key/,
  );
  assert.equal(await queue.use(async () => 2), 2);
});
