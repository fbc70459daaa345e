import assert from "node:assert/strict";
import { mkdirSync, mkdtempDisposableSync, statSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { DiskWatch } from "#apps/server/disk/disk-watch.ts";
import { diskSpaceOf } from "#storage/disk/disk-space.ts";
import { fakeFreeBytes } from "#test/fake-free-bytes.ts";
import { recordingLogger } from "#test/recording-logger.ts";
import { until } from "#test/until.ts";

const MIB = 1024 * 1024;

test("the reserve shrinks with the state, so a full disk accepts writes again", async (t) => {
  using directory = mkdtempDisposableSync(join(tmpdir(), "coffer-disk-"));
  const table = join(directory.path, "state", "000001.ldb");
  mkdirSync(join(directory.path, "state"));
  writeFileSync(table, "");
  truncateSync(table, 10 * MIB);
  using _disk = fakeFreeBytes(() => 23 * MIB - statSync(table).size);
  const status = new Map([["diskWanted", 0]]);
  const level = (): string => diskSpaceOf(status.get("diskRoom") ?? -1);
  const watch = await DiskWatch.begin({
    dataDirectory: directory.path,
    reserveBytes: undefined,
    holdsFile: false,
    status: status as never,
    logger: recordingLogger(),
  });
  t.after(() => watch.close());
  assert.equal(level(), "reserved");
  truncateSync(table, 0);
  await until("writes are accepted", async () => level() === "ample");
});
