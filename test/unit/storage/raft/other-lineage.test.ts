import assert from "node:assert/strict";
import { test } from "node:test";
import { ReaderLogPort } from "#storage/raft/reader-log-port.ts";
import {
  committedPlace,
  endOfLog,
  entriesBehind,
  withoutUncommitted,
} from "#storage/raft/recovery/other-lineage.ts";
import { aLog, entriesFrom, SMALL_LOG_LIMITS, vote } from "#test/small-log.ts";

const ENTRIES = [1, 1, 1, 2, 2, 4].flatMap((term, at) => entriesFrom(at + 1, term, ["value"]));

/** The first two entries are committed. */
function aPort(): ReaderLogPort {
  const { log } = aLog();
  log.write([{ ...vote(4, 1, 2), entries: ENTRIES }]);
  const writer = { pendingBytes: 0, write: () => assert.fail("the log is only read"), flush: () => {} };
  return new ReaderLogPort({ reader: log.reader, writer, segmentBytes: SMALL_LOG_LIMITS.segmentBytes });
}

test("the end of a log lists the last committed entry and the start of each later term", () => {
  const terms = [
    { index: 2, term: 1 },
    { index: 4, term: 2 },
    { index: 6, term: 4 },
  ];
  assert.deepEqual(endOfLog(aPort()), { index: 6, term: 4, terms });
});

test("every entry that the other lineage lacks is returned once", () => {
  for (const shared of [0, 3, 5, 6]) {
    const pages = [...entriesBehind(aPort(), ({ index }) => index <= shared)];
    assert.deepEqual(pages, shared < 6 ? [ENTRIES.slice(shared)] : []);
  }
});

test("a change of lineage keeps all committed or applied entries, and drops the rest", () => {
  const log = aPort();
  const writes = [1, 5, 6].map((applied) => withoutUncommitted(log, committedPlace(log, applied)));
  assert.deepEqual(writes, [{ truncateFrom: 3 }, { truncateFrom: 6 }, {}]);
});
