// Which of two lineages replaced the other, as the chains in their greetings tell.
import assert from "node:assert/strict";
import { test } from "node:test";
import {
  descendsFrom,
  endOf,
  includes,
  isProven,
  leadsFrom,
  proven,
  relationOf,
} from "#cluster/membership/lineage/lineage.ts";
import type { Entry } from "#raft/core/entry.ts";
import type { Lineage } from "#raft/grpc/peer-protocol.ts";
import { endOfLog, entriesBehind } from "#storage/raft/recovery/other-lineage.ts";

const FIRST: Lineage = { clusterId: "c", lineageId: "first" };
/** What was committed before term 3 is everywhere. */
const TERMS = [
  { index: 50, term: 2 },
  { index: 55, term: 3 },
];
const NORTH = successor(FIRST, "north", 70);
const SOUTH = successor(FIRST, "south", 60);

test("the one that has the other among those it replaced is the newer one", () => {
  assert.equal(relationOf(FIRST, NORTH), "replaced");
  assert.equal(relationOf(NORTH, FIRST), "ahead");
  assert.equal(relationOf(FIRST, successor(NORTH, "later", 90)), "replaced");
  assert.equal(relationOf(NORTH, { ...NORTH }), "same");
});

test("two that replaced the same one are rivals, and others have nothing to do with each other", () => {
  assert.equal(relationOf(NORTH, SOUTH), "rival");
  assert.equal(relationOf(NORTH, { clusterId: "c", lineageId: "recovered by hand" }), "unrelated");
  assert.equal(relationOf(NORTH, { ...FIRST, clusterId: "another" }), "unrelated");
});

test("a node keeps its data if all that was committed there lies before the fork", () => {
  const end = endOf(NORTH, "first");
  assert.ok(end);
  assert.equal(includes(end, { index: 70, term: 3 }), true);
  assert.equal(includes(end, { index: 71, term: 3 }), false, "the old site went on");
  assert.equal(includes(end, { index: 65, term: 4 }), false, "the old site elected anew");
  assert.equal(includes(end, { index: 40, term: 1 }), true, "committed before the cut: both have the same");
});

test("of an older term, too, only what the successor got lies before the fork", () => {
  // The leader of term 2 had written up to 62 when that of term 3 wrote others from 61 on, which only the other site got. After the cut a
  // leader of term 4 committed those of term 2.
  const old = logOf([...Array(60).fill(1), 2, 2, 4], 63);
  const taken = endOfLog(logOf([...Array(60).fill(1), 3, 3, 3], 60));
  const end = { id: "first", forkIndex: taken.index, terms: taken.terms, atMs: 1, by: "node4" };
  const missing = [...entriesBehind(old, (place) => includes(end, place))].flat();
  assert.deepEqual(
    missing.map(({ index, term }) => [index, term]),
    [
      [61, 2],
      [62, 2],
      [63, 4],
    ],
  );
});

test("a lineage descends from those whose data it has, and not from their rivals", () => {
  const chosen = successor(NORTH, "chosen", 90);
  const rivalEnd = { id: "south", forkIndex: 60, terms: [], atMs: 1, by: "node4" };
  const both = { ...chosen, replaced: [...(chosen.replaced ?? []), rivalEnd] };
  const later = successor(both, "later", 99);
  const found = [FIRST, NORTH, both, SOUTH].map((former) => descendsFrom(later, former));
  assert.deepEqual(found, [true, true, true, false]);
});

test("a node that comes over leads once it has the entries that gave the new site its votes", () => {
  assert.equal(leadsFrom(NORTH), 73);
  assert.equal(leadsFrom(successor(NORTH, "later", 90)), 93);
});

test("only a holder of the root key can say that a lineage was replaced", () => {
  const key = new Uint8Array(32).fill(1);
  const lineage = proven(key, NORTH);
  assert.equal(isProven(key, lineage), true);
  assert.equal(isProven(new Uint8Array(32).fill(2), lineage), false, "another cluster's key");
  assert.equal(isProven(key, NORTH), false, "no proof");
  const moved = (lineage.replaced ?? []).map((end) => ({ ...end, forkIndex: end.forkIndex - 1 }));
  assert.equal(isProven(key, { ...lineage, replaced: moved }), false, "another fork");
});

function successor(before: Lineage, lineageId: string, forkIndex: number): Lineage {
  const end = { id: before.lineageId, forkIndex, terms: TERMS, atMs: 1, by: "node4" };
  return { clusterId: before.clusterId, lineageId, replaced: [...(before.replaced ?? []), end] };
}

/** @param terms of its entries, from the first one on */
function logOf(terms: readonly number[], commit: number) {
  const term = (index: number) => terms[index - 1];
  const entries = (low: number, high: number) =>
    terms.slice(low - 1, high - 1).map((term, at) => ({ index: low + at, term }) as Entry);
  const hardState = { term: terms.at(-1) ?? 0, vote: 0, commit };
  return { firstIndex: 1, lastIndex: terms.length, hardState, term, entries };
}
