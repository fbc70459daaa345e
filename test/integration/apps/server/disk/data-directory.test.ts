import assert from "node:assert/strict";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readlinkSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { prepareDataDirectory } from "#apps/server/disk/data-directory.ts";
import type { ServerConfig } from "#config/server-config.ts";
import { ServerProcess } from "#test/server/server-process.ts";
import { until } from "#test/until.ts";

const folder = mkdtempSync(join(tmpdir(), "coffer-data-"));
after(() => rmSync(folder, { recursive: true }));

const configOf = (path: string): ServerConfig =>
  ({ storage: { type: "file", path, maxEntryBytes: 1 } }) as unknown as ServerConfig;

test("a missing directory is made for its owner alone, parents too", () => {
  const path = join(folder, "a", "b");
  prepareDataDirectory(configOf(path), undefined);
  assert.equal(statSync(path).mode & 0o777, 0o700);
});

test("one that is too open is closed", () => {
  const path = join(folder, "open");
  mkdirSync(path, { mode: 0o755 });
  prepareDataDirectory(configOf(path), { path, mode: 0o700 });
  assert.equal(statSync(path).mode & 0o777, 0o700);
});

test("a file system error is one sentence that names the path", () => {
  writeFileSync(join(folder, "file"), "");
  assert.throws(
    () => prepareDataDirectory(configOf(join(folder, "file", "data")), undefined),
    /^Error: the data directory \S+file\/data cannot be created: a part of its path is not a directory \(ENOTDIR\)$/,
  );
});

test("a file system that takes no directories is named, too", { skip: process.platform !== "linux" }, () => {
  assert.throws(
    () => prepareDataDirectory(configOf("/proc/coffer/data"), undefined),
    /^Error: the data directory \/proc\/coffer\/data cannot be created: its file system does not allow new directories; choose another path \(ENOTSUP\)$/,
  );
});

test("a server deletes a killed server's in-memory data, but not data in use", {
  skip: process.platform !== "linux" && "/proc shows where a process keeps its state",
}, async () => {
  await using killed = await ServerProcess.start({ dev: [] });
  await using living = await ServerProcess.start({ dev: [] });
  const [left, used] = [directoryOf(killed), directoryOf(living)];
  assert.ok(existsSync(left));
  // From then on servers of other tests may delete it as well.
  await killed.end("SIGKILL");
  await using _next = await ServerProcess.start({ dev: [] });
  await until("the directory is gone", () => !existsSync(left) || undefined);
  assert.ok(existsSync(used));
  assert.equal(await living.end("SIGTERM"), 0);
  assert.ok(!existsSync(used));
});

function directoryOf({ pid }: ServerProcess): string {
  const descriptors = `/proc/${pid}/fd`;
  for (const name of readdirSync(descriptors)) {
    const [found] = /^.*\/coffer-inmem-\w{6}(?=\/)/.exec(linkOf(join(descriptors, name))) ?? [];
    if (found !== undefined) return found;
  }
  throw new Error(`process ${pid} has no state`);
}

/** A descriptor may be closed meanwhile. */
function linkOf(path: string): string {
  try {
    return readlinkSync(path);
  } catch {
    return "";
  }
}
