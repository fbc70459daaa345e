import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { test } from "node:test";
import { CHART_FILES } from "../../scripts/build/chart-files.ts";

for (const { original, copy } of CHART_FILES)
  test(`the chart's ${basename(copy)} equals its original`, () => {
    assert.ok(
      readFileSync(copy).equals(readFileSync(original)),
      `edit ${original}, and run npm run generate`,
    );
  });

test("the chart has no symbolic links", () => {
  const chart = join(import.meta.dirname, "../../deploy/helm/coffer");
  const entries = readdirSync(chart, { recursive: true, withFileTypes: true });
  assert.deepEqual(
    entries.filter((entry) => entry.isSymbolicLink()),
    [],
  );
});
