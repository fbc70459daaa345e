// Each `lead` is a new leader on the same stored state. Work that never returns stands for a crash.
import assert from "node:assert/strict";
import { test } from "node:test";
import { CrashGuard, SUSPECTS_KEY, suspectsRecord } from "#core/jobs/crash-guard.ts";
import { blameCurrentWork, RunningWork } from "#core/jobs/running-work.ts";
import { encodeMarks, WorkReports } from "#core/jobs/work-report.ts";
import { SET_ASIDE, type Work } from "#core/state/work-guard.ts";
import { aCore } from "#test/core-harness/a-core.ts";

const { signal } = new AbortController();
const lease = (id: string): Work => ({ id, name: () => ({ subject: id }) });
const POISON = lease("poison");

async function aCluster() {
  const core = await aCore();
  const { clock, node, thread } = core;
  const reports = new WorkReports(WorkReports.memory());
  const members = { areWhole: true };
  const wait = (ms: number) => node.turns.during(clock.pause(ms));
  let leaders = 0;
  function lead() {
    clock.advanceSeconds(2);
    const member = ++leaders;
    const memory = RunningWork.memory();
    const crashGuard = new CrashGuard({
      cache: thread.cache,
      status: node.status,
      transactor: thread.transactor,
      logger: core.logger,
      pause: clock.pause,
      logTimeMs: () => clock.logTimeMs(),
      monotonicMs: () => clock.monotonicMs(),
      memory,
      canSpareLeader: async () => members.areWhole,
      takeReport: () => reports.take(),
    });
    const guard = crashGuard.guardOf("task");
    /** Starts work that does not return. @returns whether it was allowed to */
    const start = async (work: Work, body = () => {}): Promise<boolean> => {
      const started = Promise.withResolvers<boolean>();
      const hang = () => {
        body();
        started.resolve(true);
        return new Promise(() => {});
      };
      const run = guard.run([work], hang, signal).then(() => false);
      const isStarted = await node.turns.during(Promise.race([started.promise, run]));
      await wait(300);
      return isStarted;
    };
    /** @returns how long it waited; `undefined`: it was set aside */
    const waitOf = async (work: Work, task = "task"): Promise<number | undefined> => {
      const askedAtMs = clock.monotonicMs();
      const body = async () => Math.round((clock.monotonicMs() - askedAtMs) / 100) * 100;
      const outcome = await node.turns.during(crashGuard.guardOf(task).run([work], body, signal));
      await wait(300);
      return outcome === SET_ASIDE ? undefined : outcome;
    };
    const report = (atMs = clock.logTimeMs()): void =>
      reports.add(member, encodeMarks(RunningWork.read(memory)), atMs);
    const named = (): string[] => crashGuard.setAside.map(({ subject }) => subject);
    return { guard, blame: () => blameCurrentWork(memory), start, waitOf, report, named };
  }
  /** A leader reports a crash in the work, and stays away. @returns the next leader */
  async function crashIn(...all: Work[]) {
    const failed = lead();
    for (const work of all) assert.ok(await failed.start(work));
    failed.report();
    members.areWhole = false;
    return lead();
  }
  const suspects = () => {
    thread.cache.refresh();
    return thread.cache.read(suspectsRecord, SUSPECTS_KEY).value?.suspects ?? [];
  };
  return { core, suspects, members, lead, crashIn };
}

test("ordinary work costs no write", async () => {
  const { core, lead } = await aCluster();
  const before = core.node.status.get("appliedIndex");
  assert.equal(await lead().waitOf(lease("a")), 0);
  assert.equal(core.node.status.get("appliedIndex"), before);
});

test("kills delay no work", async () => {
  const { members, lead } = await aCluster();
  members.areWhole = false;
  for (let kills = 0; kills < 4; kills++) assert.ok(await lead().start(lease("slow")));
  assert.equal(await lead().waitOf(lease("slow")), 0);
});

