// What the coordinator of a DR failover reports when a node is slow or unreachable.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ForwardError } from "#cluster/forwarding/outcome.ts";
import { Failover, type FailoverOptions, type SiteStep } from "#cluster/membership/lineage/failover.ts";

const LINEAGE = { clusterId: "c", lineageId: "first" };
const MEMBER = { incarnation: 1, nodeId: "node1" };
const STATE = { lineage: LINEAGE, end: { index: 9, term: 2, terms: [] }, isLeading: false };

function failoverOf(
  members: (typeof MEMBER)[],
  ask: (member: typeof MEMBER, step: SiteStep) => Promise<typeof STATE>,
): Failover {
  const withKey = <T>(use: (key: Uint8Array) => T): T => use(new Uint8Array(32));
  const options = {
    thread: {
      clock: { wallMs: () => 0, monotonicMs: () => 0 },
      barrier: { withRootKey: withKey, withFirstKey: withKey },
      logger: { warn: () => {} },
      logTimeMs: () => 0,
      nextId: () => ({ origin: 1, sequence: 1, sentAtMs: 0 }),
    },
    cluster: { members: { ids: LINEAGE, member: (id: number) => members[id - 1] } },
    verifier: { unforged: members },
    data: { record: MEMBER },
    steps: { ask },
  };
  return new Failover(options as never as FailoverOptions);
}

function coordinator(steps: readonly SiteStep["kind"][], respond: () => Promise<typeof STATE>): Failover {
  return failoverOf([MEMBER], async (_, { kind }) => (steps.includes(kind) ? respond() : STATE));
}

const failOver = (lead: () => Promise<typeof STATE>) =>
  coordinator(["lead"], lead).execute({ lost: [], force: false });
const silent = () => Promise.reject(new ForwardError("unknown", "it does not respond"));

test("the outcome shows whether the new leader is still applying its log", async () => {
  const outcomes = [false, true].map((isLeading) => failOver(async () => ({ ...STATE, isLeading })));
  assert.deepEqual(
    (await Promise.all(outcomes)).map(({ isApplying }) => isApplying),
    [true, undefined],
  );
});

test("the outcome is unknown if the new leader stops responding", async () => {
  await assert.rejects(failOver(silent), { code: "outcome_unknown", message: /node1 stopped responding/ });
});

test("a node that has not saved its lost writes yet does not report that it has none", async () => {
  const options = {
    thread: { status: new Map([["lostWritesPending", 1]]) },
    data: { dataDirectory: "/absent" },
  };
  await assert.rejects(new Failover(options as never as FailoverOptions).missingWrites(), {
    code: "not_executed",
  });
});

test("a cancellation names the nodes that do not respond", async () => {
  assert.deepEqual(await coordinator(["withdraw", "look"], silent).withdraw(), ["node1"]);
});

test("a cancellation fails if a node is still halted", async () => {
  const halted = async () => ({ ...STATE, isPledged: true });
  await assert.rejects(coordinator(["withdraw"], halted).withdraw(), /is still pending on node1/);
});

test("only a node that responds with the new term counts as a copy", async () => {
  const members = [1, 2, 3, 4].map((incarnation) => ({ incarnation, nodeId: `node${incarnation}` }));
  let hasLeader = false;
  const ask = async ({ incarnation }: typeof MEMBER, { kind }: SiteStep) => {
    hasLeader ||= kind === "lead";
    if (!hasLeader) return incarnation === 1 ? { ...STATE, end: { ...STATE.end, index: 10 } } : STATE;
    if (incarnation === 2) return silent();
    return incarnation === 3 ? { ...STATE, end: { ...STATE.end, term: 3 } } : STATE;
  };
  const { leader, copies } = await failoverOf(members, ask).execute({ lost: [], force: false });
  assert.deepEqual([leader, copies], ["node1", ["node3"]]);
});
