import assert from "node:assert/strict";
import { test } from "node:test";
import type { ImportPart } from "#vault-import/content/import-part.ts";
import { importServerSettings } from "#vault-import/content/imported-server-settings.ts";

test("autopilot thresholds that Vault stores as 0 are imported as their defaults", async () => {
  const stored = {
    min_quorum: 3,
    last_contact_threshold: 0,
    dead_server_last_contact_threshold: 0,
    max_trailing_logs: 0,
    server_stabilization_time: 0,
  };
  const written: unknown[] = [];
  await importServerSettings({
    vault: { hasChanged: (key: string) => key.includes("autopilot"), json: () => stored },
    core: {
      request(_operation: string, _path: string, parameters: object) {
        written.push(parameters);
        return { warnings: [] };
      },
      takeOverwritten: () => false,
    },
    report: { imported() {} },
  } as unknown as ImportPart);
  assert.deepEqual(written, [
    {
      cleanup_dead_servers: false,
      disable_upgrade_migration: false,
      min_quorum: 3,
      last_contact_threshold: "10s",
      dead_server_last_contact_threshold: "24h",
      max_trailing_logs: 1000,
      server_stabilization_time: "10s",
    },
  ]);
});
