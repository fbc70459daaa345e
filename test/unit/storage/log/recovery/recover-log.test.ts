import assert from "node:assert/strict";
import { test } from "node:test";
import { PAGE_BYTES, RECORDS_OFFSET, segmentName } from "#storage/log/format/layout.ts";
import { loseAll } from "#test/simulated-disk/crash-policy.ts";
import { aLog, entriesFrom, openLog, SMALL_LOG_LIMITS, wordsOf } from "#test/small-log.ts";

const FILE = `/log/${segmentName(1)}`;
const FIRST_GROUP = RECORDS_OFFSET + PAGE_BYTES;

test("recovery durably erases whatever a crash left after the last record", () => {
  const pageEnd = FIRST_GROUP + PAGE_BYTES;
  for (const offset of [
    pageEnd - 1,
    pageEnd,
    pageEnd + 2 * PAGE_BYTES + 9,
    SMALL_LOG_LIMITS.segmentBytes - 1,
  ]) {
    const { disk, log } = aLog();
    log.write([{ entries: entriesFrom(1, 1, ["a"]) }]);
    log.close();
    disk.overwrite(FILE, offset, Uint8Array.of(1));
    openLog(disk);
    const after = disk.crash(loseAll);
    assert.equal(after.content(FILE)[offset], 0, `offset ${offset}`);
    assert.deepEqual(wordsOf(openLog(after)), ["1/1/a"]);
  }
});
