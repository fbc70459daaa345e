import assert from "node:assert/strict";
import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { FileWatcher } from "#apps/agent/process/file-watcher.ts";

test("a path with a null byte is skipped, and a change to another file is reported", (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  using directory = mkdtempDisposableSync(join(tmpdir(), "coffer-watcher-"));
  const path = join(directory.path, "template");
  const onChange = t.mock.fn();
  using watcher = new FileWatcher(onChange);
  watcher.watch(["hunter2\0", path]);
  writeFileSync(path, "new");
  t.mock.timers.tick(1000);
  assert.equal(onChange.mock.callCount(), 1);
});
