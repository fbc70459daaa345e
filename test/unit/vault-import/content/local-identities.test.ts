import assert from "node:assert/strict";
import { test } from "node:test";
import { type Entity, seenAt } from "#core/identity/entity.ts";
import type { MountEntry } from "#core/state/mount-entry.ts";
import { aGroup, anEntity, aStagedCore, aVault } from "#test/in-process-import.ts";
import { restrictedIdentities } from "#vault-import/checks/restricted-identities.ts";
import { importIdentity } from "#vault-import/content/imported-identity.ts";
import { yieldToEntity } from "#vault-import/content/local-identities.ts";
import { ImportReport } from "#vault-import/import-report.ts";

const FIRST = { ...anEntity("ada", "a"), ...aGroup("team", { members: ["ada"] }) };

for (const [title, isListed, change] of [
  ["a login", false, (entity) => seenAt(entity, "a", ["staff"], 1000)],
  ["a new policy", true, (entity) => ({ ...entity, policies: ["limits"] })],
  ["a changed membership", true, (entity) => ({ ...entity, groupIds: [] })],
] satisfies [string, boolean, (entity: Entity) => Entity][])
  test(`-since ${isListed ? "lists" : "does not list"} an entity as overwritten after ${title}`, async () => {
    const [core, report] = [await aStagedCore(), new ImportReport()];
    const mounts = new Map([["a", { accessor: "a", uuid: "a" } as MountEntry]]);
    const common = { core, mounts, prefix: "logical/id/", report };
    await importIdentity({ ...common, vault: aVault(FIRST) });
    await core.run((transaction) => {
      const { entities } = core.parts.identity.records(transaction, core.namespace);
      const ada = entities.byId("ada");
      entities.save(ada, ada && change(ada));
    });
    // The old server has deleted the entity, so only its removal can be listed.
    core.takeOverwritten = () => true;
    await importIdentity({ ...common, vault: aVault(anEntity("bob", "a"), FIRST) });
    assert.equal(String(report.describe().overwritten).includes("the entity ada"), isListed);
  });

test("an import stops if the alias of a disabled entity would move to an enabled one", async () => {
  const [core, report] = [await aStagedCore(), new ImportReport()];
  const mounts = new Map([["a", { accessor: "a", uuid: "a" } as MountEntry]]);
  const common = { core, mounts, prefix: "logical/id/", report };
  await importIdentity({ ...common, vault: aVault(anEntity("own", "a", { isDisabled: true })) });
  await core.run((transaction) => {
    const records = core.parts.identity.records(transaction, core.namespace);
    const own = records.entities.byId("own") ?? assert.fail();
    yieldToEntity(
      records,
      { ...own, id: "ada", isDisabled: false },
      { own: new Set(["own"]), restricted: new Map(), report },
    );
  });
  assert.match(String(report.describe().obstacles), /the entity own is disabled in this cluster/);
});

test("an identity is restricted by a deny rule of a parent group or a narrower rule, but not by a grant", async () => {
  const core = await aStagedCore({
    limits: 'path "kv/*" { capabilities = ["deny"] }',
    reader: 'path "kv/*" { capabilities = ["read", "list"] }',
    narrow: 'path "kv/hr/*" { capabilities = ["list"] }',
  });
  const mounts = new Map([["a", { accessor: "a", uuid: "a" } as MountEntry]]);
  const vault = aVault({
    ...anEntity("ada", "a"),
    ...anEntity("bob", "a"),
    ...aGroup("parent", { policies: ["limits"] }),
    ...aGroup("team", { members: ["ada"], parents: ["parent"] }),
    ...aGroup("readers", { members: ["bob"], policies: ["reader"] }),
    ...aGroup("guests", { policies: ["narrow"] }),
  });
  const part = { core, vault, report: new ImportReport() };
  await importIdentity({ ...part, mounts, prefix: "logical/id/" });
  const own = { entities: new Set(["ada", "bob"]), groups: new Set(["team", "readers", "guests"]) };
  const found = [...(await restrictedIdentities(part, own))].map(
    ([id, { policies }]) => `${id}: ${policies}`,
  );
  assert.deepEqual(found, ["ada: limits", "team: limits", "guests: narrow"]);
});
