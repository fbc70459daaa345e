import assert from "node:assert/strict";
import { test } from "node:test";
import { transitEngine } from "#engines/transit/transit-engine.ts";
import { aCore } from "#test/core-harness/a-core.ts";

test("a managed key rejects auto_rotate_period by name", async () => {
  const core = await aCore({ engines: [transitEngine], mounts: [{ path: "transit/", type: "transit" }] });
  const key = { type: "managed_key", managed_key_name: "ca", auto_rotate_period: "2h" };
  const { status, errors } = await core.post("transit/keys/a", key);
  assert.equal(status, 400);
  assert.match(`${errors}`, /auto_rotate_period is not supported for managed keys/);
});
