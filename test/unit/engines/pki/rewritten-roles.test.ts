import assert from "node:assert/strict";
import { test } from "node:test";
import { pkiEngine } from "#engines/pki/pki-engine.ts";
import { aCore } from "#test/core-harness/a-core.ts";

test("replacing a role keeps the restrictions of an import, unless it names them", async () => {
  const core = await aCore({ engines: [pkiEngine], mounts: [{ path: "pki/", type: "pki" }] });
  const write = async (more: object) => {
    const { data } = await core.post("pki/roles/web", { key_type: "any", ...more });
    return [data.not_before_bound, data.require_csr];
  };
  await write({ not_before_bound: "duration", require_csr: true });
  assert.deepEqual(await write({}), ["duration", true]);
  assert.deepEqual(await write({ not_before_bound: "permit", require_csr: false }), ["permit", false]);
});
