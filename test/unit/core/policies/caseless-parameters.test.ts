// Where a handler ignores the case of a value, `denied_parameters` ignores it too.
import assert from "node:assert/strict";
import { test } from "node:test";
import { configEngine } from "#engines/config/config-engine.ts";
import { pkiEngine } from "#engines/pki/pki-engine.ts";
import { aCompany } from "../identity/stage/delegating-company.ts";

const engines = [configEngine, pkiEngine];
const mounts = engines.map(({ type }) => ({ path: `${type}/`, type }));

for (const [path, parameter] of [
  ["identity/access/request/1", "policy"],
  ["identity/access/request/1", "group"],
  ["identity/entity", "name"],
  ["identity/entity-alias", "name"],
  ["identity/group", "name"],
  ["identity/group-alias", "name"],
  ["identity/lookup/group", "name"],
  ["identity/lookup/entity", "alias_name"],
  ["config/namespaces/shop/db", "inherits"],
  ["broker/services/pay", "hosts"],
  ["broker/services/pay", "methods"],
  ["pki/root/generate/kms", "managed_key_name"],
] as const)
  test(`a denied ${parameter} at ${path} is denied in any case`, async () => {
    const { core, setPolicy, child } = await aCompany({ engines, mounts });
    const denied = `denied_parameters = { ${parameter} = ["prod"] }`;
    await setPolicy("writer", `path "*" {\n capabilities = ["create", "update", "read"]\n ${denied}\n}`);
    const token = await child({ policies: ["writer"] });
    const isDenied = async (value: string) =>
      (await core.post(path, { [parameter]: value }, token)).status === 403;
    assert.deepEqual([await isDenied("PROD"), await isDenied("other")], [true, false]);
  });
