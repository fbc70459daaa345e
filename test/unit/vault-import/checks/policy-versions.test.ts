import assert from "node:assert/strict";
import { test } from "node:test";
import { parseServerVersion, UNRECORDED_VERSION } from "#sdk/logical/server-version.ts";
import { aVault } from "#test/in-process-import.ts";
import { checkPolicyVersions } from "#vault-import/checks/policy-versions.ts";
import { ImportReport } from "#vault-import/import-report.ts";

const allow = (path: string) => `path "${path}" { capabilities = ["update"] }\n`;
const deny = (path: string) => `path "${path}" { capabilities = ["deny"] }\n`;

async function check(server: string, policies: readonly string[]) {
  const report = new ImportReport();
  const vault = aVault({
    "core/mounts": { entries: [{ table: "mounts", path: "pki/", type: "pki", uuid: "ca", config: {} }] },
    "logical/ca/role/admin": {},
    ...Object.fromEntries(policies.map((Raw, at) => [`sys/policy/p${at}`, { Raw }])),
  });
  await checkPolicyVersions({ vault, report }, parseServerVersion(server) ?? UNRECORDED_VERSION);
  return report;
}

for (const [title, stops, policies] of [
  ["a wildcard with a deny rule", true, [allow("pki/*") + deny("pki/root/*")]],
  ["a deny rule in another policy", true, [allow("pki/*"), deny("pki/root/*")]],
  ["a denied role", true, [allow("pki/*") + deny("pki/issue/admin")]],
  ["a prefix of the added paths", true, [allow("pki/issue*")]],
  ["a deny rule for the added paths", false, [allow("pki/*") + deny("pki/root/*") + deny("pki/issuer*")]],
  ["an administrator and a client", false, [allow("*"), allow("pki/issue/*")]],
] as const)
  test(`${title} ${stops ? "stops" : "does not stop"} an import from before Vault 1.11`, async () => {
    assert.equal((await check("vault-1.10.11", policies)).isBlocked, stops);
    assert.equal((await check("vault-1.11.0", policies)).isBlocked, false);
  });
