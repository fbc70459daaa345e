// Nodes that have applied different numbers of entries have a hash of the same entry, if they are not too far apart.
import assert from "node:assert/strict";
import { test } from "node:test";
import { SetHash } from "#storage/state/set-hash.ts";
import { StateMarks } from "#storage/state/state-marks.ts";

function marksAt(index: number): Set<number> {
  const marks = new StateMarks();
  const hash = new SetHash();
  for (let at = 1; at <= index; at++) marks.passed(at, hash);
  return new Set(marks.all.map((mark) => mark.index));
}

test("two nodes share a mark at most twice as far back as they are apart", () => {
  for (const [behind, ahead] of [
    [1000, 1000],
    [1023, 1025],
    [4095, 4097],
    [4095, 5000],
    [30_000, 42_000],
  ] as const) {
    const common = marksAt(behind).intersection(marksAt(ahead));
    const latest = Math.max(...common);
    assert.ok(
      behind - latest <= Math.max(16, 2 * (ahead - behind)),
      `${behind} and ${ahead} share ${latest}`,
    );
  }
});

test("their number grows with the logarithm of the log", () => {
  assert.ok(marksAt(100_000).size < 30);
});
