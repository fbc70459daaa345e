import assert from "node:assert/strict";
import { test } from "node:test";
import { aLog, entriesFrom, openLog, wordsOf } from "#test/small-log.ts";

test("an outdated compaction does not move the start of the log back", () => {
  for (const index of [1, 2, 3]) {
    const { disk, log } = aLog();
    const entries = entriesFrom(1, 1, ["a", "b", "c", "d"]);
    log.write([
      { entries, checkpoint: 4, compactTo: { index: 3, term: 1 } },
      { compactTo: { index, term: 1 } },
    ]);
    assert.equal(log.state.firstIndex, 4);
    log.close();
    assert.deepEqual(wordsOf(openLog(disk)), ["4/1/d"]);
  }
});
