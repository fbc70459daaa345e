import assert from "node:assert/strict";
import { test } from "node:test";
import { exportedData } from "#apps/cli/commands/export/exported-data.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";

test("export rejects an -only path that is not a mount", async () => {
  const client = { read: async () => ({ data: { "a/": { type: "kv" } } }) } as unknown as VaultClient;
  await assert.rejects(exportedData({ source: client, target: client }, ["a/,b/"]).next(), {
    name: "CliError",
    message: /no secrets engine at a\/,b\//,
  });
});
