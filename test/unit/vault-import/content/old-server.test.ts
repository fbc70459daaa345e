import assert from "node:assert/strict";
import { test } from "node:test";
import { aVault } from "#test/in-process-import.ts";
import { oldServerOf } from "#vault-import/content/old-server.ts";

const ran = (Version: string, year: number) => {
  const time = `${year}-06-01T00:00:00Z`;
  return { [`core/versions/${Version}`]: { Version, TimestampInstalled: time, BuildDate: time } };
};
const AGENT_REGISTRY = { "core/mounts": { entries: [{ type: "agent_registry" }] } };

for (const [version, entries] of [
  ["vault-1.8", {}],
  ["vault-1.20.2", { ...ran("1.9.3", 2022), ...ran("1.20.2", 2025) }],
  ["vault-2.0.0", ran("2.0.0", 2026)],
  ["vault-2.1.0", { ...ran("2.1.0", 2026), ...AGENT_REGISTRY }],
  ["openbao-2.0.1", { ...ran("1.14.1", 2023), ...ran("2.0.1", 2024) }],
  ["openbao-2.6.2", ran("2.6.2", 2026)],
] satisfies [string, Record<string, object>][])
  test(`the data of ${version} is recognized`, async () => {
    assert.equal((await oldServerOf(aVault(entries))).version.name, version);
  });

test("a repeated import knows the version of the last one", async () => {
  const before = ran("1.15.0", 2023);
  const { version, formerVersion } = await oldServerOf(aVault({ ...before, ...ran("1.16.0", 2024) }, before));
  assert.deepEqual([version.name, formerVersion.name], ["vault-1.16.0", "vault-1.15.0"]);
});
