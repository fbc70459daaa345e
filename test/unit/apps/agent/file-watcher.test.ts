import assert from "node:assert/strict";
import { test } from "node:test";
import { FileWatcher } from "#apps/agent/process/file-watcher.ts";

test("a path with a null byte causes no error that would quote it", () => {
  using watcher = new FileWatcher(() => undefined);
  assert.doesNotThrow(() => watcher.watch(["hunter2\0"]));
});
