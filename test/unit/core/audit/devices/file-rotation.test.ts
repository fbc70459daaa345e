import assert from "node:assert/strict";
import fs from "node:fs";
import { test } from "node:test";
import { logFiles } from "#core/activity/log-files.ts";
import { checkRotation, readDeviceSettings } from "#core/audit/device-settings.ts";
import { FileRotation, type FileRotationOptions } from "#core/audit/devices/file-rotation.ts";
import { errno, fileDevice } from "../stage/file-device.ts";
import { ScratchDirectory } from "../stage/scratch-directory.ts";

/** A device whose file is full after two lines of one character. */
function writer(scratch: ScratchDirectory, options: Partial<FileRotationOptions> = {}) {
  const rotation = new FileRotation({
    maxBytes: 4,
    maxFiles: 0,
    files: fs,
    lock: FileRotation.makeLock(),
    clock: { wallMs: () => 1e12, monotonicMs: () => 0 },
    logger: { warn: (message) => assert.fail(message) },
    ...options,
  });
  const device = fileDevice(scratch.file("a.log"), { rotation });
  return {
    write(characters: string): void {
      for (const character of characters) device.append(Buffer.from(`${character}\n`));
    },
    reopen: () => device.reopen(),
    [Symbol.dispose]: () => device.close(),
  };
}

/** The current file, then the rotated ones from oldest to newest. */
function contents(scratch: ScratchDirectory): string[] {
  return fs
    .readdirSync(scratch.path)
    .sort()
    .map((name) => scratch.text(name).replaceAll("\n", ""));
}

test("all rotated files are kept by default, and the activity search finds them", () => {
  using scratch = new ScratchDirectory();
  using log = writer(scratch);
  log.write("abcde");
  assert.deepEqual(contents(scratch), ["e", "ab", "cd"]);
  assert.deepEqual(
    logFiles(scratch.file("a.log")).map(({ format }) => format),
    ["plain", "plain", "plain"],
  );
});

test("only the oldest rotated files are deleted, even if the clock goes back", () => {
  using scratch = new ScratchDirectory();
  for (const name of ["a.log.1", "a.log.19990101T000000.000Z.gz", "b.log.19990101T000000.000Z"])
    fs.writeFileSync(scratch.file(name), "other");
  let nowMs = 1e12;
  using log = writer(scratch, { maxFiles: 2, clock: { wallMs: () => nowMs--, monotonicMs: () => 0 } });
  log.write("abcdefghi");
  assert.deepEqual(contents(scratch), ["i", "other", "other", "ef", "gh", "other"]);
});

test("a new limit frees space before the next rotation", () => {
  using scratch = new ScratchDirectory();
  using unlimited = writer(scratch);
  unlimited.write("abcdefg");
  using limited = writer(scratch, { maxFiles: 1 });
  limited.write("h");
  assert.deepEqual(contents(scratch), ["gh", "ef"]);
});

test("a new limit frees space even if the full volume fails the rename", () => {
  using scratch = new ScratchDirectory();
  using unlimited = writer(scratch);
  unlimited.write("abcdef");
  const files = { ...fs, renameSync: () => assert.fail(errno("ENOSPC")) };
  using limited = writer(scratch, { maxFiles: 1, files, logger: { warn: () => {} } });
  limited.write("g");
  assert.deepEqual(contents(scratch), ["efg", "cd"]);
});

test("a thread that writes and reopens during a rotation loses nothing, and does not rotate again", () => {
  using scratch = new ScratchDirectory();
  const lock = FileRotation.makeLock();
  using other = writer(scratch, { lock });
  const renameSync: typeof fs.renameSync = (from, to) => {
    other.reopen();
    other.write("x");
    fs.renameSync(from, to);
  };
  using log = writer(scratch, { lock, files: { ...fs, renameSync } });
  log.write("abc");
  other.write("y");
  assert.deepEqual(contents(scratch), ["cy", "abx"]);
});

test("a failed rotation warns once, and fails no write", () => {
  using scratch = new ScratchDirectory();
  const warnings: string[] = [];
  const files = { ...fs, renameSync: () => assert.fail(errno("EACCES")) };
  using log = writer(scratch, { files, logger: { warn: (message) => warnings.push(message) } });
  log.write("abcde");
  assert.deepEqual([contents(scratch), warnings], [["abcde"], ["cannot rotate the audit file"]]);
});

test("invalid options are rejected by name, but do not stop a stored device", () => {
  for (const [name, value] of [
    ["rotate_bytes", "100"],
    ["rotate_bytes", "large"],
    ["rotate_max_files", "-1"],
  ] as const) {
    const device = { type: "file", options: { file_path: "/a.log", rotate_bytes: "1MiB", [name]: value } };
    assert.throws(() => checkRotation(device), new RegExp(`"${name}" must be`));
    assert.equal("rotation" in readDeviceSettings(device).target, false);
  }
});
