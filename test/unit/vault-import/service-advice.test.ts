import assert from "node:assert/strict";
import { test } from "node:test";
import { bringEntries, OldVault } from "#test/old-vault.ts";
import { InProcessServer } from "#test/server/in-process-server.ts";

test("the suggested -replace flag quotes the mount's path", async () => {
  await using server = await InProcessServer.start();
  const vault = await OldVault.open();
  vault.mount("core/mounts", "kv", { kept: { a: "1" } }, "r&d");
  const bring = () => bringEntries(server, vault.entries, { only: ["r&d/"] });
  await bring();
  await assert.rejects(bring, /-replace='r&d\/'/);
});
