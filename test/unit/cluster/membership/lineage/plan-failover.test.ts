// Whether a site may take over, and with which node's log.
import assert from "node:assert/strict";
import { test } from "node:test";
import { relationOf } from "#cluster/membership/lineage/lineage.ts";
import {
  latest,
  outcomeIn,
  participants,
  type RespondingNode,
  type SiteNode,
  successorOf,
} from "#cluster/membership/lineage/plan-failover.ts";
import type { Lineage } from "#raft/grpc/peer-protocol.ts";

const OWN: Lineage = { clusterId: "c", lineageId: "first" };
const WISHES = { lost: [], force: false };

test("of the nodes that answer, the latest term and then the highest index leads", () => {
  const nodes = [
    node(4, { index: 90, term: 2 }),
    node(5, { index: 80, term: 3 }),
    node(6, { index: 81, term: 3 }),
  ];
  assert.equal(latest(OWN, participants(nodes, WISHES)).nodeId, "node6");
});

test("a node that does not answer must be named as lost, and one that answers must not", () => {
  const nodes: SiteNode[] = [node(4), { incarnation: 5, nodeId: "node5", state: undefined }];
  assert.throws(
    () => participants(nodes, WISHES),
    /no response from node5: it may have newer data. Start or unseal it/,
  );
  assert.deepEqual(
    participants(nodes, { ...WISHES, lost: ["node5"] }).map(({ nodeId }) => nodeId),
    ["node4"],
  );
  assert.throws(
    () => participants(nodes, { ...WISHES, lost: ["node4", "node5"] }),
    /node4 is reachable, so it is not lost/,
  );
});

test("a site that hears the leader takes over only by force", () => {
  const nodes = [node(4, undefined, 200), node(5, undefined, 60_000)];
  assert.throws(
    () => participants(nodes, WISHES),
    /the primary is still reachable from node4: use operator site move/,
  );
  assert.equal(participants(nodes, { ...WISHES, force: true }).length, 2);
  assert.equal(participants([node(4, undefined, 3000)], WISHES).length, 1);
});

function leading(of: RespondingNode, lineage: Lineage): RespondingNode {
  return { ...of, state: { ...of.state, isLeading: true, lineage } };
}

test("a retried command finds the failover that it has completed", () => {
  const [leader, copy, late] = [4, 5, 6].map((at) => node(at, { index: 90, term: at === 6 ? 2 : 3 }));
  assert.ok(leader && copy && late);
  assert.equal(outcomeIn([leader, copy, late], 1000), undefined);
  const lineage = successorOf(OWN, [], { lineageId: "next", leader, atMs: 5 });
  assert.deepEqual(outcomeIn([leading(leader, lineage), copy, late], 1000), {
    leader: "node4",
    copies: ["node5"],
    isRepeated: true,
  });
});

test("a failover at the primary is rejected, also if it became the primary by an earlier one", () => {
  const earlier = successorOf(OWN, [], { lineageId: "next", leader: node(4), atMs: 5 });
  for (const lineage of [OWN, earlier])
    assert.throws(
      () => outcomeIn([leading(node(4), lineage)], 3_600_000),
      /already the primary, led by node4/,
    );
});

test("the new lineage names its predecessor, and the site that had taken over at the same time", () => {
  const north = successorOf(OWN, [], {
    lineageId: "north",
    leader: node(4, { index: 70, term: 3 }),
    atMs: 5,
  });
  const south = successorOf(OWN, [], {
    lineageId: "south",
    leader: node(7, { index: 60, term: 4 }),
    atMs: 6,
  });
  assert.deepEqual(north.replaced, [
    { id: "first", forkIndex: 70, terms: [{ index: 70, term: 3 }], atMs: 5, by: "node4" },
  ]);
  const leader = node(4, { index: 75, term: 5 });
  const told = { ...leader, state: { ...leader.state, rival: south } };
  const chosen = successorOf(north, [told], { lineageId: "chosen", leader: told, atMs: 9 });
  assert.equal(relationOf(south, chosen), "replaced");
  assert.equal(relationOf(north, chosen), "replaced");
  const end = chosen.replaced?.find(({ id }) => id === "south");
  assert.deepEqual(
    end,
    { id: "south", forkIndex: 60, terms: [{ index: 70, term: 3 }], atMs: 9, by: "node4" },
    "what both have",
  );
});

test("resolving a conflict also replaces the failovers that led to the rival", () => {
  const failover = (of: Lineage, lineageId: string, index: number, rival?: Lineage) => {
    const leader = node(4, { index, term: 3 }, undefined, of);
    const nodes = [{ ...leader, state: { ...leader.state, rival } }];
    return successorOf(of, nodes, { lineageId, leader, atMs: 5 });
  };
  const rival = failover(failover(OWN, "earlier", 60), "rival", 90);
  const chosen = failover(failover(OWN, "kept", 70), "chosen", 95, rival);
  assert.equal(chosen.replaced?.find(({ id }) => id === "earlier")?.forkIndex, 60);
});

test("when half of the site took over by itself, a node of the same lineage leads, and the other one is replaced", () => {
  const [north, south] = [4, 5].map((id) => {
    return successorOf(OWN, [], { lineageId: `of node${id}`, leader: node(id), atMs: 5 });
  }) as [Lineage, Lineage];
  const nodes = [
    node(4, { index: 60, term: 3 }, undefined, north),
    node(5, { index: 99, term: 9 }, undefined, south),
  ];
  const leader = latest(north, nodes);
  assert.equal(leader.nodeId, "node4");
  const chosen = successorOf(north, nodes, { lineageId: "chosen", leader, atMs: 9 });
  assert.deepEqual(
    chosen.replaced?.map(({ id }) => id),
    ["first", "of node4", "of node5"],
  );
});

test("a leader that had not got all of its own lineage yet has no more of the one before", () => {
  const before = { id: "first", forkIndex: 70, terms: [{ index: 60, term: 2 }], atMs: 5, by: "node4" };
  const own: Lineage = { clusterId: "c", lineageId: "north", replaced: [before] };
  const leader = node(1, { index: 64, term: 2 });
  const next = successorOf(own, [leader], { lineageId: "south", leader, atMs: 9 });
  const ends = next.replaced?.map(({ id, forkIndex }) => [id, forkIndex]);
  assert.deepEqual(ends, [
    ["first", 64],
    ["north", 64],
  ]);
});

function node(
  incarnation: number,
  end = { index: 50, term: 2 },
  leaderHeardMsAgo?: number,
  lineage = OWN,
): RespondingNode {
  const heard = { leaderHeardMsAgo, othersHeardMsAgo: leaderHeardMsAgo };
  const state = { lineage, end: { ...end, terms: [end] }, isLeading: false, ...heard };
  return { incarnation, nodeId: `node${incarnation}`, state };
}
