// With `unsafe_cross_namespace_identity`, OpenBao's groups can have members in other namespaces. Coffer's
// cannot, so those members would lose the group's deny rules and MFA enforcements.
import type { ImportPart } from "../content/import-part.ts";
import { type IdentityImportOptions, storedGroups, storedIdentities } from "../content/imported-identity.ts";
import type { ImportedNamespace } from "./path-check.ts";

/** @param all the imported namespaces */
export async function checkForeignMembers(all: readonly ImportedNamespace[]): Promise<void> {
  const stores = all.flatMap(({ part, copied }): IdentityImportOptions[] => {
    const prefix = copied.find(({ old }) => old.entry.type === "identity")?.old.prefix;
    return prefix === undefined ? [] : [{ ...part, prefix, mounts: new Map() }];
  });
  const changes = await Promise.all(stores.map(({ vault, prefix }) => vault.hasChanged(`${prefix}packer/`)));
  if (stores.length < 2 || !changes.includes(true)) return;
  const groups: GroupPlace[] = [];
  for (const store of stores)
    for (const { group, members } of await storedGroups(store)) groups.push({ ...group, members, store });
  for (const { name, store } of await withForeignMembers(groups, stores))
    store.report.restrictionLost(`the group ${name}`, "it has members in another namespace");
}

interface GroupPlace {
  readonly id: string;
  readonly name: string;
  readonly parentGroupIds: readonly string[];
  /** IDs of entities. */
  readonly members: readonly string[];
  readonly store: ImportPart;
}

async function withForeignMembers(
  groups: readonly GroupPlace[],
  stores: readonly IdentityImportOptions[],
): Promise<Set<GroupPlace>> {
  const found = new Set<GroupPlace>();
  const note = (parent: GroupPlace | undefined, ofMember: ImportPart): void => {
    if (parent && parent.store !== ofMember) found.add(parent);
  };
  const byId = new Map(groups.map((group) => [group.id, group]));
  for (const { parentGroupIds, store } of groups) for (const id of parentGroupIds) note(byId.get(id), store);
  const memberships = groups.flatMap((group) => group.members.map((id) => ({ id, group })));
  const byEntity = Map.groupBy(memberships, ({ id }) => id);
  for (const store of byEntity.size > 0 ? stores : [])
    for await (const { id } of storedIdentities(store))
      for (const { group } of byEntity.get(id) ?? []) note(group, store);
  return found;
}
