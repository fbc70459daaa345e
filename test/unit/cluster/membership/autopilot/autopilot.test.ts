import assert from "node:assert/strict";
import { once } from "node:events";
import { type TestContext, test } from "node:test";
import { Autopilot, type AutopilotOptions } from "#cluster/membership/autopilot/autopilot.ts";
import { changeAutopilot } from "#cluster/membership/autopilot/autopilot-config.ts";
import { FAILOVER_KEYS_KEY } from "#cluster/membership/lineage/failover-signature.ts";
import {
  MAIN_SITE_KEY,
  mainSiteRecord,
  SITE_MOVE_KEY,
  siteMoveRecord,
} from "#cluster/membership/main-site.ts";
import { markRemoved } from "#cluster/membership/member.ts";
import { transact } from "../../../core/tokens/stage/token-state.ts";
import { aLeader, type Described, PIN } from "../stage/a-leader.ts";

const LEARNER = { isVoter: false };
const [ZURICH, BERN] = [{ site: "zurich" }, { site: "bern", ...LEARNER }];

async function aPilot(t: TestContext, described: Described[], readSize?: AutopilotOptions["readSize"]) {
  const leader = await aLeader(...described);
  const handOver = async (id?: number) => void leader.changed.push(`hand over to ${id}`);
  const pause = t.mock.fn(async (_ms: number, _signal?: AbortSignal) => {});
  const thread = { ...leader.parts.thread, pause };
  const autopilot = new Autopilot({ ...leader.parts, thread, handOver, intervalMs: 2000, readSize });
  /** Runs one round. @returns its changes, and the wait for the next one */
  const round = async () => {
    const scheduled = Promise.withResolvers<number>();
    pause.mock.mockImplementationOnce(async (ms, signal) => {
      scheduled.resolve(ms);
      if (signal) await once(signal, "abort");
    }, pause.mock.callCount() + 1);
    autopilot.start();
    const waitMs = await scheduled.promise;
    await autopilot.stop();
    return [...leader.changed.splice(0), waitMs];
  };
  return { ...leader, round, warnings: () => leader.core.logger.messages("warn") };
}

test("a healthy cluster is left alone, and a new member is promoted in short rounds", async (t) => {
  const { round, members, warnings } = await aPilot(t, [{}, {}, { ...LEARNER, wantsVote: false }]);
  assert.deepEqual(await round(), [2000]);
  Object.assign(members[2] ?? {}, { wantsVote: true });
  assert.deepEqual([await round(), warnings()], [["add-voter 3", 100], []]);
});

test("a standby and a sealed node change nothing", async (t) => {
  for (const stop of ["stepDown", "seal"] as const) {
    const reported = { nodeId: "", site: "zurich", clusterAddr: "a:1", forwardingAddr: "a:1", pins: [PIN] };
    const { core, round, warnings } = await aPilot(t, [ZURICH, { ...ZURICH, ...LEARNER, reported }]);
    if (stop === "seal") core.node.seal();
    else core.consensus.stepDown();
    assert.deepEqual([(await round()).length, warnings()], [1, []]);
  }
});

test("a dead member is removed only once the cleanup is enabled", async (t) => {
  const { core, round, stored } = await aPilot(t, [{}, {}, {}, { heardMsAgo: 86_400_000 }]);
  assert.deepEqual(await round(), [2000]);
  await transact(core, (transaction) =>
    changeAutopilot(transaction, { cleansUpDeadServers: true, minQuorum: 3 }),
  );
  assert.deepEqual([await round(), stored(4)?.removedAtMs], [["remove 4", 2000], core.clock.logTimeMs()]);
});

/** An operator's `remove-peer` commits between autopilot's decision and its proposal. */
function removeMeanwhile({ calls, members, status }: Awaited<ReturnType<typeof aPilot>>, id: number) {
  const propose = calls.changeMembership;
  calls.changeMembership = (change) => {
    calls.changeMembership = propose as never;
    members.splice(id - 1, 1);
    status.membersIndex++;
    return propose?.(change);
  };
}

test("a member that is removed while its promotion waits gets no vote", async (t) => {
  const pilot = await aPilot(t, [{}, LEARNER]);
  removeMeanwhile(pilot, 2);
  assert.deepEqual(await pilot.round(), [2000]);
});

test("a dead member stays if another removal has reached min_quorum meanwhile", async (t) => {
  const pilot = await aPilot(t, [{}, {}, { heardMsAgo: 86_400_000 }, {}]);
  await transact(pilot.core, (transaction) =>
    changeAutopilot(transaction, { cleansUpDeadServers: true, minQuorum: 3 }),
  );
  removeMeanwhile(pilot, 4);
  assert.deepEqual(await pilot.round(), [2000]);
});

test("no change brings a removed Raft ID back", async () => {
  const { core, parts, members } = await aLeader({}, {});
  await transact(core, (transaction) => markRemoved(transaction, members[1] as never));
  for (const action of ["add-voter", "add-learner", "update"] as const)
    await assert.rejects(
      parts.changes.run(() => [{ action, nodeId: 2 }]),
      /was removed from the cluster/,
    );
});

