// Where a node looks for the other members.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Member } from "#cluster/membership/member.ts";
import { AlternativeAddresses, MemberTable } from "#cluster/membership/network/member-table.ts";

const PIN = "ab".repeat(32);

function member(incarnation: number, host: string): Member {
  return {
    incarnation,
    nodeId: `node${incarnation}`,
    clusterAddr: `${host}:8201`,
    forwardingAddr: `${host}:8202`,
    pins: [PIN],
    wantsVote: true,
    joinedAtMs: 0,
  };
}

function aTable(): MemberTable {
  const table = new MemberTable(1);
  table.apply(10, [member(1, "10.0.0.1"), member(2, "10.0.0.2"), member(3, "10.0.0.3")]);
  return table;
}

test("another member's list gives addresses to try, and replaces neither records nor certificates", () => {
  const table = aTable();
  const list = [member(2, "10.0.0.2"), { ...member(3, "10.9.9.3"), pins: ["cd".repeat(32)] }];
  for (const index of [9, 10, 12]) {
    table.receive({ index, members: list });
    const found = table.otherAddresses({ index, members: list });
    assert.deepEqual(found, [list[1]], `as of entry ${index}`);
    assert.equal(table.contactOf(3)?.clusterAddr, "10.0.0.3:8201");
    assert.deepEqual(table.contactOf(3)?.pins, [PIN]);
  }
});

test("the address that a member reports itself counts more than another member's list", () => {
  const table = aTable();
  table.report(3, member(3, "10.9.9.3"));
  assert.deepEqual(table.otherAddresses({ index: 12, members: [member(3, "10.0.0.3")] }), []);
});

test("an alternative address is tried again after a failure, in turn with the others", async () => {
  const alternatives = new AlternativeAddresses();
  for (const host of ["10.9.9.3", "10.8.8.3"]) alternatives.add(member(3, host));
  const dialled: (string | undefined)[] = [];
  const dial = async (address: { host: string } | undefined) => {
    dialled.push(address?.host);
    throw new Error("nobody is there");
  };
  for (let attempt = 0; attempt < 3; attempt++) await assert.rejects(alternatives.dial(3, dial));
  assert.deepEqual(dialled, ["10.8.8.3", undefined, "10.9.9.3", undefined, "10.8.8.3", undefined]);
  alternatives.forget(3);
  await assert.rejects(alternatives.dial(3, dial));
  assert.equal(dialled.length, 7);
});
