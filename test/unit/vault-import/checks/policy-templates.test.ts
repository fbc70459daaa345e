import assert from "node:assert/strict";
import { test } from "node:test";
import type { MountEntry } from "#core/state/mount-entry.ts";
import { aGroup, anEntity, aStagedCore, aVault } from "#test/in-process-import.ts";
import { checkPolicyTemplates } from "#vault-import/checks/policy-templates.ts";
import { importIdentity } from "#vault-import/content/imported-identity.ts";
import { ImportReport } from "#vault-import/import-report.ts";

const BROAD = 'path "kv/*" { capabilities = ["read", "update"] }';
const READ_ONLY = 'path "kv/{{identity.entity.name}}/a" { capabilities = ["read"] }';
const DENY = READ_ONLY.replace("read", "deny");

/** The entity has the named policies through a group. */
async function planOf(entity: string, policy: object, held = ["broad", "templated"]) {
  const report = new ImportReport();
  const vault = aVault({
    ...anEntity(entity, "up"),
    ...aGroup("team", { members: [entity], policies: held }),
    "sys/policy/broad": { Raw: BROAD },
    "sys/policy/templated": policy,
  });
  const core = await aStagedCore();
  await checkPolicyTemplates({ core, vault, report, mounts: new Map(), prefix: "logical/id/" });
  return report.describe();
}

const OF_OPENBAO = { AllowSlashesInIdentityTemplates: false };

for (const [title, stops, ...given] of [
  ["a narrower rule with a wildcard value", true, "a+b", { Raw: READ_ONLY }],
  ["a deny rule with a disallowed slash", true, "a/b", { Raw: DENY, ...OF_OPENBAO }],
  ["a narrower rule with a usable value", false, "a/b", { Raw: READ_ONLY }],
  ["a deny rule that covers every value", false, "a+b", { Raw: DENY }],
  ["a rule that only grants", false, "a+b", { Raw: READ_ONLY }, ["templated"]],
  ["a rule of a policy that the entity lacks", false, "a+b", { Raw: READ_ONLY }, ["broad"]],
] satisfies [string, boolean, ...Parameters<typeof planOf>][])
  test(`${title} ${stops ? "stops" : "does not stop"} the import`, async () => {
    const { obstacles } = await planOf(...(given as Parameters<typeof planOf>));
    assert.equal(/policy templated might not restrict the entity a/.test(String(obstacles)), stops);
  });

test("the plan lists a policy that allows wildcards", async () => {
  const plan = await planOf("ada", { Raw: READ_ONLY, AllowWildcardsInIdentityTemplates: true });
  assert.match(JSON.stringify(plan.left_behind), /allow_wildcards_in_identity_templates of the policy/);
});

for (const [title, stops, imported] of [
  ["a skipped auth method stops", true, []],
  ["an imported auth method does not stop", false, ["krb"]],
] satisfies [string, boolean, string[]][])
  test(`a narrower rule with an alias on ${title} the import`, async () => {
    const report = new ImportReport();
    const vault = aVault({
      ...anEntity("ada", "krb"),
      "core/auth": { entries: [{ path: "krb/", type: "kerberos", uuid: "k", accessor: "krb" }] },
      "auth/k/group/staff": { policies: ["templated"] },
      "sys/policy/templated": { Raw: `${BROAD}\n${READ_ONLY.replace("name", "aliases.krb.name")}` },
    });
    const mounts = new Map(imported.map((accessor) => [accessor, { accessor, uuid: "k" } as MountEntry]));
    await checkPolicyTemplates({ core: await aStagedCore(), vault, report, mounts, prefix: "logical/id/" });
    assert.equal(report.isBlocked, stops);
  });

for (const [stops, Raw] of [
  [true, DENY],
  [false, DENY.replace("name", "id")],
  [true, 'path "identity/entity/name/ada" { capabilities = ["deny"] }'],
  [false, 'path "identity/entity/name/bob" { capabilities = ["deny"] }'],
] as const)
  test(`an entity whose name is taken ${stops ? "stops" : "does not stop"} the import with ${Raw}`, async () => {
    const report = new ImportReport();
    const vault = aVault({
      ...anEntity("Ada", "other"),
      ...anEntity("ada", "up"),
      ...aGroup("team", { members: ["ada"], policies: ["templated"] }),
      "sys/policy/templated": { Raw },
    });
    const core = await aStagedCore();
    const options = { core, vault, report, mounts: new Map(), prefix: "logical/id/" };
    await importIdentity(options);
    await checkPolicyTemplates(options);
    assert.equal(report.isBlocked, stops);
  });
