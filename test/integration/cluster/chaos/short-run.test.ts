// One short run of `npm run chaos`, always the same: what hurts most, once each. `npm run nightly` has the long ones, with new plans,
// over databases that nodes share, and with a peer that unseals them.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { describeRun } from "#test/chaos/describe-run.ts";
import { runChaos } from "#test/chaos/run-chaos.ts";

const KINDS = ["kill -9", "one-way partition", "SIGSTOP", "disk full", "all nodes killed"];

test("three nodes are broken while clients work: nothing is lost, nothing done twice", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "coffer-chaos-"));
  const say = (line: string): void => t.diagnostic(line);
  const report = await runChaos({ seconds: 20, kinds: KINDS, seed: 1, folder, say });
  for (const line of describeRun(report)) say(line);
  assert.deepEqual(report.problems.slice(0, 5), [], `history and logs: ${folder}`);
  assert.ok(report.history.longestGapMs(0) > 0);
  assert.ok(report.history.calls.length > 100);
  rmSync(folder, { recursive: true });
});
