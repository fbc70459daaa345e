import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { test } from "node:test";
import type { Report } from "../../../bench/report/report.ts";

const skip = !process.env.COFFER_CI && spawnSync("go", ["version"]).status !== 0 && "Go is not installed";

test("a quick fleet benchmark serves every pod of each wave", { skip }, () => {
  const run = spawnSync(process.execPath, ["bench/main.ts", "fleet", "--quick", "--json=-"], {
    encoding: "utf8",
  });
  assert.equal(run.status, 0, run.stderr);
  const { rows } = JSON.parse(run.stdout) as Report;
  assert.deepEqual(
    rows.map(({ figures }) => figures.failed),
    [0, 0, 0],
  );
});
