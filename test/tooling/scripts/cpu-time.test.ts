import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";

test("a test file with threads is timed once", () => {
  const folder = mkdtempSync(join(tmpdir(), "cpu-time-"));
  const [book, file] = [join(folder, "times"), join(folder, "threads.cjs")];
  writeFileSync(
    file,
    'const { isMainThread, Worker } = require("worker_threads"); if (isMainThread) new Worker(__filename);',
  );
  const env = { ...process.env, COFFER_TEST_TIMES: book };
  spawnSync(process.execPath, ["--import=./scripts/test/cpu-time.ts", file], { env });
  assert.equal(readFileSync(book, "utf8").match(/\n/g)?.length, 1);
  rmSync(folder, { recursive: true });
});
