// The hold on a restored copy and an operator's pause each stop the tasks that declare it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { LeaderTaskRunner, type Stop } from "#apps/server/request/leader-task-runner.ts";
import { pause } from "#apps/server/system-clock.ts";
import { UNGUARDED } from "#core/state/work-guard.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { until } from "#test/until.ts";

async function leaderWith(hold: { reason: string | undefined; isPaused?: boolean }) {
  const core = await aCore({});
  const running = new Set<string>();
  const task = (name: string, stoppedBy: Stop[]) => ({
    name,
    stoppedBy,
    task: { start: () => void running.add(name), stop: async () => void running.delete(name) },
  });
  const { barrier, cache } = core.thread;
  const runner = new LeaderTaskRunner({
    thread: { status: core.node.status, barrier, cache, pause, logger: core.logger },
    tasks: [task("external", ["hold", "pause"]), task("internal", [])],
    crashGuard: { guardOf: () => UNGUARDED },
    isPaused: () => hold.isPaused === true,
    copyReason: () => hold.reason,
  });
  const runs = (name: string) => until(`${name} runs`, async () => running.has(name) || undefined);
  return { running, runs, cache, logger: core.logger, [Symbol.asyncDispose]: () => runner.close() };
}

test("a task with external effects waits for the release", async () => {
  const hold: { reason: string | undefined } = { reason: "restored" };
  await using leader = await leaderWith(hold);
  await leader.runs("internal");
  assert.deepEqual([...leader.running], ["internal"]);
  hold.reason = undefined;
  await leader.runs("external");
});

test("a running task is stopped before it can read restored data", async () => {
  const hold: { reason: string | undefined } = { reason: undefined };
  await using leader = await leaderWith(hold);
  await leader.runs("external");
  hold.reason = "restored";
  leader.cache.clear();
  assert.deepEqual([...leader.running], ["internal"]);
});

test("a brief hold, as during the restore of the cluster's own snapshot, is not logged", async () => {
  const hold: { reason: string | undefined } = { reason: "restored" };
  await using leader = await leaderWith(hold);
  await leader.runs("internal");
  hold.reason = undefined;
  await leader.runs("external");
  assert.doesNotMatch(JSON.stringify(leader.logger.lines), /restored|hold/);
});

test("a node that is paused at its start runs only the tasks that serving needs", async () => {
  await using leader = await leaderWith({ reason: undefined, isPaused: true });
  await leader.runs("internal");
  assert.deepEqual([...leader.running], ["internal"]);
});
