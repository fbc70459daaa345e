import assert from "node:assert/strict";
import { globSync } from "node:fs";
import { test } from "node:test";
import { partOf, suiteOf } from "../../../scripts/test/suites.ts";

test("npm test shows the whole as well: a killed leader, a foreign client, the tour, every route", () => {
  const files = globSync("test/**/*.test.ts").filter(
    (file) => suiteOf(file) === "everyday" && partOf(file) !== "units",
  );
  assert.deepEqual(files.sort(), [
    "test/compatibility/node-vault.test.ts",
    "test/docs/commands/tour.test.ts",
    "test/integration/cluster/three-nodes.test.ts",
    "test/security/routes.test.ts",
  ]);
});
