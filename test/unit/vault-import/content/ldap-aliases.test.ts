import assert from "node:assert/strict";
import { test } from "node:test";
import type { MountEntry } from "#core/state/mount-entry.ts";
import { anEntity, aStagedCore, aVault } from "#test/in-process-import.ts";
import type { CopiedMount } from "#vault-import/content/copy-mounts.ts";
import { checkLdapAliases } from "#vault-import/content/ldap-aliases.ts";
import { ImportReport } from "#vault-import/import-report.ts";

const entry = { kind: "auth", type: "ldap", path: "auth/ldap/", accessor: "ldap" } as MountEntry;
const COPIED = [{ old: { prefix: "auth/1/" }, entry } as CopiedMount];
const SEARCH = { binddn: "cn=search", bindpass: "secret" };

for (const [title, stops, alias, config] of [
  ["a username with a direct bind", true, "ada", {}],
  ["a DN with a direct bind", false, "cn=Ada,OU=people", {}],
  ["a common name with upndomain", true, "Ada Lovelace", { upndomain: "example.org" }],
  ["a principal with upndomain", false, "ada@example.org", { upndomain: "example.org" }],
  ["a common name with a search", false, "Ada Lovelace", SEARCH],
  ["a common name with an anonymous search", true, "Ada Lovelace", { discoverdn: true }],
  ["a common name with username_as_alias", true, "ada lovelace", { ...SEARCH, username_as_alias: true }],
  ["a username with username_as_alias", false, "Ada", { username_as_alias: true }],
] satisfies [string, boolean, string, object][])
  test(`an LDAP alias that is ${title} ${stops ? "stops" : "does not stop"} the import`, async () => {
    const report = new ImportReport();
    const vault = aVault({
      ...anEntity(alias, "ldap", { loginName: "ada" }),
      "auth/1/config": { userdn: "ou=people", ...config },
    });
    const mounts = new Map([["ldap", entry]]);
    await checkLdapAliases(
      { core: await aStagedCore(), vault, report, mounts, prefix: "logical/id/" },
      COPIED,
    );
    assert.equal(report.isBlocked, stops);
  });
