import assert from "node:assert/strict";
import { test } from "node:test";
import { QueuedExternalCalls } from "#apps/server/request/queued-external-calls.ts";
import type { ExternalCallConditions, ExternalCallRunner } from "#core/model/external-work.ts";
import type { OpenMount } from "#core/model/route.ts";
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
  assert.deepEqual(await ends, [6 + 100, 0, 0]);
  assert.deepEqual([host.longestLine, host.budget.usedBytes("work")], [undefined, 0]);
});
