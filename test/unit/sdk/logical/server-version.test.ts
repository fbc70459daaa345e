import assert from "node:assert/strict";
import { test } from "node:test";
import { hasChange, parseServerVersion, UNRECORDED_VERSION } from "#sdk/logical/server-version.ts";

for (const [name, expected] of [
  [UNRECORDED_VERSION.name, false],
  ["vault-1.18.12", false],
  ["vault-1.18.13", true],
  ["vault-1.19.20", false],
  ["vault-1.20", false],
  ["vault-1.20.2", true],
  ["vault-1.100.0", true],
  ["vault-2.0.0", true],
  ["openbao-2.0.0", false],
  ["openbao-2.3.2", true],
  ["openbao-10.0.0", true],
] as const)
  test(`${name} ${expected ? "has" : "lacks"} a change with a backport`, () => {
    const server = parseServerVersion(name) ?? assert.fail();
    assert.equal(hasChange(server, { vault: ["1.20.2", "1.18.13"], openbao: ["2.3.2"] }), expected);
  });

test("a name needs a known product and a version", () => {
  for (const name of ["", "vault", "vault-2", "2.0.1", "coffer-0.2.0", "vault-2.0.1+ent"])
    assert.equal(parseServerVersion(name), undefined, name);
});
