import assert from "node:assert/strict";
import { test } from "node:test";
import { pkiEngine } from "#engines/pki/pki-engine.ts";
import { imported } from "#test/imported-mount.ts";

async function withImportedRole() {
  const { core } = await imported(
    pkiEngine,
    { "role/web": { key_type: "any" } },
    { serverVersion: "vault-2.0.1" },
  );
  const write = async (more: object) => {
    const { data } = await core.post("old/roles/web", { key_type: "any", ...more });
    return [data.not_before_bound, data.require_csr];
  };
  return { core, write };
}

test("replacing a role keeps the restrictions of an import, unless it names them", async () => {
  const { write } = await withImportedRole();
  assert.deepEqual(await write({}), ["duration", true]);
  assert.deepEqual(await write({}), ["duration", true]);
  assert.deepEqual(await write({ not_before_bound: "permit", require_csr: false }), ["permit", false]);
});

test("replacing a role that was not imported resets omitted restrictions", async () => {
  const { core, write } = await withImportedRole();
  await core.request({ method: "DELETE", path: "old/roles/web" });
  await write({ not_before_bound: "duration", require_csr: true });
  assert.deepEqual(await write({}), ["permit", false]);
});
