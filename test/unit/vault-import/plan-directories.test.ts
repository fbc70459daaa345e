import assert from "node:assert/strict";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { setImmediate as turn } from "node:timers/promises";
import { removeOtherStates } from "#storage/disk/state-directory.ts";
import { recordingLogger } from "#test/recording-logger.ts";
import { BASE, PlanDirectories } from "#vault-import/plan-directories.ts";

const HOUR_MS = 3_600_000;

const ID = "0123456789abcdef";

function aPlan(t: TestContext, isComplete = true) {
  const directory = mkdtempSync(join(tmpdir(), "coffer-plans-"));
  t.after(() => rmSync(directory, { recursive: true }));
  const plans = new PlanDirectories(directory);
  const path = plans.path(ID);
  mkdirSync(path);
  for (const suffix of ["source", BASE]) writeFileSync(`${path}.${suffix}`, "");
  if (isComplete) plans.markComplete(ID);
  return { directory, plans, path };
}

test("the data of a plan that nobody confirms are deleted after a day", async (t) => {
  const { directory, plans, path } = aPlan(t);
  t.mock.timers.enable({ apis: ["setTimeout", "Date"], now: Date.now() });
  plans.removeWhenForgotten(recordingLogger());
  t.mock.timers.tick(23 * HOUR_MS);
  await plans.removeForgotten();
  assert.ok(existsSync(path));
  t.mock.timers.tick(2 * HOUR_MS);
  while (readdirSync(directory).length > 0) await turn();
});

test("a start deletes all files of an import that was not finished", (t) => {
  const { directory } = aPlan(t);
  removeOtherStates(directory);
  assert.deepEqual(readdirSync(directory), []);
});

test("only its own request deletes a plan that is being converted", async (t) => {
  const { plans } = aPlan(t, false);
  t.mock.timers.enable({ apis: ["Date"], now: Date.now() + 25 * HOUR_MS });
  await plans.removeForgotten();
  await plans.discardComplete();
  assert.ok(plans.has(ID));
});
