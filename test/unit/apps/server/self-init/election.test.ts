import assert from "node:assert/strict";
import { test } from "node:test";
import { decideElection, type Probe, type Voter } from "#apps/server/self-init/election.ts";
import { seededRandom } from "#test/seeded-random.ts";

const own = { incarnation: 1, nodeId: "a", site: undefined, hasBegun: false };

function found(
  nodeId: string,
  incarnation: number,
  vote: object | null = {},
  match: "name" | "dns" | "none" = "name",
): Probe {
  const selfInit = vote && { selfInit: { hasCluster: false, site: undefined, candidate: 1, ...vote } };
  return {
    address: nodeId,
    match,
    contact: { nodeId, incarnation, clusterAddr: `${nodeId}:8201`, ...selfInit },
  };
}

test("a node without peers initializes", () => {
  assert.deepEqual(decideElection(own, []), { candidate: 1 });
});

test("the first node by ID initializes once all peers vote for it, whether or not it lists itself", () => {
  for (const self of [[], [found("a", 1)]])
    assert.deepEqual(decideElection(own, [...self, found("b", 2), found("c", 3)]), { candidate: 1 });
});

for (const [what, probe, reason] of [
  ["is unreachable", { address: "b", failure: "refused" }, /b is unreachable: refused/],
  ["belongs to a cluster", found("b", 2, { hasCluster: true }), /already belongs to a cluster/],
  ["has no initialize block", found("b", 2, null), /has no initialize block/],
  ["is in another site", found("b", 2, { site: "east" }), /another site/],
  ["is behind a load balancer", found("b", 2, {}, "none"), /exactly one node/],
  ["is this node, by a name that could list others", found("a", 1, {}, "dns"), /exactly one node/],
] as const) {
  test(`a node neither votes nor resumes while a peer ${what}`, () => {
    for (const hasBegun of [false, true]) {
      const { candidate, waitsFor } = decideElection({ ...own, hasBegun }, [probe]);
      assert.equal(candidate, undefined);
      assert.match(waitsFor ?? "", reason);
    }
  });
}

test("a node that has begun resumes without votes", () => {
  assert.deepEqual(decideElection({ ...own, hasBegun: true }, [found("b", 2, { candidate: undefined })]), {});
});

interface Simulated extends Voter {
  probes: Probe[];
  candidate?: number;
  hasWon?: boolean;
  hasCluster?: boolean;
}

test("with stale probes and lost disks, two live nodes never both initialize", () => {
  for (let seed = 1; seed <= 500; seed++) {
    const random = seededRandom(seed);
    let next = 1;
    // Random IDs, as without node_id: a replaced node may become the first.
    const fresh = (): Simulated => ({
      ...own,
      incarnation: next++,
      nodeId: `n${random.below(1000)}`,
      probes: [],
    });
    const nodes = [fresh(), fresh(), fresh()];
    for (let step = 0; step < 400; step++) {
      const at = random.below(nodes.length);
      const node = nodes[at] as Simulated;
      const peer = nodes[node.probes.length];
      if (random.below(40) === 0) nodes[at] = fresh();
      else if (node.hasWon) node.hasCluster ||= random.below(20) === 0;
      else if (peer) {
        const vote = { hasCluster: peer.hasCluster === true, candidate: peer.candidate };
        node.probes.push(found(peer.nodeId, peer.incarnation, vote));
      } else {
        const { candidate, waitsFor } = decideElection(node, node.probes);
        Object.assign(node, { candidate, hasWon: waitsFor === undefined, probes: [] });
      }
      assert.ok(nodes.filter(({ hasWon }) => hasWon).length <= 1, `seed ${seed}, step ${step}`);
    }
  }
});