test("the leader's site is recorded once, with the failover key, and other sites get no vote", async (t) => {
  const { core, round } = await aPilot(t, [ZURICH, BERN]);
  assert.deepEqual([await round(), await round()], [["update 1", "update 1", 2000], [2000]]);
  assert.equal(core.thread.cache.read(mainSiteRecord, MAIN_SITE_KEY).value?.site, "zurich");
  assert.ok(core.store.get(FAILOVER_KEYS_KEY));
});

test("a site record that a restore has made unreadable is deleted", async (t) => {
  const { core, round } = await aPilot(t, [ZURICH]);
  await round();
  const writes = [{ key: SITE_MOVE_KEY, value: core.thread.barrier.encrypt("other", Uint8Array.of(1)) }];
  await core.consensus.propose({
    id: core.node.nextId(),
    epoch: core.thread.barrier.epoch,
    checks: [],
    writes,
  });
  assert.deepEqual([await round(), core.store.get(SITE_MOVE_KEY)], [["update 1", 2000], undefined]);
  assert.ok(core.store.get(MAIN_SITE_KEY));
});

test("a move waits for the site, promotes a node, hands over, and then moves the other votes", async (t) => {
  for (const [described, expected] of [
    [[ZURICH, { ...BERN, isSealed: true }], [100]],
    [
      [ZURICH, BERN],
      ["add-voter 2", "update 1", 2000],
    ],
    [
      [ZURICH, { ...BERN, isVoter: true }],
      ["hand over to 2", 100],
    ],
    [
      [{ ...BERN, isVoter: true }, ZURICH],
      ["add-learner 2", "update 1", 2000],
    ],
    [[{ ...BERN, isVoter: true }], ["update 1", "update 1", 2000]],
  ] as const) {
    const { core, round, warnings } = await aPilot(t, [...described]);
    await transact(core, (transaction) =>
      transaction.write(siteMoveRecord, SITE_MOVE_KEY, { to: "bern", sinceMs: 0 }),
    );
    assert.deepEqual([await round(), warnings()], [expected, []]);
    const isSettled = described[0].site === "bern";
    assert.deepEqual(
      [MAIN_SITE_KEY, SITE_MOVE_KEY].map((key) => core.store.get(key) !== undefined),
      [isSettled, !isSettled],
    );
  }
});

test("a member's record follows its report, except to the name of another member", async (t) => {
  const reportOf = (nodeId: string) => ({
    reported: { nodeId, site: undefined, clusterAddr: "a:1", forwardingAddr: "a:1", pins: [PIN] },
  });
  const { round, stored, warnings } = await aPilot(t, [{}, reportOf("coffer-0"), reportOf("renamed")]);
  assert.deepEqual(
    [await round(), await round(), await round()],
    [["update 2", 2000], ["update 3", 2000], [2000]],
  );
  assert.deepEqual(
    [stored(2)?.nodeId, stored(2)?.clusterAddr, stored(3)?.nodeId, warnings().length],
    ["coffer-1", "a:1", "renamed", 1],
  );
});

test("scaling down demotes a departing member, and removes it after its drain if the count is current", async (t) => {
  let replicas: number | undefined = 2;
  const readSize = async () => ({ name: "coffer", replicas: replicas ?? assert.fail("denied") });
  const { core, round, members, stored, warnings } = await aPilot(t, [{}, {}, {}], readSize);
  const after = (ms: number) => {
    core.clock.tick(ms);
    return round();
  };
  assert.deepEqual(await round(), ["add-learner 3", 2000]);
  Object.assign(members[2] ?? {}, LEARNER);
  assert.deepEqual(await after(7000), [2000]);
  replicas = undefined;
  assert.deepEqual([await after(1000), await after(1000), warnings().length], [[2000], [2000], 1]);
  replicas = 2;
  assert.deepEqual([await after(999), await after(1)], [[2000], ["remove 3", 100]]);
  assert.ok(stored(3)?.removedAtMs);
});

test("a departing leader hands over before it is demoted", async (t) => {
  const { round } = await aPilot(t, [{ nodeId: "coffer-2" }, { nodeId: "coffer-0" }], async () => ({
    name: "coffer",
    replicas: 1,
  }));
  assert.deepEqual(await round(), ["hand over to 2", 2000]);
});

test("a member whose record has not arrived is left alone", async (t) => {
  const { round, members, warnings } = await aPilot(t, [{}, {}]);
  members.push(...members.slice(1).map((member) => ({ ...member, incarnation: 3, nodeId: "coffer-2" })));
  assert.deepEqual([await round(), warnings()], [[2000], []]);
});

test("a round that is in progress when autopilot stops is the last", async (t) => {
  const { parts } = await aLeader({});
  const stopped = Promise.withResolvers<void>();
  const readSize = t.mock.fn(async () => {
    stopped.resolve(autopilot.stop());
    return { name: "coffer", replicas: 1 };
  });
  const thread = { ...parts.thread, pause: async () => {} };
  const autopilot = new Autopilot({ ...parts, thread, handOver: async () => {}, intervalMs: 2000, readSize });
  autopilot.start();
  await stopped.promise;
  assert.equal(readSize.mock.callCount(), 1);
});
