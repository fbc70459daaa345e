import assert from "node:assert/strict";
import { test } from "node:test";
import { reloadPaths } from "#core/configuration/configuration-paths.ts";
import { aCore } from "#test/core-harness/a-core.ts";

const engine = {
  type: "system",
  kind: "secret",
  isBuiltIn: true,
  paths: reloadPaths(),
  open: () => undefined,
} as const;

for (const [subsystem, status, errors] of [
  ["license", 204, []],
  ["log_level", 404, ["1 error occurred:\n\t* unsupported path\n\n"]],
  ["", 404, ["1 error occurred:\n\t* unsupported path\n\n"]],
] as const) {
  test(`reloading "${subsystem}" returns ${status}, as in Vault Community Edition`, async () => {
    const core = await aCore({ engines: [engine], mounts: [{ path: "sys/", type: "system" }] });
    const response = await core.post(`sys/config/reload${subsystem && "/"}${subsystem}`);
    assert.deepEqual([response.status, response.errors], [status, errors]);
  });
}
