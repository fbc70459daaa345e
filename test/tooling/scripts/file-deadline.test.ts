import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";

test("a test file that leaks a server fails the run by name", () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), "coffer-deadline-"));
  const file = join(folder.path, "leak.test.mjs");
  writeFileSync(file, `(await import("node:net")).createServer().listen(0, "127.0.0.1");`);

  const { status, stderr } = spawnSync(
    process.execPath,
    ["--test", "--test-reporter=./scripts/test/file-deadline.ts", file],
    { env: { COFFER_TEST_FILE_SECONDS: "0.1" }, encoding: "utf8" },
  );

  assert.equal(status, 1);
  assert.match(stderr, /leak\.test\.mjs did not exit within 0\.1 seconds/);
});
