import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { admissionTask, StoreApplication } from "#cluster/membership/joining/store-admission.ts";
import { START_MS } from "#test/core-harness/test-clock.ts";
import { aLeader, type Described, PIN } from "../stage/a-leader.ts";

type Leader = Awaited<ReturnType<typeof aLeader>>;
type Applicant = { id: number; application: Uint8Array };

const REQUEST = {
  incarnation: 9,
  nodeId: "new",
  clusterAddr: "new:8201",
  forwardingAddr: "new:8201",
  pins: [PIN],
};

/** @returns what a node with the keys of `leader` sends within `ms` */
function applications(
  t: TestContext,
  leader: Leader,
  request: Partial<typeof REQUEST> & { redirectAddr?: string } = {},
  ms = 500,
) {
  const sent: Applicant[] = [];
  leader.calls.applyToJoin = (applicant: Applicant) => sent.push(applicant);
  t.mock.timers.enable({ apis: ["setInterval"] });
  const application = new StoreApplication({
    ...leader.parts,
    request: () => ({ ...REQUEST, ...request }),
    redirectAddr: request.redirectAddr,
  });
  for (let passed = 0; passed < ms; passed += 500) {
    leader.core.clock.tick(500);
    t.mock.timers.tick(500);
  }
  application.close();
  leader.core.clock.tick(5000);
  t.mock.timers.tick(500);
  t.mock.timers.reset();
  return sent;
}

/** Runs the leader's task once. @returns the applicants that it has responded to */
async function look({ parts, calls }: Leader, applicants: Applicant[] = [], redirectAddr?: string) {
  const responded: number[] = [];
  Object.assign(calls, {
    applicants: () => applicants,
    applicantResponded: ({ id }: Applicant) => responded.push(id),
  });
  const { promise, resolve } = Promise.withResolvers<void>();
  const pause = async () => resolve(task.stop());
  const task = admissionTask({
    ...parts,
    thread: { ...parts.thread, pause },
    request: () => REQUEST,
    redirectAddr,
  });
  task.start();
  await promise;
  return responded;
}

test("an unsealed node applies every three seconds, until its record is current", async (t) => {
  const leader = await aLeader({}, {});
  const countOf = (request = {}) => applications(t, leader, request, 3500).length;
  assert.deepEqual(
    [countOf(), countOf({ incarnation: 2 }), countOf({ incarnation: 2, redirectAddr: "a" })],
    [2, 0, 2],
  );
  leader.core.node.seal();
  assert.equal(countOf(), 0);
});

test("only an unchanged application under the cluster's keys is admitted", async (t) => {
  const leader = await aLeader({});
  const [own = assert.fail()] = applications(t, leader);
  const renamed = Buffer.from(
    Buffer.from(own.application).toString("latin1").replace('"new"', '"bad"'),
    "latin1",
  );
  const others = [...applications(t, await aLeader({})), { ...own, id: 8 }, { id: 9, application: renamed }];
  assert.deepEqual([await look(leader, others), leader.changed], [[9, 8, 9], []]);
  await look(leader, [own]);
  assert.deepEqual([leader.changed, leader.stored(9)?.wantsVote], [["add-voter 9"], true]);
});

test("a node replaces the member at its address, unless nodes without a cluster port share it", async (t) => {
  const clusterAddr = "coffer-1:8201";
  for (const [request, expected] of [
    [{}, "add-voter 9"],
    [{ clusterAddr }, "add-voter 9, remove 2"],
    [{ clusterAddr, redirectAddr: "a" }, "add-voter 9"],
    [{ clusterAddr, redirectAddr: "a", nodeId: "coffer-1" }, "add-voter 9, remove 2"],
    [{ clusterAddr, redirectAddr: "a", nodeId: "coffer-1", incarnation: 2 }, "add-voter 2"],
  ] as const) {
    const leader = await aLeader({}, {});
    await look(leader, applications(t, leader, request));
    assert.deepEqual(
      [leader.changed, leader.stored(2) === undefined],
      [[expected], expected.includes("remove")],
    );
  }
});

test("a member is forgotten after an hour of silence, or once a successor with its name has joined", async () => {
  const silent = (heardMsAgo: number) => ({ isConnected: false, heardMsAgo });
  const successor = { nodeId: "coffer-1", joinedAtMs: START_MS - 4000 };
  const cases: [Described, Described, boolean][] = [
    [silent(3_600_000), {}, false],
    [silent(3_600_001), {}, true],
    [{ ...silent(3_600_001), joinedAtMs: START_MS - 1000 }, {}, false],
    [silent(4999), successor, false],
    [silent(5000), successor, true],
    [silent(5000), { ...successor, nodeId: "other" }, false],
    [silent(5000), { ...successor, joinedAtMs: START_MS - 5000 }, false],
    [{ ...silent(5000), isConnected: true }, successor, false],
    [{ ...silent(5000), redirectAddr: "a" }, successor, false],
  ];
  for (const [second, third, isForgotten] of cases) {
    const leader = await aLeader({}, second, third);
    await look(leader);
    const outcome = [leader.changed, leader.stored(2) === undefined, leader.core.logger.messages("warn")];
    assert.deepEqual(
      outcome,
      [isForgotten ? ["remove 2"] : [], isForgotten, []],
      JSON.stringify([second, third]),
    );
  }
});
