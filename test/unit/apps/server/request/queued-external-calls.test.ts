import assert from "node:assert/strict";
import { test } from "node:test";
import { QueuedExternalCalls } from "#apps/server/request/queued-external-calls.ts";
import type { ExternalCallConditions, ExternalCallRunner } from "#core/model/external-work.ts";
import type { OpenMount } from "#core/model/route.ts";
import { HANDLER_BYTES } from "#lib/queues/handler-queue.ts";
import { MemoryBudget } from "#lib/queues/memory-budget.ts";
import type { ExternalCall } from "#sdk/logical/effects/external-call.ts";
import { ManualAdmission } from "#test/http/manual-admission.ts";

test("a hung database that has filled the memory yields places to another mount, but keeps its renewals", async () => {
  // Room for 1,024 waiting calls.
  const host = new ManualAdmission(new MemoryBudget(16 * 2 ** 20));
  const slot = Promise.withResolvers<ExternalCall>();
  const slots: ExternalCallRunner = {
    holdReason: () => undefined,
    run: (_mount, _where, work, conditions) =>
      slot.promise.then((call) =>
        conditions?.clientWaitsMs?.() ? work(call) : Promise.reject(new Error("left")),
      ),
  };
  const calls = new QueuedExternalCalls(slots, host);
  async function unsent(count: number, accessor: string, more: ExternalCallConditions = {}): Promise<number> {
    const send = () =>
      calls
        .run({ entry: { accessor } } as OpenMount, { connection: "db" }, async () => "done", {
          clientWaitsMs: () => 60_000,
          ...more,
        })
        .catch(({ failure }) => failure);
    return (await Promise.all(Array.from({ length: count }, send))).filter((end) => end === "busy").length;
  }
  const ends = Promise.all([
    unsent(1030, "hung"),
    unsent(10, "hung", { purpose: "renew" }),
    unsent(228, "other"),
  ]);
  slot.resolve({} as ExternalCall);
  // The other mount takes places beyond the 4 calls that run and the 128 that are assured.
  assert.deepEqual(await ends, [6 + (228 - 4 - 128), 0, 0]);
  assert.deepEqual([host.longestLine, host.budget.usedBytes("work")], [undefined, 0]);
});

test("only as many clients as a connection has slots are passed on, and all are counted and served in order", async () => {
  const host = new ManualAdmission();
  const released = Promise.withResolvers<ExternalCall>();
  const passedOn: number[] = [];
  const calls = new QueuedExternalCalls(
    { holdReason: () => undefined, run: (_mount, _where, work) => work({} as ExternalCall) },
    host,
  );
  const numbers = Array.from({ length: 3000 }, (_, at) => at);
  const ends = numbers.map((at) =>
    calls.run(
      { entry: { accessor: "fleet" } } as OpenMount,
      { connection: "db", width: 7 },
      () => {
        passedOn.push(at);
        return released.promise;
      },
      { clientWaitsMs: () => 60_000 },
    ),
  );
  assert.deepEqual([passedOn.length, host.budget.usedBytes("work")], [7, numbers.length * HANDLER_BYTES]);
  released.resolve({} as ExternalCall);
  await Promise.all(ends);
  assert.deepEqual(passedOn, numbers);
});
