// Aliases that this cluster has added to imported entities, directly or by a merge. A repeated import keeps
// them: otherwise their users would log in as new entities, without their policies and MFA enforcements.
import type { Alias, Entity } from "#core/identity/entity.ts";
import type { ImportPart } from "./import-part.ts";

/** By the ID of the entity. `mergedFrom` names only entities of this cluster. */
export type LocalAliases = ReadonlyMap<string, readonly Alias[]>;

/** The old server's entities at the last import, and now. */
type Sources = Readonly<Record<"before" | "now", () => AsyncIterable<Entity>>>;

/** Call before the records of the earlier import are hidden. */
export async function localAliases({ core }: ImportPart, { before, now }: Sources): Promise<LocalAliases> {
  const added = new Map<string, readonly Alias[]>();
  for await (const stored of before()) {
    const { result: present } = await core.run((transaction) =>
      core.parts.identity.records(transaction, core.namespace).entities.byId(stored.id),
    );
    const aliases = present?.aliases.filter(({ id }) => !stored.aliases.some((one) => one.id === id)) ?? [];
    if (aliases.length > 0) added.set(stored.id, aliases);
  }
  if (added.size === 0) return added;
  // Holds only what these aliases name, since the old server's entities may not fit into memory.
  const own = new Set([...added.values()].flat().flatMap((one) => [one.id, loginOf(one), ...one.mergedFrom]));
  for (const source of [before, now])
    for await (const { id, mergedIds, aliases } of source()) {
      const logins = source === now ? aliases.map(loginOf) : [];
      for (const one of [id, ...mergedIds, ...aliases.map((alias) => alias.id), ...logins]) own.delete(one);
    }
  for (const [id, aliases] of added)
    added.set(
      id,
      aliases
        .filter((one) => own.has(one.id) && own.has(loginOf(one)))
        .map((one) => ({ ...one, mergedFrom: one.mergedFrom.filter((from) => own.has(from)) })),
    );
  return added;
}

/** Follows merges on the old server. An entity has one alias for each mount, and the old server's wins. */
export function withLocalAliases(stored: Entity, local: LocalAliases): Entity {
  let entity = stored;
  for (const alias of [stored.id, ...stored.mergedIds].flatMap((id) => local.get(id) ?? [])) {
    if (entity.aliases.some(({ mountUuid }) => mountUuid === alias.mountUuid)) continue;
    const mergedIds = [...new Set([...entity.mergedIds, ...alias.mergedFrom])];
    entity = { ...entity, aliases: [...entity.aliases, alias], mergedIds };
  }
  return entity;
}

function loginOf({ mountUuid, name }: Alias): string {
  return `${mountUuid}/${name.toLowerCase()}`;
}
