import assert from "node:assert/strict";
import { test } from "node:test";
import { SharedSlots } from "#lib/base/shared-slots.ts";
import { WorkQueue } from "#sdk/framework/work-queue.ts";

/** @param overloadMs 0: there is always more work than can be done */
function aQueue(overloadMs: number, maxWaiting = 10) {
  const queue = new WorkQueue({ slots: SharedSlots.forSlots(1), maxWaiting, what: "works", overloadMs });
  const begun: string[] = [];
  const first = Promise.withResolvers<void>();
  const run = (name: string, until?: Promise<void>) =>
    queue.run(async () => {
      begun.push(name);
      await until;
    });
  return { begun, run, first };
}

for (const [what, overloadMs, order] of [
  ["what can be done is done in the order of asking", 60_000, "abcd"],
  ["of more than that every other turn is for the newest, whose client still waits", -1, "abdc"],
] as const) {
  test(what, async () => {
    const { begun, run, first } = aQueue(overloadMs);
    const all = [run("a", first.promise)];
    await new Promise((resolve) => setImmediate(resolve));
    all.push(run("b"), run("c"), run("d"));
    first.resolve();
    await Promise.all(all);
    assert.equal(begun.join(""), order);
  });
}

test("clients that come back again and again keep nobody waiting forever", async () => {
  const { run } = aQueue(-1);
  const served = Array.from({ length: 8 }, () => 0);
  let left = 200;
  await Promise.all(
    served.map(async (_, client) => {
      while (left-- > 0) {
        await run("");
        served[client] = (served[client] ?? 0) + 1;
      }
    }),
  );
  assert.ok(Math.min(...served) > 10, served.join(" "));
});

test("in a full queue the newest takes the place of the oldest, once that has waited for long", async () => {
  const { begun, run, first } = aQueue(-1, 2);
  const running = run("a", first.promise);
  await new Promise((resolve) => setImmediate(resolve));
  const displaced = assert.rejects(run("b"), { code: "too_many_requests" });
  const taken = run("c");
  await displaced;
  first.resolve();
  await Promise.all([running, taken]);
  assert.equal(begun.join(""), "ac");
});
