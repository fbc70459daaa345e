import assert from "node:assert/strict";
import { test } from "node:test";
import { unitedPolicies } from "#core/identity/group.ts";
import type { IdentityRecords } from "#core/identity/identity-records.ts";
import { mergeEntities } from "#core/identity/merge-entities.ts";
import type { MountEntry } from "#core/state/mount-entry.ts";
import {
  aGroup,
  anEnforcement,
  anEntity,
  anExternalGroup,
  aStagedCore,
  aVault,
} from "#test/in-process-import.ts";
import { importIdentity } from "#vault-import/content/imported-identity.ts";
import { ImportReport } from "#vault-import/import-report.ts";

const FIRST = { ...anEntity("ada", "a"), ...anEntity("bob", "b"), ...aGroup("team", { members: ["bob"] }) };
const UNRELATED = anEntity("carol", "a");

/** Imports `FIRST`, changes this cluster, and runs `-since` for each state of the old server. */
async function importAgain(changeHere: (records: IdentityRecords) => unknown, ...changesThere: object[]) {
  const core = await aStagedCore();
  const mounts = new Map(["a", "b"].map((id) => [id, { accessor: id, uuid: id } as MountEntry]));
  const common = { core, mounts, prefix: "logical/id/", report: new ImportReport() };
  const run = <T>(work: (records: IdentityRecords) => T) =>
    core.run((transaction) => work(core.parts.identity.records(transaction, core.namespace)));
  await importIdentity({ ...common, vault: aVault(FIRST) });
  await run(changeHere);
  let before = FIRST;
  for (const changes of changesThere) {
    const now = { ...FIRST, ...changes };
    await importIdentity({ ...common, vault: aVault(now, before) });
    before = now;
  }
  return async <T>(read: (records: IdentityRecords) => T) => (await run(read)).result;
}

/** @returns the groups of bob's login after `-since`; `undefined`: it has no entity */
async function groupsAfter(changeHere: (records: IdentityRecords) => unknown, changesThere: object) {
  const read = await importAgain(changeHere, changesThere);
  return read((records) => records.entityByAlias("b", "bob")?.groupIds);
}

const deleteBob = ({ entities }: IdentityRecords) => entities.save(entities.byId("bob"), undefined);

test("-since keeps the groups of a user whose entity was merged in this cluster", async () => {
  const merge = (records: IdentityRecords) =>
    mergeEntities(records, { into: "ada", from: ["bob"], aliasesToKeep: [], describeMount: () => ({}) });
  assert.deepEqual(await groupsAfter(merge, UNRELATED), ["team"]);
});

test("-since does not restore a deleted entity after an unrelated change", async () => {
  assert.equal(await groupsAfter(deleteBob, UNRELATED), undefined);
});

test("-since restores a deleted entity that inherits a new policy on the old server", async () => {
  const restricted = {
    ...aGroup("team", { members: ["bob"], parents: ["contractors"] }),
    ...aGroup("contractors", { policies: ["limits"] }),
  };
  assert.deepEqual(await groupsAfter(deleteBob, restricted), ["team"]);
});

const deleteTeam = ({ groups, entities }: IdentityRecords) => {
  const bob = entities.byId("bob");
  entities.save(bob, bob && { ...bob, groupIds: [] });
  groups.save(groups.byId("team"), undefined);
};

for (const [kind, remove] of Object.entries({ entity: deleteBob, group: deleteTeam }))
  test(`-since restores a deleted ${kind} only if a new MFA enforcement applies to it`, async () => {
    assert.deepEqual(await groupsAfter(remove, anEnforcement("mfa", "team")), ["team"]);
    assert.notDeepEqual(await groupsAfter(remove, anEnforcement("mfa", "other")), ["team"]);
  });

test("-since restores a deleted group that gains members through a subgroup", async () => {
  const interns = aGroup("interns", { members: ["ada"], parents: ["team"] });
  assert.deepEqual(await groupsAfter(deleteTeam, interns), ["team"]);
});

/** Creates the entity `local`, as a first login in this cluster does. */
function logIn({ entities }: IdentityRecords, mount: string, name: string): void {
  const ada = entities.byId("ada");
  const [like] = ada?.aliases ?? [];
  assert.ok(ada && like);
  const alias = { ...like, id: "local-alias", name, mountAccessor: mount, mountUuid: mount };
  entities.save(undefined, { ...ada, id: "local", name: "local", aliases: [alias] });
}

const mergeLocal = (records: IdentityRecords) => {
  logIn(records, "a", "robert");
  return mergeEntities(records, {
    into: "bob",
    from: ["local"],
    aliasesToKeep: [],
    describeMount: () => ({}),
  });
};

test("each -since keeps an alias of this cluster that was merged into an imported entity", async () => {
  const read = await importAgain(mergeLocal, UNRELATED, anEntity("dave", "a"));
  const entity = await read((records) => records.entityByAlias("a", "robert"));
  assert.deepEqual([entity?.id, entity?.groupIds, entity?.mergedIds], ["bob", ["team"], ["local"]]);
});

test("a merged alias of this cluster yields to the old server's alias of the same name", async () => {
  const read = await importAgain(mergeLocal, anEntity("robert", "a"));
  assert.equal(await read((records) => records.entityByAlias("a", "robert")?.id), "robert");
  assert.equal(await read(({ entities }) => entities.byId("bob")?.aliases.length), 1);
});

for (const isDisabled of [true, false])
  test(`the entity of a test login is ${isDisabled ? "disabled" : "enabled"} like the old server's`, async () => {
    const read = await importAgain(
      (records) => logIn(records, "a", "carol"),
      anEntity("carol", "a", { isDisabled }),
    );
    assert.equal(await read(({ entities }) => entities.byId("local")?.isDisabled), isDisabled);
  });

test("an imported group's policies apply in any spelling that Vault resolves, except root", async () => {
  const policies = ["Deny-Prod", " limits ", "İK", "ΟΡΟΣ", "ROOT"];
  const read = await importAgain(() => {}, aGroup("team", { members: ["bob"], policies }));
  const groups = await read((records) => records.groupsOf(records.entities.byId("bob") ?? assert.fail()));
  assert.deepEqual(unitedPolicies([], groups), ["deny-prod", "ik", "limits", "οροσ"]);
});

test("an imported entity's policies apply in any case", () => {
  assert.deepEqual(unitedPolicies(["Deny-Prod"], { direct: [], inherited: [] }), ["deny-prod"]);
});

for (const [title, entries, stops] of [
  ["a group", anExternalGroup("ops ", "a", {}), true],
  ["a group member", { ...anEntity("ada ", "a"), ...aGroup("team", { members: ["ada "] }) }, true],
  ["an entity without access", anEntity("ada ", "a"), false],
] as const)
  test(`a trailing space in the alias of ${title} ${stops ? "stops" : "does not stop"} the import`, async (t) => {
    const mounts = new Map([["a", { accessor: "a", uuid: "a" } as MountEntry]]);
    const report = new ImportReport();
    const { mock } = t.mock.method(report, "restrictionLost");
    const core = await aStagedCore();
    await importIdentity({ core, mounts, prefix: "logical/id/", report, vault: aVault(entries) });
    assert.equal(mock.callCount() > 0, stops);
  });
