// A member's record follows what the member says of itself.
import assert from "node:assert/strict";
import { test } from "node:test";
import { updatedRecord } from "#cluster/membership/member.ts";

const contact = {
  site: undefined,
  clusterAddr: "10.0.0.3:8201",
  forwardingAddr: "10.0.0.3:8202",
  pins: ["ab".repeat(32)],
};
const record = { ...contact, incarnation: 3, nodeId: "node3", wantsVote: true, joinedAtMs: 0 };
const isFree = (): boolean => false;

test("a record that matches its member's report is unchanged", () => {
  assert.equal(updatedRecord(record, { reported: { ...contact, nodeId: "node3" } }, isFree), undefined);
  assert.equal(updatedRecord(record, { reported: undefined }, isFree), undefined);
});

test("a renamed member is registered under its new name", () => {
  const said = { ...contact, nodeId: "vault-3" };
  assert.deepEqual(updatedRecord(record, { reported: said }, isFree), { ...record, nodeId: "vault-3" });
});

test("a member's site is the one that it is configured for now, or none", () => {
  const zurich = { ...record, site: "zurich" };
  const said = { ...contact, nodeId: "node3" };
  assert.deepEqual(updatedRecord(record, { reported: { ...said, site: "zurich" } }, isFree), zurich);
  assert.equal(updatedRecord(zurich, { reported: said }, isFree)?.site, undefined);
});

test("a member that takes another one's name keeps its own, and its new address counts all the same", () => {
  const said = { ...contact, nodeId: "node1", clusterAddr: "10.0.0.9:8201" };
  const isTaken = (name: string): boolean => name === "node1";
  assert.deepEqual(updatedRecord(record, { reported: said }, isTaken), {
    ...record,
    clusterAddr: "10.0.0.9:8201",
  });
  assert.equal(updatedRecord(record, { reported: { ...contact, nodeId: "node1" } }, isTaken), undefined);
});
