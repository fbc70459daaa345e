import assert from "node:assert/strict";
import { test } from "node:test";
import { unthrottled } from "#lib/queues/throttling.ts";

/** @returns the last status, and the number of requests */
async function ask(throttled: number, retryAfter: string | undefined, signal?: AbortSignal) {
  let sent = 0;
  const send = async () => ({ status: ++sent > throttled ? 200 : 429 });
  return [(await unthrottled(send, () => retryAfter, signal)).status, sent];
}

test("a throttled request is repeated", async () => assert.deepEqual(await ask(2, "0"), [200, 3]));

test("a server that keeps throttling gets ten requests", async () => {
  assert.deepEqual(await ask(99, "0"), [429, 10]);
});

for (const retryAfter of [undefined, "soon", "-1", "11"])
  test(`a 429 with Retry-After: ${retryAfter} is final`, async () => {
    assert.deepEqual(await ask(1, retryAfter), [429, 1]);
  });

test("an aborted caller gets the 429 without waiting", async () => {
  assert.deepEqual(await ask(1, "9", AbortSignal.abort()), [429, 1]);
});
