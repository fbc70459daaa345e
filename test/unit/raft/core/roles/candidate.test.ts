import assert from "node:assert/strict";
import { test } from "node:test";
import { aNode, vote } from "#test/raft-core/paper-node.ts";

test("a campaign counts only responses of its own phase", () => {
  for (const [role, kind, rejected, next] of [
    ["pre-candidate", "vote-response", false, "pre-candidate"],
    ["pre-candidate", "vote-response", true, "pre-candidate"],
    ["candidate", "pre-vote-response", false, "candidate"],
    ["candidate", "pre-vote-response", true, "candidate"],
    ["candidate", "vote-response", false, "leader"],
    ["candidate", "vote-response", true, "follower"],
  ] as const) {
    const node = aNode({ options: { preVote: role === "pre-candidate" }, hardState: { term: 1 } });
    node.raft.campaign();
    node.settle();
    for (const from of [2, 3]) node.raft.step({ ...vote(from, 1, node.raft.status().term, rejected), kind });
    assert.equal(node.raft.status().role, next, `${role}, ${kind}, rejected: ${rejected}`);
  }
});
