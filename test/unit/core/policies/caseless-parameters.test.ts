// Where a handler ignores the case of a value or the spaces around it, `denied_parameters` does too.
import assert from "node:assert/strict";
import { test } from "node:test";
import { configEngine } from "#engines/config/config-engine.ts";
import { pkiEngine } from "#engines/pki/pki-engine.ts";
import { aCompany, SECRET } from "../identity/stage/delegating-company.ts";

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

test("spaces around a denied name with a comma do not bypass the constraint", async () => {
  const { core, setPolicy, child } = await aCompany();
  const denied = 'denied_parameters = { name = ["cn=all,ou=groups"] }';
  await setPolicy("writer", `path "identity/*" {\n capabilities = ["create", "update"]\n ${denied}\n}`);
  const token = await child({ policies: ["writer"] });
  const statuses: number[] = [];
  for (const name of ["cn=all,ou=groups ", "\u00a0cn=all,ou=groups", "cn=few,ou=groups "])
    statuses.push((await core.post("identity/group", { name }, token)).status);
  assert.deepEqual(statuses, [403, 403, 200]);
});

test("a broker service rejects a method that is ASCII only in uppercase", async () => {
  const { core } = await aCompany();
  const service = { hosts: "pay.example.com", source: SECRET, methods: "po\u017ft" };
  assert.match((await core.post("broker/services/pay", service)).errors.join(), /methods: expected names/);
});
