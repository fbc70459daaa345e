import assert from "node:assert/strict";
import { globSync } from "node:fs";
import { test } from "node:test";
import { ASSIGNMENTS, filesOf, partOf, suiteOf } from "../../../scripts/test/suites.ts";

test("npm test includes a killed leader, a third-party client, the quick start and every route", () => {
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

test("npm test covers every folder of unit tests", () => {
  const folders = Map.groupBy(filesOf("unit/*/**/*"), (file) => file.split("/", 3).join("/"));
  for (const [folder, files] of folders) assert.ok(files.map(suiteOf).includes("everyday"), folder);
});

test("CI runs all tests of Raft, storage, failover, seals and self-initialization, but two of DR sites", () => {
  const core = /raft\/|storage\/|physical\/|simulation|durability|chaos|cluster\/failover|seal|self-init/;
  assert.deepEqual(
    filesOf("**/*")
      .filter((file) => core.test(file) && suiteOf(file) === "nightly")
      .sort(),
    [
      "test/integration/cluster/chaos/far-sites.test.ts",
      "test/integration/cluster/failover-incidents.test.ts",
    ],
  );
});

test("every glob matches a file", () => {
  const globs = ASSIGNMENTS.flatMap(([, ...some]) => some);
  assert.deepEqual(
    globs.filter((glob) => filesOf(glob).length === 0),
    [],
  );
});
