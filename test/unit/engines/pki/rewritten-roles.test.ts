import assert from "node:assert/strict";
import { test } from "node:test";
import { pkiEngine } from "#engines/pki/pki-engine.ts";
import { DEFAULT_ROLE, roleRecord } from "#engines/pki/roles/role.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { imported } from "#test/imported-mount.ts";

async function withImportedRole() {
  const { core } = await imported(
    pkiEngine,
    { "role/web": { key_type: "any" } },
    { serverVersion: "vault-2.0.1" },
  );
  const write = async (more: object) => {
    const { data } = await core.post("old/roles/web", { key_type: "any", ...more });
    return data.require_csr;
  };
  return { core, write };
}

test("replacing a role keeps the restrictions of an import, unless it names them", async () => {
  const { write } = await withImportedRole();
  assert.deepEqual(
    [await write({}), await write({}), await write({ require_csr: false })],
    [true, true, false],
  );
});

test("replacing a role that was not imported resets omitted restrictions", async () => {
  const { core, write } = await withImportedRole();
  await core.request({ method: "DELETE", path: "old/roles/web" });
  await write({ require_csr: true });
  assert.equal(await write({}), false);
});

test("a stored not_before_bound=permit counts only if it was chosen", () => {
  const role = { ...DEFAULT_ROLE, not_before_bound: "permit" };
  assert.deepEqual(roleRecord.decode(roleRecord.encode(role)), role);
  assert.deepEqual(roleRecord.decode(utf8(`pki-role/1\n${JSON.stringify(role)}`)), DEFAULT_ROLE);
});

test("a role cannot ask for leases of certificates that it does not store", async () => {
  const { core } = await withImportedRole();
  const { errors } = await core.post("old/roles/web", { no_store: true, generate_lease: true });
  assert.match(errors.join(), /mutually exclusive/);
});
