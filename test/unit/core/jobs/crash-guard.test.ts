// Each `lead` is a new leader on the same stored state. Work that never returns stands for a crash.
import assert from "node:assert/strict";
import { test } from "node:test";
import { CrashGuard } from "#core/jobs/crash-guard.ts";
import { blameCurrentWork, RunningWork } from "#core/jobs/running-work.ts";
import { SUSPECTS_KEY, suspectsRecord } from "#core/jobs/suspects.ts";
import { encodeMarks, WorkReports } from "#core/jobs/work-report.ts";
import { SET_ASIDE, type Work } from "#core/state/work-guard.ts";
import { aCore } from "#test/core-harness/a-core.ts";

async function aCluster() {
  const core = await aCore();
  const { clock, node, thread } = core;
  const reports = new WorkReports(WorkReports.memory());
  const members = { areWhole: true, servingForMs: new Map<number, number>() };
  const wait = (ms: number) => node.turns.during(clock.pause(ms));
  let origins = 0;
  const lease = (id: string, family = id, dueAtMs = clock.logTimeMs()): Work => ({
    id,
    family,
    dueAtMs,
    name: () => ({ subject: id }),
  });
  async function lead() {
    clock.advanceSeconds(1);
    const member = ++origins;
    const memory = RunningWork.memory();
    const crashGuard = new CrashGuard({
      cache: thread.cache,
      status: node.status,
      transactor: thread.transactor,
      logger: core.logger,
      pause: clock.pause,
      logTimeMs: () => clock.logTimeMs(),
      monotonicMs: () => clock.monotonicMs(),
      self: { member, origin: member },
      memory,
      survey: async () => ({ canSpareLeader: members.areWhole, servingForMs: members.servingForMs }),
      takeReport: () => reports.take(),
    });
    await crashGuard.begin();
    await wait(100);
    const guard = crashGuard.guardOf("task", false);
    /** Starts work that does not return. @returns whether it was allowed to */
    const start = async (work: Work, body = () => {}): Promise<boolean> => {
      const started = Promise.withResolvers<boolean>();
      const run = guard.run([work], () => {
        body();
        started.resolve(true);
        return new Promise(() => {});
      });
      const isStarted = await node.turns.during(Promise.race([started.promise, run.then(() => false)]));
      await wait(300);
      return isStarted;
    };
    const runs = async (work: Work): Promise<boolean> => {
      const outcome = await node.turns.during(guard.run([work], async () => {}));
      await wait(300);
      return outcome !== SET_ASIDE;
    };
    const report = (atMs = clock.logTimeMs()): void =>
      reports.add(member, encodeMarks(RunningWork.read(memory)), atMs);
    const named = (): string[] => crashGuard.setAside.map(({ subject }) => subject);
    const leave = () => node.turns.during(crashGuard.setLeaving(true));
    const blame = (): void => blameCurrentWork(memory);
    return { guard, leave, blame, start, runs, report, named };
  }
  /** Leaders are killed during the work until one does not start it. @returns their number, and that leader */
  async function killDuring(next: () => Work) {
    for (let kills = 0; kills < 20; kills++) {
      const leader = await lead();
      if (!(await leader.start(next()))) return { kills, leader };
    }
    return assert.fail("the work is never set aside");
  }
  /** Passes the time in both clocks. */
  const pass = async (seconds: number): Promise<void> => {
    clock.advanceSeconds(seconds);
    await wait(Math.min(seconds, 10) * 1000);
  };
  const stored = () => {
    thread.cache.refresh();
    const {
      running = [],
      suspects = [],
      families = [],
    } = thread.cache.read(suspectsRecord, SUSPECTS_KEY).value ?? {};
    return [...running, ...suspects, ...families];
  };
  return { core, stored, members, lease, lead, killDuring, pass };
}

