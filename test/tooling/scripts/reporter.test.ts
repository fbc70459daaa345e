import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { REPORTER } from "../../../scripts/test/results.ts";

function run(...sources: string[]): string {
  using folder = mkdtempDisposableSync(join(tmpdir(), "coffer-reporter-"));
  for (const [index, source] of sources.entries())
    writeFileSync(
      join(folder.path, `${index}.test.mjs`),
      `import { describe, test } from "node:test";${source}`,
    );
  const flags = ["--test", "--test-concurrency=2", `--test-reporter=${REPORTER}`];
  return spawnSync(process.execPath, flags, { cwd: folder.path, env: {}, encoding: "utf8" }).stdout;
}

test("the report has each failure once, the reasons for skips, and the totals", () => {
  const report = run(`
    describe("group", () => {
      test("quiet", () => {});
      test("loud", () => { throw new Error("wrong value"); });
    });
    test("database", { skip: "no database" }, () => {});
    describe("databases", { skip: "no database" }, () => {});`);
  assert.equal(report.match(/wrong value/g)?.length, 1);
  assert.doesNotMatch(report, /quiet/);
  assert.deepEqual(report.trim().split("\n").slice(-3), [
    "Skipped 2: no database (0.test.mjs)",
    "Failed: loud (0.test.mjs:4)",
    "1 passed, 1 failed, 2 skipped",
  ]);
});

test("an exception outside a test counts as a failure, and is shown", () => {
  const report = run(
    `throw new Error("while loading");`,
    `test("leak", () => { setTimeout(() => { throw new Error("too late"); }, 20); });`,
  );
  assert.match(report, /while loading.*too late/s);
  assert.match(report, / 2 failed, 0 skipped\n$/);
});

test("a failure is printed before earlier files finish", () => {
  const report = run(
    `import { existsSync } from "node:fs";
    import { setTimeout } from "node:timers/promises";
    test("slow", async () => { while (!existsSync("exited")) await setTimeout(10); throw 1; });`,
    `import { writeFileSync } from "node:fs";
    test("fast", () => { throw 1; });
    process.on("exit", () => writeFileSync("exited", ""));`,
  );
  assert.match(report, /✖ fast.*✖ slow/s);
});
