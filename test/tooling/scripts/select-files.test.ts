import assert from "node:assert/strict";
import { test } from "node:test";
import { selectFiles } from "../../../scripts/test/select-files.ts";

const NEAR = "test/unit/core/verification/evaluate.test.ts";
const IMPORTING = "test/integration/apps/cli/commands/operator/upgrade-check.test.ts";
const ALL = [NEAR, IMPORTING, "test/tooling/scripts/suites.test.ts"];

test("a source file selects the tests in the nearest folder that mirrors it", () => {
  assert.deepEqual(selectFiles(ALL, "src/core/verification/conditions/catalog.ts"), [NEAR]);
});

test("a source file selects the tests that import it, however its path is written", () => {
  for (const start of ["", "./", `${process.cwd()}/`])
    assert.deepEqual(selectFiles(ALL, `${start}src/apps/cli/commands/operator/upgrade-plan.ts`), [IMPORTING]);
});

test("any other filter is a part of a test's path", () => {
  assert.deepEqual(selectFiles(ALL, "core/verif"), [NEAR]);
});