test("work that became due under this leader costs no write", async () => {
  const { core, lead, lease } = await aCluster();
  const leader = await lead();
  const before = core.node.status.get("appliedIndex");
  assert.ok(await leader.runs(lease("a")));
  assert.equal(core.node.status.get("appliedIndex"), before);
});

test("inherited work leaves no record once it is done", async () => {
  const { stored, lead, lease } = await aCluster();
  const inherited = lease("a");
  assert.ok(await (await lead()).runs(inherited));
  assert.deepEqual(stored(), []);
});

test("after a lost leader, inherited work waits for seconds, and new work does not", async () => {
  const { members, lead, lease, pass } = await aCluster();
  const inherited = lease("a");
  members.areWhole = false;
  const leader = await lead();
  assert.deepEqual([await leader.runs(inherited), await leader.runs(lease("b"))], [false, true]);
  assert.deepEqual(leader.named(), []);
  await pass(9);
  assert.ok(await leader.runs(inherited));
});

test("inherited work starts as soon as the lost member is back", async () => {
  const { members, lead, lease, pass } = await aCluster();
  const inherited = lease("a");
  members.areWhole = false;
  const leader = await lead();
  members.areWhole = true;
  await pass(1);
  assert.ok(await leader.runs(inherited));
});

test("work that was recorded when one machine was lost is retried within seconds", async () => {
  const { members, lead, lease, pass } = await aCluster();
  const work = lease("a");
  await (await lead()).start(work);
  members.areWhole = false;
  const leader = await lead();
  await pass(9);
  assert.ok(await leader.runs(work));
});

test("work that kills each leader is named, and other work continues", async () => {
  const { killDuring, lease } = await aCluster();
  const [poison, sibling] = [lease("poison", "role"), lease("sibling", "role")];
  const { kills, leader } = await killDuring(() => poison);
  assert.equal(kills, 2);
  assert.ok(await leader.runs(sibling));
  assert.deepEqual(leader.named(), ["poison"]);
});

test("a step-down does not count as a crash", async () => {
  const { members, lead, lease } = await aCluster();
  const slow = lease("slow");
  for (let member = 1; member <= 4; member++) {
    assert.ok(await (await lead()).start(slow));
    members.servingForMs.set(member, 60_000);
  }
});

test("a leader that stops on purpose leaves no suspect, and nothing waits for it", async () => {
  const { members, lead, lease } = await aCluster();
  const slow = lease("slow");
  for (let restarts = 0; restarts < 4; restarts++) {
    const leader = await lead();
    assert.ok(await leader.start(slow));
    await leader.leave();
    members.areWhole = false;
  }
});

test("an uncaught error outside all work delays that work by seconds at most", async () => {
  const { members, lead, lease, pass } = await aCluster();
  const failed = await lead();
  const innocent = lease("innocent");
  await failed.start(innocent);
  failed.blame();
  failed.report();
  members.areWhole = false;
  const leader = await lead();
  await pass(9);
  assert.ok(await leader.runs(innocent));
});

test("after kills, work stops waiting for a member that is gone, if another node serves", async () => {
  const { members, killDuring, lease, pass } = await aCluster();
  const innocent = lease("innocent");
  const { leader } = await killDuring(() => innocent);
  members.areWhole = false;
  members.servingForMs.set(99, 1);
  await pass(300);
  assert.equal(await leader.runs(innocent), false);
  await pass(30);
  assert.ok(await leader.runs(innocent));
});

test("the delay grows with each crash, and a new leader does not restart it", async () => {
  const { killDuring, lead, lease, pass } = await aCluster();
  const poison = lease("poison");
  await killDuring(() => poison);
  for (const seconds of [30, 120, 480, 1920, 7680, 7680]) {
    await pass(seconds - 5);
    const leader = await lead();
    assert.equal(await leader.start(poison), false, `before ${seconds} s`);
    await pass(5);
    assert.equal(await leader.start(poison), true, `after ${seconds} s`);
    await lead();
    await pass(0.1);
  }
});

