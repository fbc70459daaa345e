import assert from "node:assert/strict";
import { test } from "node:test";
import { EMPTY_MEMBERSHIP } from "#raft/core/confchange/membership.ts";
import { NO_NEEDS } from "#raft/node/leading/log-needs.ts";
import { PAGE_BYTES } from "#storage/log/format/layout.ts";
import { LogCompaction } from "#storage/raft/log-compaction.ts";
import { type LogWriter, ReaderLogPort } from "#storage/raft/reader-log-port.ts";
import { DEFAULT_CHECKPOINT_LIMITS } from "#storage/replicated/state/checkpoints.ts";
import { aLog, bulk, SMALL_LOG_LIMITS } from "#test/small-log.ts";

/** Twelve entries, each on its own page. The ninth starts a new segment. */
function aPort(): ReaderLogPort {
  const { log } = aLog();
  for (const entry of bulk(1, 1, 12, 8)) log.write([{ entries: [entry] }]);
  const writer: LogWriter = { pendingBytes: 0, write: (write) => log.write([write]), flush: () => {} };
  return new ReaderLogPort({ reader: log.reader, writer, segmentBytes: SMALL_LOG_LIMITS.segmentBytes });
}

test("the size of the log after an entry is its extent on disk", () => {
  const log = aPort();
  assert.deepEqual(
    [12, 11, 8, 7, 0].map((index) => Math.ceil(log.bytesAfter(index) / PAGE_BYTES)),
    [0, 1, 4, 9, 16],
  );
});

test("compaction keeps what a restart or a transfer needs, and what lagging members need within limits", () => {
  for (const [index, needs, firstIndex] of [
    [12, {}, 11],
    [7, {}, 8],
    [12, { transfer: 0 }, 1],
    [12, { transfer: 1, slowest: 9, far: 9 }, 2],
    [12, { slowest: 6 }, 7],
    [12, { slowest: 5 }, 11],
    [12, { far: 3 }, 4],
    [12, { far: 2 }, 11],
  ] as const) {
    const log = aPort();
    const kept = {
      trailingBytes: log.bytesAfter(10),
      laggingBytes: log.bytesAfter(6),
      farBytes: log.bytesAfter(3),
    };
    const compaction = new LogCompaction({
      log,
      limits: { ...DEFAULT_CHECKPOINT_LIMITS, ...kept },
      applied: () => ({ index, membership: EMPTY_MEMBERSHIP }),
      needs: () => ({ ...NO_NEEDS, ...needs }),
      acknowledged: () => [],
      level: () => "ample",
    });
    compaction.record(compaction.position() ?? assert.fail("no position"), false, () => {});
    assert.deepEqual([log.firstIndex, compaction.last], [firstIndex, index], JSON.stringify(needs));
  }
});

test("a nearly full disk drops only whole segments, and none that a slightly lagging member needs", () => {
  for (const [index, slowest, firstIndex] of [
    [12, 12, 9],
    [8, 8, 9],
    [7, 7, 1],
    [12, 7, 1],
  ] as const) {
    const log = aPort();
    const compaction = new LogCompaction({
      log,
      limits: DEFAULT_CHECKPOINT_LIMITS,
      applied: () => ({ index, membership: EMPTY_MEMBERSHIP }),
      needs: () => ({ ...NO_NEEDS, slowest }),
      acknowledged: () => [],
      level: () => "none",
    });
    assert.equal(compaction.canFreeSpace, firstIndex > 1);
    compaction.record(compaction.position() ?? assert.fail("no position"), false, () => {});
    assert.deepEqual([log.firstIndex, compaction.canFreeSpace], [firstIndex, false]);
  }
});
