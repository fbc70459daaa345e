import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { LOG_FILE_BYTES } from "#lib/logging/log-file.ts";
import { LogRotation, type LogRotationOptions } from "#lib/logging/log-rotation.ts";
import { recordingLogger } from "#test/recording-logger.ts";

test("a log file that is out of reach for a while is put aside when it is there again", () => {
  const folder = mkdtempSync(join(tmpdir(), "coffer-log-"));
  const place = join(folder, "logs");
  const moved = join(folder, "moved");
  mkdirSync(place);
  const rotation = new LogRotation({
    path: join(place, "server.log"),
    memory: new SharedArrayBuffer(LOG_FILE_BYTES),
    limits: { rotateBytes: 1, rotateMs: 3_600_000, rotateMaxFiles: undefined },
    logger: recordingLogger(),
    wallMs: () => 1_800_000_000_000,
  });
  try {
    writeFileSync(join(place, "server.log"), "a line\n");
    renameSync(place, moved);
    // Like a directory that may not be entered, but for root as well.
    symlinkSync(place, place);
    rotation.rotateIfDue();
    rmSync(place);
    renameSync(moved, place);
    rotation.rotateIfDue();
    assert.match(readdirSync(place).join(), /^server-\d+\.log$/);
  } finally {
    rotation.close();
    rmSync(folder, { recursive: true });
  }
});

const HOUR_MS = 3_600_000;

function aRotation(t: TestContext, name: string, limits: Partial<LogRotationOptions["limits"]>) {
  const folder = mkdtempSync(join(tmpdir(), "coffer-log-"));
  const path = join(folder, name);
  const clock = { wallMs: 1_800_000_000_000 };
  const logger = recordingLogger();
  const rotation = new LogRotation({
    path,
    memory: new SharedArrayBuffer(LOG_FILE_BYTES),
    limits: { rotateBytes: undefined, rotateMs: HOUR_MS, rotateMaxFiles: undefined, ...limits },
    logger,
    wallMs: () => clock.wallMs,
  });
  writeFileSync(path, "a line\n");
  t.after(() => {
    rotation.close();
    rmSync(folder, { recursive: true });
  });
  return { rotation, clock, logger, files: () => readdirSync(folder) };
}

test("a log file that cannot be put aside is a line a minute, not a second", (t) => {
  // With the time behind it the name is too long.
  const { rotation, clock, logger } = aRotation(t, `${"x".repeat(240)}.log`, { rotateBytes: 1 });
  for (let second = 0; second < 120; second++, clock.wallMs += 1000) rotation.rotateIfDue();
  assert.equal(logger.lines.length, 2);
});

test("a clock that was set back does not keep a log file from being put aside", (t) => {
  const { rotation, clock, files } = aRotation(t, "server.log", {});
  clock.wallMs -= 24 * HOUR_MS;
  rotation.rotateIfDue();
  assert.match(files().join(), /^server-\d+\.log$/);
});
