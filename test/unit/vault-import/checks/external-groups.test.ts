import assert from "node:assert/strict";
import { test } from "node:test";
import type { MountEntry } from "#core/state/mount-entry.ts";
import {
  aGroup,
  anEnforcement,
  anEntity,
  anExternalGroup,
  aStagedCore,
  aVault,
} from "#test/in-process-import.ts";
import { checkExternalGroups } from "#vault-import/checks/external-groups.ts";
import { checkPolicyTemplates } from "#vault-import/checks/policy-templates.ts";
import { ImportReport } from "#vault-import/import-report.ts";

const BASE = {
  ...anEntity("ada", "oidc"),
  "sys/policy/deny": { Raw: 'path "kv/a" { capabilities = ["deny"] }' },
  "sys/policy/read": { Raw: 'path "kv/a" { capabilities = ["read"] }' },
  "sys/policy/broad": { Raw: 'path "kv/*" { capabilities = ["read", "update"] }' },
  "sys/policy/templated": {
    Raw: 'path "kv/{{identity.groups.names.staff.id}}" { capabilities = ["read"] }',
  },
};

/** The auth methods `oidc` and `ldap` are imported, and ada has an alias on `oidc`. */
async function planOf(entries: object, check = checkExternalGroups) {
  const report = new ImportReport();
  const mounts = new Map(["oidc", "ldap"].map((id) => [id, { accessor: id, uuid: id } as MountEntry]));
  const vault = aVault({ ...BASE, ...entries });
  await check({ core: await aStagedCore(), vault, report, mounts, prefix: "logical/id/" });
  return report.describe();
}

const staff = (accessor: string | undefined, ...policies: string[]) =>
  anExternalGroup("staff", accessor, { members: ["ada"], policies, parents: ["parent"] });
const team = (...policies: string[]) => aGroup("team", { members: ["ada"], policies });

for (const [title, stops, entries] of [
  ["a deny rule of a group on a skipped auth method", true, staff("kerberos", "deny")],
  ["a deny rule of a group without an alias", true, staff(undefined, "deny")],
  ["a deny rule of a group whose member lost its alias", true, staff("ldap", "deny")],
  ["an inherited deny rule", true, { ...staff("ldap"), ...aGroup("parent", { policies: ["deny"] }) }],
  ["a rule that overrides a broader one", true, { ...staff("ldap", "read"), ...team("broad") }],
  ["an MFA enforcement", true, { ...staff("ldap"), ...anEnforcement("mfa", "staff") }],
  ["a deny rule of a group that keeps its member", false, staff("oidc", "deny")],
  ["a deny rule that another group assigns too", false, { ...staff("ldap", "deny"), ...team("deny") }],
  ["a rule that only grants", false, staff("ldap", "read")],
] satisfies [string, boolean, object][])
  test(`${title} ${stops ? "stops" : "does not stop"} the import`, async () => {
    const { obstacles } = await planOf(entries);
    assert.equal(/would no longer restrict the entity ada/.test(String(obstacles)), stops);
  });

test("the plan lists the members that are skipped", async () => {
  const plan = await planOf(staff("ldap", "read"));
  assert.match(JSON.stringify(plan.left_behind), /1 member\(s\) of the external group staff/);
});

test("a narrower templated rule that needs a skipped membership stops the import", async () => {
  const plan = await planOf({ ...staff("ldap"), ...team("broad", "templated") }, checkPolicyTemplates);
  assert.match(String(plan.obstacles), /policy templated might not restrict the entity ada/);
});
