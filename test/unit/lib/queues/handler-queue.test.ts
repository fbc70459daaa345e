import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { SharedSlots } from "#lib/base/shared-slots.ts";
import type { VaultError } from "#lib/base/vault-error.ts";
import { currentCaller, runForCaller } from "#lib/queues/current-caller.ts";
import { HandlerQueue } from "#lib/queues/handler-queue.ts";
import { MemoryBudget } from "#lib/queues/memory-budget.ts";
import { ManualAdmission } from "#test/http/manual-admission.ts";

function aQueue(budgetMib = 512) {
  const seen = { started: [] as string[], reasons: [] as string[], retries: [] as number[] };
  const host = new ManualAdmission(new MemoryBudget(budgetMib * 2 ** 20), {
    started: () => {},
    refused: (_, reason) => seen.reasons.push(reason),
  });
  const queue = new HandlerQueue(host, "key_use", 1, new SharedSlots(SharedSlots.forSlots(1)));
  const ends: (() => void)[] = [];
  let sent = 0;
  function send(count: number, mount = "a", untilMs = 90_000): void {
    for (let left = count; left > 0; left--) {
      const number = sent++;
      const work = (): Promise<void> => {
        seen.started.push(currentCaller().mount + number);
        return new Promise((end) => ends.push(end));
      };
      const remainingMs = (): number => Math.max(0, untilMs - host.monotonicMs());
      void runForCaller({ mount, remainingMs }, () =>
        queue
          .run(work)
          .catch(({ headers }: VaultError) => seen.retries.push(Number(headers?.["Retry-After"]))),
      );
    }
  }
  async function finish(count: number): Promise<void> {
    for (let left = count; left > 0; left--) {
      while (ends.length === 0) await setImmediate();
      ends.shift()?.();
    }
    await setImmediate();
  }
  return { host, queue, seen, send, finish };
}

test("work waits as long as its caller, and then returns its memory", async () => {
  const { host, seen, send, finish } = aQueue();
  send(1000);
  host.advanceMs(80_000);
  assert.deepEqual(seen.reasons, []);
  await finish(1000);
  host.advanceMs(250);
  assert.deepEqual([host.budget.usedBytes("work"), host.lines.size, host.isIdle], [0, 0, true]);
});

test("work leaves with its caller, and is rejected shortly before the caller's deadline", () => {
  const { host, seen, send } = aQueue();
  send(2, "a", 1000);
  send(1, "a", 1400);
  host.advanceMs(1000);
  assert.deepEqual(seen.reasons, ["abandoned", "timeout"]);
});

test("in a slow line, one caller that gives up lets the newest go first", async () => {
  const { host, seen, send, finish } = aQueue();
  send(2, "a", 1000);
  send(3);
  host.advanceMs(1000);
  host.advanceMs(250);
  await finish(2);
  assert.equal(seen.started[1], "a4");
});

test("a mount does not wait behind the burst of another", async () => {
  const { seen, send, finish } = aQueue();
  send(100);
  send(1, "b");
  await finish(2);
  assert.equal(seen.started[1], "b100");
});

test("the logins that a mount has started find a place although waiting logins fill their memory", () => {
  const { host, seen, send } = aQueue(100);
  host.budget.take("work", 75 * 2 ** 20);
  send(258);
  assert.deepEqual(seen.reasons, ["memory"]);
});

test("background work outlives the client that started it", async () => {
  const { queue, send, finish } = aQueue();
  send(1);
  const started = runForCaller({ mount: "a", remainingMs: () => 0 }, async () => ({
    job: queue.run(async () => "done"),
  }));
  await finish(1);
  assert.equal(await (await started).job, "done");
});

for (const [waitedMs, expected] of [
  [1000, [2, 3]],
  [12_000, [6, 12]],
  [80_000, [10, 20]],
] as const) {
  test(`Retry-After is spread over ${expected.join(" to ")} s after a wait of ${waitedMs} ms`, async (t) => {
    const draws = [0, 0.999];
    const { host, seen, send } = aQueue();
    send(3, "a", waitedMs + 1);
    const random = t.mock.method(Math, "random", () => draws.shift());
    host.advanceMs(waitedMs);
    random.mock.restore();
    await setImmediate();
    assert.deepEqual(seen.retries, expected);
  });
}
