import assert from "node:assert/strict";
import { mkdtempDisposableSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { type RunOptions, runStages, type Stage } from "../../../scripts/test/stages.ts";

function outcomes(folder: string, stages: Stage[], options: Partial<RunOptions> = {}): Promise<string[]> {
  const results = runStages(stages, { folder, resume: false, limitMs: 60_000, ...options });
  return Array.fromAsync(results, ({ outcome }) => outcome);
}

test("a run continues after a failure, and resumes with the stages that did not pass", async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), "coffer-stages-"));
  const first = [
    { name: "a", command: "echo broken >&2; false" },
    { name: "b", command: "true" },
    { name: "c", command: "true", missing: "a tool" },
  ];
  assert.deepEqual(await outcomes(folder.path, first), ["failed", "passed", "skipped"]);
  assert.equal(readFileSync(join(folder.path, "a.log"), "utf8"), "broken\n");

  const second = first.map(({ name }) => ({ name, command: name === "b" ? "false" : "true" }));
  assert.deepEqual(await outcomes(folder.path, second, { resume: true }), ["passed", "passed", "passed"]);
  assert.deepEqual(await outcomes(folder.path, second), ["passed", "failed", "passed"]);
});

test("a stage that hangs is stopped", async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), "coffer-stages-"));
  const stages = [{ name: "a", command: "exec sleep 600" }];
  assert.deepEqual(await outcomes(folder.path, stages, { limitMs: 10 }), ["timed out"]);
});

test("a stage requires its test programs, and reports the skips of its latest run", async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), "coffer-stages-"));
  const skipped = [{ file: "a.test.ts", reason: "needs root" }];
  const line = JSON.stringify({ passed: 1, failed: [], skipped });
  const stages = [{ name: "a", command: `[ "$COFFER_CI" = 1 ] && echo '${line}' >> "$COFFER_TEST_RESULTS"` }];
  await outcomes(folder.path, stages);
  const [result] = await Array.fromAsync(
    runStages(stages, { folder: folder.path, resume: false, limitMs: 60_000 }),
  );
  assert.deepEqual(result?.skippedTests, skipped);
});
