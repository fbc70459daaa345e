import assert from "node:assert/strict";
import { test } from "node:test";
import { aGroup, anEntity, aVault } from "#test/in-process-import.ts";
import { checkForeignMembers } from "#vault-import/checks/foreign-members.ts";
import type { ImportedNamespace } from "#vault-import/checks/path-check.ts";
import { ImportReport } from "#vault-import/import-report.ts";

const IDENTITY = { old: { prefix: "logical/id/", entry: { type: "identity" } } };

async function obstaclesOf(...namespaces: Parameters<typeof aVault>[0][]): Promise<string> {
  const report = new ImportReport();
  const all = namespaces.map((entries) => ({ part: { vault: aVault(entries), report }, copied: [IDENTITY] }));
  await checkForeignMembers(all as unknown as ImportedNamespace[]);
  return String(report.describe().obstacles);
}

test("a group with an entity of another namespace stops the import", async () => {
  const obstacles = await obstaclesOf(anEntity("ada", "up"), aGroup("limits", { members: ["ada"] }));
  assert.match(obstacles, /the group limits .* members in another namespace/);
});

test("a group with a subgroup of another namespace stops the import", async () => {
  const obstacles = await obstaclesOf(aGroup("team", { parents: ["limits"] }), aGroup("limits", {}));
  assert.match(obstacles, /the group limits .* members in another namespace/);
});

test("members of the same namespace and deleted members do not", async () => {
  const team = aGroup("team", { members: ["ada", "deleted"], parents: ["all", "gone"] });
  const entries = { ...anEntity("ada", "up"), ...team, ...aGroup("all", {}) };
  assert.equal(await obstaclesOf(anEntity("bob", "up"), entries), "");
});
