// A running node discards a damaged segment of its log, and keeps its vote and all unapplied entries.
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { EMPTY_MEMBERSHIP } from "#raft/core/confchange/membership.ts";
import { NodeDisk } from "#storage/disk/node-disk.ts";
import { draftWrites } from "#storage/log/draft-writes.ts";
import { segmentName } from "#storage/log/format/layout.ts";
import { LogDamageError } from "#storage/log/log-errors.ts";
import { LogReader } from "#storage/log/log-reader.ts";
import { LogState } from "#storage/log/log-state.ts";
import type { LogWrite } from "#storage/log/log-write.ts";
import { SegmentedLog } from "#storage/log/segmented-log.ts";
import { LogCompaction } from "#storage/raft/log-compaction.ts";
import { GuardedLogPort, LogGuard } from "#storage/raft/log-guard.ts";
import { DEFAULT_CHECKPOINT_LIMITS } from "#storage/replicated/state/checkpoints.ts";
import { entriesFrom, SMALL_LOG_LIMITS as limits, vote, wordsOf } from "#test/small-log.ts";

/** Three entries, of which the second is damaged, and the first `applied` are applied. */
function aDamagedLog(t: TestContext, applied: { index: number }) {
  const directory = mkdtempSync(join(tmpdir(), "coffer-log-guard-"));
  const disk = new NodeDisk();
  const open = () => SegmentedLog.open({ disk, directory, limits });
  const log = open();
  const reader = new LogReader(disk, directory, LogState.load(log.state.dump()));
  t.after(() => {
    reader.close();
    log.close();
    rmSync(directory, { recursive: true });
  });
  const write = (work: LogWrite): void => {
    const records = draftWrites([work], limits);
    for (const [at, position] of log.append(records).entries())
      reader.learn(records[at] as Uint8Array, position);
    log.acknowledge();
  };
  write(vote(4, 7));
  for (const [at, word] of ["first", "second", "third"].entries())
    write({ entries: entriesFrom(at + 1, 4, [word]) });
  const path = join(directory, segmentName(1));
  const bytes = readFileSync(path);
  writeFileSync(path, bytes.with(bytes.indexOf("second"), 0));
  const guard = new LogGuard({
    directory,
    reader,
    leave: (segment) => log.leave(segment),
    onDamage: () => {},
  });
  const writer = { pendingBytes: 0, write, flush: () => {} };
  const port = new GuardedLogPort({
    reader,
    writer,
    guard,
    segmentBytes: limits.segmentBytes,
    applied: () => applied.index,
  });
  const compaction = new LogCompaction({
    log: port,
    limits: DEFAULT_CHECKPOINT_LIMITS,
    applied: () => ({ index: applied.index, membership: EMPTY_MEMBERSHIP }),
    // A member that lags needs the whole log.
    needs: () => ({ transfer: 0, slowest: 0, far: 0 }),
    acknowledged: () => [],
    level: () => "ample",
  });
  const checkpoint = (): void => compaction.record(compaction.position() ?? assert.fail(), false, () => {});
  return { path, open, write, guard, port, compaction, checkpoint, check: () => guard.check(async () => {}) };
}

test("a checkpoint discards the damaged segment, and the log reopens with its vote and later entries", async (t) => {
  const { path, open, write, guard, compaction, checkpoint, check } = aDamagedLog(t, { index: 3 });
  await check();
  assert.ok(guard.damage?.reason.startsWith(path));
  write({ entries: entriesFrom(4, 4, ["fourth"]) });
  assert.deepEqual([guard.damage?.isDiscarded, compaction.canDiscardDamage], [false, true]);
  checkpoint();
  assert.deepEqual([guard.damage?.isDiscarded, compaction.canDiscardDamage], [true, false]);
  const reopened = open();
  assert.deepEqual(
    [reopened.state.hardState, wordsOf(reopened)],
    [{ term: 4, vote: 7, commit: 3 }, ["4/4/fourth"]],
  );
  reopened.close();
});

test("a segment with an unapplied entry stays, so the node cannot start and vote without that entry", async (t) => {
  const applied = { index: 1 };
  const { open, guard, compaction, checkpoint, check } = aDamagedLog(t, applied);
  await check();
  checkpoint();
  assert.deepEqual([guard.damage?.isDiscarded, compaction.canDiscardDamage], [false, false]);
  assert.throws(open, LogDamageError);
  applied.index = 3;
  checkpoint();
  open().close();
});

test("a missing segment is discarded too", async (t) => {
  const { path, open, checkpoint, check } = aDamagedLog(t, { index: 3 });
  rmSync(path);
  await check();
  checkpoint();
  open().close();
});

test("damaged entries count as compacted once they are applied, and are an error before", (t) => {
  const applied = { index: 1 };
  const { port, compaction } = aDamagedLog(t, applied);
  assert.throws(() => port.entries(2, 4, 1e6), LogDamageError);
  applied.index = 3;
  assert.equal(port.entries(2, 4, 1e6), undefined);
  assert.equal(compaction.canDiscardDamage, true);
});