test("a suspect is not retried on the last node that serves", async () => {
  const { members, killDuring, lease, pass } = await aCluster();
  const poison = lease("poison");
  const { leader } = await killDuring(() => poison);
  members.areWhole = false;
  await pass(86_400);
  assert.equal(await leader.runs(poison), false);
  assert.deepEqual(leader.named(), ["poison"]);
});

test("kills from outside set nothing aside permanently", async () => {
  const { stored, killDuring, lease, pass } = await aCluster();
  const innocent = lease("innocent");
  const { leader } = await killDuring(() => innocent);
  await pass(30);
  assert.ok(await leader.runs(innocent));
  assert.deepEqual(leader.named(), []);
  assert.deepEqual(stored(), []);
});

test("suspects are retried one at a time", async () => {
  const { members, lead, lease, pass } = await aCluster();
  const [first, second] = [lease("first"), lease("second")];
  members.areWhole = false;
  const killed = await lead();
  await pass(9);
  await killed.start(first);
  await killed.start(second);
  members.areWhole = true;
  const leader = await lead();
  await pass(30);
  assert.deepEqual([await leader.start(first), await leader.start(second)], [true, false]);
});

test("a leader that reports its own failure keeps the work from ending a second node", async () => {
  const { members, lead, lease, pass } = await aCluster();
  const failed = await lead();
  const poison = lease("poison");
  await failed.start(poison);
  failed.report();
  members.areWhole = false;
  const leader = await lead();
  await pass(3600);
  assert.equal(await leader.runs(poison), false);
  members.areWhole = true;
  await pass(1);
  assert.ok(await leader.runs(poison));
});

test("a report that a leader in between has counted is ignored", async () => {
  const { core, members, lead, lease } = await aCluster();
  const failed = await lead();
  await failed.start(lease("innocent"));
  const crashedAtMs = core.clock.logTimeMs();
  await lead();
  failed.report(crashedAtMs);
  members.areWhole = false;
  assert.ok(await (await lead()).runs(lease("innocent")));
});

test("an uncaught error blames only the work in which it arose", async () => {
  const { members, lead, lease, pass } = await aCluster();
  const failed = await lead();
  const [innocent, poison] = [lease("innocent"), lease("poison")];
  await failed.start(innocent);
  await failed.start(poison, failed.blame);
  failed.report();
  members.areWhole = false;
  const leader = await lead();
  await pass(9);
  assert.deepEqual([await leader.runs(innocent), await leader.runs(poison)], [true, false]);
});

test("a bug that affects every lease of a role sets the role aside, until one of its leases succeeds", async () => {
  const { killDuring, lease, pass } = await aCluster();
  let count = 0;
  const { kills, leader } = await killDuring(() => lease(`poison-${count++}`, "role", 0));
  assert.equal(kills, 2);
  assert.deepEqual(
    [await leader.runs(lease("a", "role")), await leader.runs(lease("b", "other"))],
    [false, true],
  );
  await pass(30);
  assert.ok(await leader.runs(lease("a", "role")));
  assert.equal(leader.guard.standingOf(lease("c", "role")), "ordinary");
});

test("only the first round of a task is recorded", async () => {
  const { core, stored, lead, pass } = await aCluster();
  const { guard } = await lead();
  const isRecorded = () =>
    core.node.turns.during(guard.round(async () => stored().length > 0, new AbortController().signal));
  assert.equal(await isRecorded(), true);
  await pass(1);
  assert.equal(await isRecorded(), false);
});

test("a former leader starts no round", async () => {
  const { core, lead, pass } = await aCluster();
  const { guard } = await lead();
  core.consensus.stepDown();
  const stop = new AbortController();
  const round = guard.round(async () => "ran", stop.signal);
  await pass(1);
  stop.abort();
  assert.equal(await core.node.turns.during(round), SET_ASIDE);
});
