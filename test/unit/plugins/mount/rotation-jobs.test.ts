import assert from "node:assert/strict";
import { test } from "node:test";
import { RotationJobs } from "#plugins/mount/rotation-jobs.ts";

const WANTED = {
  path: "config/root",
  cron: "",
  windowSeconds: 0,
  periodSeconds: 60,
  policy: "",
  firstAtMs: 0,
};
const START_MS = Date.UTC(2027, 0, 1, 12);

/** Jobs on a clock and a storage of the test's own. */
function plugin(stored = new Map<string, Uint8Array>()) {
  const clock = { nowMs: START_MS };
  const storage = {
    get: (key: string) => stored.get(key),
    put: async (key: string, value: Uint8Array) => void stored.set(key, value),
    delete: async (key: string) => void stored.delete(key),
    list: async () => [...stored.keys()],
  };
  const jobs = new RotationJobs({ storage, wallMs: () => clock.nowMs });
  const dueAfter = async (seconds: number) => {
    clock.nowMs = START_MS + seconds * 1000;
    return (await jobs.due()).length > 0;
  };
  return { jobs, dueAfter, stored };
}

async function settleDue(jobs: RotationJobs, isChanged: boolean): Promise<void> {
  for (const job of await jobs.due())
    await jobs.commitOutcome(job, isChanged ? jobs.changedNow(job) : undefined);
}

test("a credential is due after its period, and again after each change", async () => {
  const { jobs, dueAfter } = plugin();
  await jobs.register(WANTED);
  assert.deepEqual([await dueAfter(59), await dueAfter(60)], [false, true]);
  await settleDue(jobs, true);
  assert.deepEqual([await dueAfter(119), await dueAfter(120)], [false, true]);
});

test("a change that failed is tried again, later each time", async () => {
  const { jobs, dueAfter } = plugin();
  await jobs.register(WANTED);
  assert.ok(await dueAfter(60));
  await settleDue(jobs, false);
  assert.deepEqual([await dueAfter(69), await dueAfter(70)], [false, true]);
  await settleDue(jobs, false);
  assert.deepEqual([await dueAfter(89), await dueAfter(90)], [false, true]);
});

test("past its window a change waits for the next time of its schedule", async () => {
  const { jobs, dueAfter } = plugin();
  const hour = 3600;
  await jobs.register({ ...WANTED, periodSeconds: 0, cron: "0 13 * * *", windowSeconds: hour });
  assert.ok(await dueAfter(2 * hour - 5));
  await settleDue(jobs, false);
  assert.deepEqual([await dueAfter(2 * hour + 10), await dueAfter(25 * hour)], [false, true]);
});

test("after an outage, a change waits for the next open window", async () => {
  const { jobs, dueAfter } = plugin();
  const hour = 3600;
  await jobs.register({ ...WANTED, periodSeconds: 0, cron: "0 13 * * *", windowSeconds: hour });
  assert.deepEqual([await dueAfter(5 * hour), await dueAfter(73.5 * hour)], [false, true]);
});

test("the next leader's plugin finds the jobs of the last one", async () => {
  const { jobs, stored } = plugin();
  const { id } = await jobs.register(WANTED);
  const next = plugin(stored);
  assert.equal((await next.jobs.find("config/root"))?.id, id);
  await next.jobs.deregister("config/root");
  assert.equal(stored.size, 0);
});

test("a schedule that the plugin changes while it is asked stays", async () => {
  const { jobs, dueAfter } = plugin();
  await jobs.register(WANTED);
  assert.ok(await dueAfter(60));
  const [asked] = await jobs.due();
  assert.ok(asked);
  await jobs.register({ ...WANTED, periodSeconds: 600 });
  await jobs.commitOutcome(asked, jobs.changedNow(asked));
  assert.deepEqual([await dueAfter(659), await dueAfter(660)], [false, true]);
});

for (const [what, wanted, reason] of [
  ["no schedule", { periodSeconds: 0 }, /requires rotation_schedule or rotation_period/],
  ["two schedules", { cron: "0 1 * * *" }, /mutually exclusive/],
  ["no path", { path: "" }, /requires the path/],
  ["a policy", { policy: "often" }, /rotation policy "often" does not exist/],
] as const) {
  test(`rejected: ${what}`, async () => {
    await assert.rejects(plugin().jobs.register({ ...WANTED, ...wanted }), reason);
  });
}
