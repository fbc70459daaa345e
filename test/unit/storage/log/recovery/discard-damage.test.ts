import assert from "node:assert/strict";
import { test } from "node:test";
import { offsetAt, segmentAt, segmentName } from "#storage/log/format/layout.ts";
import { LogDamageError } from "#storage/log/log-errors.ts";
import type { LogWrite } from "#storage/log/log-write.ts";
import { SegmentedLog } from "#storage/log/segmented-log.ts";
import { keepAll, randomTorn } from "#test/simulated-disk/crash-policy.ts";
import type { SimulatedDisk } from "#test/simulated-disk/simulated-disk.ts";
import {
  aLog,
  SMALL_LOG_DIRECTORY as directory,
  entriesFrom,
  SMALL_LOG_LIMITS as limits,
  openLog,
  vote,
  wordsOf,
} from "#test/small-log.ts";

const open = (disk: SimulatedDisk) => SegmentedLog.openPastDamage({ disk, directory, limits });
const entry = (index: number, term = 1): LogWrite => ({ entries: entriesFrom(index, term, [`e${index}`]) });
const checkpoint = (index: number): LogWrite => ({
  snapshot: { index, term: 1, data: Uint8Array.of(index) },
  checkpoint: index,
});
const filesOf = (disk: SimulatedDisk) =>
  disk.list(directory).map((name) => disk.content(`${directory}/${name}`));

/** Each write is one record. The one that contains entry `damaged` gets a flipped bit. */
function aDamagedLog(writes: readonly LogWrite[], damaged: number): SimulatedDisk {
  const { disk, log } = aLog();
  for (const write of writes) log.write([write]);
  const position = log.state.locate(damaged)?.recordPosition ?? 0;
  log.close();
  disk.flipBit(`${directory}/${segmentName(segmentAt(position))}`, offsetAt(position) + 130, 0);
  return disk.crash(keepAll);
}

/** What the node has promised to others. */
function promisesOf(log: SegmentedLog) {
  const { hardState, checkpoint, snapshot, lastIndex, lastTerm } = log.state;
  const unapplied = wordsOf(log).filter((word) => Number.parseInt(word, 10) > checkpoint);
  return { hardState, checkpoint, snapshot, lastIndex, lastTerm, unapplied };
}

const APPLIED = [vote(1, 2), entry(1), entry(2), entry(3), checkpoint(2), vote(2, 3, 2), entry(4, 2)];

test("damage before the checkpoint is discarded, and the vote and all later entries remain", () => {
  const disk = aDamagedLog(APPLIED, 2);
  const { log, discarded } = open(disk);
  assert.match(discarded ?? "", /0001\.log at offset \d+: the record's hash does not match/);
  log.write([entry(5, 2)]);
  log.close();
  const reopened = openLog(disk);
  assert.deepEqual(wordsOf(reopened), ["3/1/e3", "4/2/e4", "5/2/e5"]);
  assert.deepEqual(reopened.state.hardState, { term: 2, vote: 3, commit: 2 });
  assert.deepEqual(disk.list(directory), [segmentName(2)]);
});

const REJECTED: [string, LogWrite[], number][] = [
  ["an entry after the checkpoint", APPLIED, 3],
  ["the last entry", APPLIED, 4],
  ["the last vote", [vote(1, 2), { ...vote(2, 3), ...entry(1) }, entry(2), checkpoint(2)], 1],
  ["the end of the log", [entry(1), entry(2), vote(1, 2), checkpoint(1)], 2],
  ["an entry after a checkpoint that moved back", [...APPLIED, checkpoint(1)], 2],
];
for (const [what, writes, damaged] of REJECTED)
  test(`a log that may have lost ${what} is rejected and left unchanged`, () => {
    const disk = aDamagedLog(writes, damaged);
    const before = filesOf(disk);
    assert.throws(() => open(disk), LogDamageError);
    assert.deepEqual(filesOf(disk), before);
  });

test("no flipped bit, blank page or missing segment changes what the node has promised", () => {
  const { disk: intact, log } = aLog();
  for (let index = 1; index <= 12; index++) log.write([vote(index, 2, index - 1), entry(index)]);
  for (const write of [checkpoint(10), entry(13), { truncateFrom: 13 }, vote(13, 3, 11), entry(12, 13)])
    log.write([write]);
  const promises = promisesOf(log);
  log.close();
  const damages = intact.list(directory).flatMap((name) => {
    const path = `${directory}/${name}`;
    const pages = Array.from({ length: limits.segmentBytes / 4096 }, (_, page) => page * 4096);
    return [
      (disk: SimulatedDisk) => disk.unlink(path),
      ...pages.map((at) => (disk: SimulatedDisk) => disk.overwrite(path, at, new Uint8Array(4096))),
      ...pages.flatMap((at) =>
        [0, 115, 130].map((by) => (disk: SimulatedDisk) => disk.flipBit(path, at + by, 3)),
      ),
    ];
  });
  const outcomes = new Set<string>();
  for (const damage of damages) {
    const disk = intact.crash(keepAll);
    damage(disk);
    try {
      const opened = open(disk);
      assert.deepEqual(promisesOf(opened.log), promises);
      outcomes.add(opened.discarded === undefined ? "harmless" : "discarded");
    } catch (error) {
      if (!(error instanceof LogDamageError)) throw error;
      outcomes.add("rejected");
    }
  }
  assert.deepEqual(outcomes, new Set(["harmless", "discarded", "rejected"]));
});

test("a power loss at any step of discarding loses nothing", () => {
  const promises = promisesOf(open(aDamagedLog(APPLIED, 2)).log);
  for (let steps = 0, isFinished = false; !isFinished; steps++) {
    const disk = aDamagedLog(APPLIED, 2);
    let left = steps;
    disk.hooks = { before: () => (left-- > 0 ? undefined : { errno: "EIO" }) };
    try {
      open(disk);
      isFinished = true;
    } catch (error) {
      assert.match(String(error), /EIO/);
    }
    disk.hooks = {};
    assert.deepEqual(promisesOf(open(disk.crash(randomTorn(steps))).log), promises, `step ${steps}`);
  }
});
