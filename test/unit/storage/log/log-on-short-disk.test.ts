import assert from "node:assert/strict";
import { test } from "node:test";
import type { DiskSpaceLevel } from "#storage/disk/disk-space.ts";
import { SegmentedLog } from "#storage/log/segmented-log.ts";
import { SimulatedDisk } from "#test/simulated-disk/simulated-disk.ts";
import { bulk, SMALL_LOG_LIMITS } from "#test/small-log.ts";

/** Writes until a spare is due, prepares a part of it, and writes once more at `later`. */
function withSpareAt(later: DiskSpaceLevel) {
  let level: DiskSpaceLevel = "ample";
  const disk = new SimulatedDisk();
  const space = { level: () => level, withRoom: (_bytes: number, allocate: () => void) => allocate() };
  const log = SegmentedLog.open({ disk, directory: "/log", limits: SMALL_LOG_LIMITS, space });
  const write = (): void => log.write([{ entries: bulk(log.state.lastIndex + 1, 1, 1, 8) }]);
  while (!log.needsSpare) write();
  log.prepareSpare();
  level = later;
  write();
  level = "ample";
  return { hasSpare: disk.content("/log/spare").length > 0, needsSpare: log.needsSpare };
}

test("a spare that has made the disk short is released, and not prepared again", () => {
  assert.deepEqual(withSpareAt("short"), { hasSpare: false, needsSpare: false });
});

test("a fuller disk keeps the spare that it needs soon", () => {
  assert.equal(withSpareAt("none").hasSpare, true);
});

test("a new segment asks for the room that its spare still lacks", () => {
  const disk = new SimulatedDisk();
  const asked: number[] = [];
  const withRoom = (bytes: number, allocate: () => void): void => {
    asked.push(bytes);
    allocate();
  };
  const log = SegmentedLog.open({
    disk,
    directory: "/log",
    limits: SMALL_LOG_LIMITS,
    space: { level: () => "ample", withRoom },
  });
  const write = (): void => log.write([{ entries: bulk(log.state.lastIndex + 1, 1, 1, 8) }]);
  while (!log.needsSpare) write();
  log.prepareSpare();
  const prepared = disk.content("/log/spare").length;
  asked.length = 0;
  while (disk.exists("/log/spare")) write();
  assert.deepEqual(asked, [SMALL_LOG_LIMITS.segmentBytes - prepared]);
});
