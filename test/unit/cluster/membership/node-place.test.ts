import assert from "node:assert/strict";
import { test } from "node:test";
import { reachesUnmovedMember } from "#apps/server/request/moved-node.ts";
import type { MemberView } from "#cluster/membership/cluster-view.ts";
import { isElsewhere, MOVED, type NodePlace } from "#cluster/membership/node-place.ts";

const HOST = { address: "10.0.0.1:8201", inode: "2", machineId: "a" };
const CONTAINER = { address: "172.17.0.2:8201", inode: "2" };
const POD = { address: "vault-0.vault-internal:8201", inode: "2", namespace: "vault" };

const CHANGES: readonly [string, NodePlace, Partial<NodePlace>, boolean][] = [
  ["copied files at another port", HOST, { address: "10.0.0.1:8301", inode: "3" }, true],
  ["a cloned volume on another machine", HOST, { address: "10.0.0.2:8201", machineId: "b" }, true],
  ["a cloned volume in another namespace", POD, { namespace: "staging" }, true],
  ["a cloned volume in another release", POD, { address: "test-0.test-internal:8201" }, true],
  ["a recreated container", CONTAINER, { address: "172.17.0.3:8201" }, false],
  ["a recreated pod with its IP address", { ...POD, ...CONTAINER }, { address: "172.17.0.3:8201" }, false],
  ["a larger disk", HOST, { inode: "3" }, false],
  ["a new machine at the same address", HOST, { machineId: "b" }, false],
];

for (const [name, before, change, expected] of CHANGES)
  test(`${name} is ${expected ? "another" : "the same"} place`, () =>
    assert.equal(isElsewhere(before, { ...before, ...change }), expected));

test("only a connected member that has not moved shows that a node is no copy", () => {
  const member = (incarnation: number, isConnected: boolean, conditions: string[]) =>
    ({ incarnation, isConnected, observation: { conditions } }) as unknown as MemberView;
  const others = [member(2, true, []), member(2, true, [MOVED]), member(2, false, []), member(1, true, [])];
  assert.deepEqual(
    others.map((one) => reachesUnmovedMember([one], 1)),
    [true, false, false, false],
  );
});
