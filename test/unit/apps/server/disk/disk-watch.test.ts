import assert from "node:assert/strict";
import { mkdirSync, mkdtempDisposableSync, statSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { DiskWatch } from "#apps/server/disk/disk-watch.ts";
import { diskSpaceOf, START_BYTES } from "#storage/disk/disk-space.ts";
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

test("a started node creates its reserve file without waiting for the next regular check", async (t) => {
  using directory = mkdtempDisposableSync(join(tmpdir(), "coffer-disk-"));
  const freeBytes = t.mock.fn(() => 10_000 * MIB);
  using _disk = fakeFreeBytes(freeBytes);
  const schedule = setTimeout;
  const never = 2 ** 30;
  t.mock.method(globalThis, "setTimeout", (check: () => void, ms: number) =>
    schedule(check, ms < 1000 ? ms : never),
  );
  const watch = await DiskWatch.begin({
    dataDirectory: directory.path,
    reserveBytes: MIB,
    holdsFile: true,
    status: new Map([["diskWanted", 0]]) as never,
    logger: recordingLogger(),
  });
  t.after(() => watch.close());
  freeBytes.mock.resetCalls();
  await until("a check during the start", () => freeBytes.mock.callCount() > 0);
  watch.started();
  const size = () => statSync(join(directory.path, "reserve"), { throwIfNoEntry: false })?.size;
  await until("the file is complete", () => size() === MIB + START_BYTES);
});
