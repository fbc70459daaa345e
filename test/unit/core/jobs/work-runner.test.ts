import assert from "node:assert/strict";
import { test } from "node:test";
import { WorkRunner } from "#core/jobs/work-runner.ts";
import { UNGUARDED, type WorkGuard } from "#core/state/work-guard.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import { aCore } from "#test/core-harness/a-core.ts";

const named = (group: string, count: number) => Array.from({ length: count }, (_, at) => `${group}/${at}`);

/** Items are named `GROUP/NUMBER`, and are due until `perform` returns. */
async function running(
  ids: string[],
  perform: (id: string) => Promise<unknown>,
  guard: WorkGuard = UNGUARDED,
) {
  const { clock, node, thread, logger } = await aCore();
  const due = new Set(ids);
  const anticipated: string[] = [];
  const abandoned: string[] = [];
  const itemOf = (id: string) => ({
    id,
    group: id.split("/")[0] ?? "",
    isUrgent: id.startsWith("forced"),
    abandon: id.startsWith("forced") ? async () => void abandoned.push(due.delete(id) ? id : "") : undefined,
    name: () => ({ subject: id }),
  });
  const runner = new WorkRunner(
    { cache: thread.cache, logger, monotonicMs: () => clock.monotonicMs(), pause: clock.pause },
    {
      name: "an item",
      everyMs: 1000,
      watches: { area: "guard" },
      limits: { perQueue: 4, perGroup: 2 },
      retry: { firstMs: 1000, maxMs: 4000 },
      queues: async () => [{ id: "queue", pages: () => [[...due].sort().map(itemOf)] }],
      perform: ([{ id }]) => perform(id).then(() => void due.delete(id)),
      anticipate: async ({ id }) => void anticipated.push(id),
    },
  );
  // After the caller has the result, which its `perform` may use.
  void clock.pause(1).then(() => runner.start(guard));
  const pass = (ms: number) => node.turns.during(clock.pause(ms));
  return {
    due,
    anticipated,
    abandoned,
    pass,
    pause: clock.pause,
    [Symbol.dispose]: () => void runner.stop(),
  };
}

const never = () => new Promise(() => {});
const outage = () => Promise.reject(new EgressError("unreachable", "no route"));

test("items overtake a slow group within seconds", async () => {
  using work = await running([...named("slow", 50), "small/0"], async (id) => id === "small/0" || never());
  await work.pass(1100);
  assert.equal(work.due.has("small/0"), false);
});

test("each waiting item is anticipated once, even if slow groups fill the queue", async () => {
  const ids = [...named("a", 3), ...named("b", 3), ...named("c", 3)];
  using work = await running(ids, never);
  await work.pass(5000);
  assert.deepEqual(work.anticipated.toSorted(), ids);
});

test("a fast backlog is not anticipated", async () => {
  using work = await running(named("fast", 200), async () => {});
  await work.pass(1100);
  assert.deepEqual([work.due.size, work.anticipated], [0, []]);
});

test("one stuck item does not slow its group", async () => {
  using work = await running(named("role", 200), async (id) => id === "role/0" && never());
  await work.pass(1100);
  assert.deepEqual([...work.due], ["role/0"]);
});

test("an urgent item starts although the queue is full", async () => {
  using work = await running(
    [...named("g", 2), ...named("h", 2)],
    async (id) => id === "forced/0" || never(),
  );
  await work.pass(100);
  work.due.add("forced/0");
  await work.pass(1100);
  assert.equal(work.due.has("forced/0"), false);
});

test("during an outage, one item probes at growing intervals, and all stay due", async () => {
  let attempts = 0;
  using work = await running(named("role", 20), () => outage().finally(() => attempts++));
  await work.pass(100);
  attempts = 0;
  await work.pass(20_000);
  assert.deepEqual([attempts, work.due.size], [4, 20]);
});

test("an item about which the system never responds does not block the others", async () => {
  using work = await running(named("role", 20), async (id) => id === "role/0" && outage());
  await work.pass(4000);
  assert.deepEqual([...work.due], ["role/0"]);
});

test("items that time out do not block a later one", async () => {
  using work = await running(
    named("silent", 2),
    async (id) => id === "then/0" || work.pause(3000).then(outage),
  );
  await work.pass(4500);
  work.due.add("then/0");
  await work.pass(2000);
  assert.deepEqual([...work.due], named("silent", 2));
});

test("a forced item is abandoned only if it has crashed a leader itself", async () => {
  const guard = { ...UNGUARDED, isSuspect: ({ id }: { id: string }) => id === "forced/0" };
  using work = await running(named("forced", 2), async () => {}, guard);
  await work.pass(100);
  assert.deepEqual([work.due.size, work.abandoned], [0, ["forced/0"]]);
});
