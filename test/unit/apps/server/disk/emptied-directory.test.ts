import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { isEmptied, watchForEmptying } from "#apps/server/disk/emptied-directory.ts";
import { until } from "#test/until.ts";

function aDataDirectory(t: TestContext): string {
  const path = mkdtempSync(join(tmpdir(), "coffer-emptied-"));
  t.after(() => rmSync(path, { recursive: true, force: true }));
  mkdirSync(join(path, "log"));
  for (const name of ["node.json", "log/1.log", "reserve"]) writeFileSync(join(path, name), "");
  return path;
}

for (const [deleted, expected] of [
  [["log"], false],
  [["node.json"], false],
  [["node.json", "log"], true],
  [["node.json", "log/1.log"], true],
  [["."], true],
] as const)
  test(`a data directory without ${deleted.join(" and ")} counts as emptied: ${expected}`, async (t) => {
    const path = aDataDirectory(t);
    for (const name of deleted) rmSync(join(path, name), { recursive: true });
    assert.equal(await isEmptied(path), expected);
  });

test("an emptied directory stops a running node, but not one that is already stopping", async (t) => {
  const path = aDataDirectory(t);
  const reasons: string[] = [];
  watchForEmptying(path, () => reasons.push("stopping"), 1)[Symbol.dispose]();
  using _watch = watchForEmptying(path, (reason) => reasons.push(reason), 1);
  rmSync(path, { recursive: true });
  await until("the node stops", async () => reasons.length > 0);
  assert.match(reasons.join(), /^the data directory \S+ was emptied .* snapshot$/);
});
