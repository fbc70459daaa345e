// Durable jobs of engines: a request records them, the leader runs them, and an unmount deletes them.
import assert from "node:assert/strict";
import { test } from "node:test";
import { MountJobs } from "#core/jobs/mount-jobs.ts";
import { JobPostponed } from "#core/state/job-record.ts";
import { defineEngine } from "#sdk/logical/engine.ts";
import { definePath, reads, writes } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";

const countRecord = jsonRecord<{ count: number }>("test-count", 1);
const STEPS = 3;

const counting = defineEngine<null>({
  type: "counting",
  kind: "secret",
  open: () => null,
  paths: [
    definePath<null>()({
      pattern: "count",
      summary: "Counts, in a job.",
      operations: {
        read: reads((_engine, { storage }) => ({ data: { ...storage.read(countRecord, "count") } })),
        update: writes((_engine, call) => ({
          data: { begins: call.beginJob("count", { at: 0 }) },
        })),
      },
    }),
  ],
  jobs: [
    {
      name: "count",
      step(_engine, { storage }, { at }) {
        const { count } = storage.read(countRecord, "count") ?? { count: 0 };
        storage.write(countRecord, "count", { count: count + 1 });
        return Number(at) + 1 < STEPS ? { at: Number(at) + 1 } : undefined;
      },
    },
  ],
});

const withCounting = () => aCore({ engines: [counting], mounts: [{ path: "counting/", type: "counting" }] });
const hasNoJobs = (core: TestCore) => () => core.store.allKeys("job/").length === 0;

test("the next leader does what was begun, once, and then it may begin again", async () => {
  const core = await withCounting();
  assert.equal((await core.post("counting/count")).data.begins, true);
  assert.equal((await core.post("counting/count")).data.begins, false);
  const next = await core.restarted();
  next.startLeaderTasks();
  await next.until(hasNoJobs(next), "the job has ended");
  assert.equal((await next.get("counting/count")).data.count, STEPS);
  assert.equal((await next.post("counting/count")).data.begins, true);
  await next.until(hasNoJobs(next), "the second job has ended");
  await next.stopLeaderTasks();
  assert.equal((await next.get("counting/count")).data.count, 2 * STEPS);
});

test("a job is deleted with its mount, and waits while the mount is unavailable", async () => {
  const { thread } = await withCounting();
  const entry = thread.mounts.at("root", "counting/");
  const state = { namespace: "root", accessor: "counting_1", name: "count", state: {} };
  const job = { kind: "mount-job", state, startedAtMs: 0, steps: 0 };
  const stepWith = (found: typeof entry) => {
    const jobs = new MountJobs({ cache: thread.cache, byAccessor: () => found, findMount: () => undefined });
    return thread.transactor.run((transaction) => jobs.step(job, transaction));
  };
  assert.equal((await stepWith(undefined)).result, undefined);
  await assert.rejects(stepWith(entry), JobPostponed);
});
