import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { test } from "node:test";
import { CHART_FILES, SCHEMA_FILE } from "../../scripts/build/chart-files.ts";
import { chartSchema } from "../../scripts/build/chart-schema.ts";

for (const { original, copy } of CHART_FILES)
  test(`the chart's ${basename(copy)} equals its original`, () => {
    assert.ok(
      readFileSync(copy).equals(readFileSync(original)),
      `edit ${original}, and run npm run generate`,
    );
  });

test("the chart's schema follows from its values", () => {
  assert.ok(readFileSync(SCHEMA_FILE, "utf8") === chartSchema(), "run npm run generate");
});

test("the chart has no symbolic links", () => {
  const chart = join(import.meta.dirname, "../../deploy/helm/coffer");
  const entries = readdirSync(chart, { recursive: true, withFileTypes: true });
  assert.deepEqual(
    entries.filter((entry) => entry.isSymbolicLink()),
    [],
  );
});