test("work that has crashed a leader is named, and waits until the cluster can spare a node", async () => {
  const { core, members, crashIn } = await aCluster();
  const leader = await crashIn(POISON);
  core.clock.advanceSeconds(86_400);
  assert.equal(await leader.waitOf(POISON), undefined);
  assert.deepEqual(leader.named(), ["poison"]);
  members.areWhole = true;
  assert.equal(await leader.waitOf(POISON), 0);
});

test("a suspect that returns is cleared", async () => {
  const { members, suspects, crashIn } = await aCluster();
  const leader = await crashIn(POISON);
  members.areWhole = true;
  await leader.waitOf(POISON);
  assert.deepEqual([leader.named(), suspects()], [[], []]);
});

test("a later leader knows the suspects", async () => {
  const { lead, crashIn } = await aCluster();
  await (await crashIn(POISON)).waitOf(POISON);
  assert.equal(await lead().waitOf(POISON), undefined);
});

test("other items of the task wait at most 8 seconds for the crashed node", async () => {
  const { crashIn } = await aCluster();
  const leader = await crashIn(POISON);
  assert.equal(await leader.waitOf(lease("sibling")), 6000);
  assert.equal(await leader.waitOf(lease("another")), 0);
});

test("other items of the task do not wait once the crashed node is back", async () => {
  const { members, crashIn } = await aCluster();
  const leader = await crashIn(POISON);
  members.areWhole = true;
  assert.equal(await leader.waitOf(lease("sibling")), 0);
});

test("other tasks do not wait for the crashed node", async () => {
  const { crashIn } = await aCluster();
  assert.equal(await (await crashIn(POISON)).waitOf(POISON, "another task"), 0);
});

test("the delay grows with each crash, and a new leader does not restart it", async () => {
  const { core, members, lead, crashIn } = await aCluster();
  let leader = await crashIn(POISON);
  members.areWhole = true;
  assert.ok(await leader.start(POISON));
  for (const seconds of [30, 60, 120, 240, 480, 960, 1920, 3840, 7200, 7200]) {
    leader.report();
    assert.equal(await lead().start(POISON), false);
    core.clock.advanceSeconds(seconds - 10);
    leader = lead();
    assert.equal(await leader.start(POISON), false, `before ${seconds} s`);
    core.clock.advanceSeconds(10);
    assert.equal(await leader.start(POISON), true, `after ${seconds} s`);
  }
});

test("a slow suspect delays the next one by a second", async () => {
  const { members, crashIn } = await aCluster();
  const leader = await crashIn(lease("first"), lease("second"));
  members.areWhole = true;
  await leader.start(lease("first"));
  assert.equal(await leader.waitOf(lease("second")), 700);
});

test("a report that an earlier leader has counted is not counted again", async () => {
  const { core, suspects, lead } = await aCluster();
  const failed = lead();
  await failed.start(POISON);
  const crashedAtMs = core.clock.logTimeMs();
  for (const skewMs of [0, 200]) {
    failed.report(crashedAtMs + skewMs);
    await lead().waitOf(lease("other"));
  }
  assert.deepEqual(
    suspects().map(([, { crashes }]) => crashes),
    [1],
  );
});

test("an uncaught error blames only the work in which it arose", async () => {
  const { lead } = await aCluster();
  const failed = lead();
  await failed.start(lease("innocent"));
  await failed.start(POISON, failed.blame);
  failed.report();
  const leader = lead();
  await leader.waitOf(lease("other"));
  assert.deepEqual([lease("innocent"), POISON].map(leader.guard.isSuspect), [false, true]);
});

test("an uncaught error outside all work blames none", async () => {
  const { members, lead } = await aCluster();
  const failed = lead();
  await failed.start(lease("innocent"));
  failed.blame();
  failed.report();
  members.areWhole = false;
  assert.equal(await lead().waitOf(lease("innocent")), 0);
});

test("a former leader starts no work", async () => {
  const { core, lead } = await aCluster();
  const leader = lead();
  core.consensus.stepDown();
  assert.equal(await leader.waitOf(lease("a")), undefined);
});
