import assert from "node:assert/strict";
import fs, {
  existsSync,
  mkdirSync,
  mkdtempSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { makeDirectories } from "#lib/base/make-directories.ts";

const scratch = mkdtempSync(join(tmpdir(), "coffer-directories-"));
after(() => rmSync(scratch, { recursive: true }));

test("missing parents are made with the same mode, whatever slashes the path has", () => {
  makeDirectories(fs, `${scratch}/a//b/c/`, 0o700);
  assert.equal(statSync(join(scratch, "a")).mode & 0o777, 0o700);
  assert.equal(statSync(join(scratch, "a/b/c")).mode & 0o777, 0o700);
});

test("a directory that exists stays as it is, also behind a link", () => {
  mkdirSync(join(scratch, "open"), { mode: 0o750 });
  symlinkSync("open", join(scratch, "link"));
  makeDirectories(fs, join(scratch, "link"), 0o700);
  makeDirectories(fs, "/", 0o700);
  makeDirectories(fs, ".", 0o700);
  assert.equal(statSync(join(scratch, "open")).mode & 0o777, 0o750);
});

test("a file in the way is an error", () => {
  writeFileSync(join(scratch, "file"), "");
  assert.throws(() => makeDirectories(fs, join(scratch, "file")), { code: "EEXIST" });
  assert.throws(() => makeDirectories(fs, join(scratch, "file", "below")), { code: "ENOTDIR" });
});

test("a file system that takes no directories is an error, and no endless loop", () => {
  const missing = { code: "ENOENT" };
  const files = {
    mkdirSync: (path: string) => {
      throw path === "/proc" || path === "/" ? { code: "EEXIST" } : missing;
    },
    statSync: (path: string) => ({ isDirectory: () => path === "/proc" || path === "/" }),
  };
  const message = "/proc/x cannot be created: the file system of /proc does not allow new directories";
  assert.throws(() => makeDirectories(files, "/proc/x/y/z"), { code: "ENOTSUP", message });
  if (existsSync("/proc/self")) assert.throws(() => makeDirectories(fs, "/proc/x"), { message });
});
