import assert from "node:assert/strict";
import { test } from "node:test";
import { archivesMissing, bringEntries, OldVault } from "#test/old-vault.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";

test("the suggested -replace flag quotes the mount's path", { skip: archivesMissing }, async () => {
  await using server = await UnsealedServer.start({ tls: false });
  const vault = await OldVault.open();
  vault.mount("core/mounts", "kv", { kept: { a: "1" } }, "r&d");
  const bring = () => bringEntries(server, vault.entries, { only: ["r&d/"] });
  await bring();
  await assert.rejects(bring, /-replace='r&d\/'/);
});
