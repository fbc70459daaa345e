import assert from "node:assert/strict";
import { test } from "node:test";
import { pkiEngine } from "#engines/pki/pki-engine.ts";
import { transitEngine } from "#engines/transit/transit-engine.ts";
import { aCore } from "#test/core-harness/a-core.ts";

for (const path of ["transit/keys/a", "pki/keys/generate/internal", "pki/root/generate/exported"])
  test(`${path} rejects managed_key_name instead of generating a software key`, async () => {
    const mounts = ["transit", "pki"].map((type) => ({ path: `${type}/`, type }));
    const core = await aCore({ engines: [transitEngine, pkiEngine], mounts });
    const { status, errors } = await core.post(path, { managed_key_name: "ca", common_name: "Root" });
    assert.equal(status, 400);
    assert.match(`${errors}`, /managed_key_name requires/);
  });
