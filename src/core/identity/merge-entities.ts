// Merges entities into one, which receives their aliases, groups and tokens.
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { mapInSlices } from "#sdk/framework/time-slices.ts";
import type { Alias, Entity } from "./entity.ts";
import type { IdentityRecords } from "./identity-records.ts";

export interface Merge {
  into: string;
  from: readonly string[];
  /** For aliases that share a mount, the IDs of those to keep. */
  aliasesToKeep: readonly string[];
}

export async function mergeEntities(records: IdentityRecords, merge: Merge): Promise<void> {
  const { entities } = records;
  const before = entities.byId(merge.into);
  if (!before) throwInvalid("entity id to merge to is invalid");
  const ids = [...new Set(merge.from)];
  if (ids.includes(before.id)) throwInvalid("to_entity_id should not be present in from_entity_ids");
  if (ids.length > 1 && merge.aliasesToKeep.length > 1) {
    throwInvalid(
      "aliases conflicts cannot be resolved with multiple from entity ids - merge one entity at a time",
    );
  }
  const sources = await mapInSlices(ids, (id) => ({
    ...(entities.byId(id) ?? throwInvalid("entity id to merge from is invalid")),
    // Not merged, and up to 40 KiB each.
    metadata: null,
  }));
  // Merging would let a disabled entity's aliases log in again.
  const disabled = before.isDisabled ? undefined : sources.find(({ isDisabled }) => isDisabled);
  if (disabled)
    throwInvalid(`entity ${disabled.id} is disabled: enable it first, or disable the target entity`);
  let merged = before;
  await records.changeEach(sources, (source) => {
    merged = withEntity(merged, source, merge.aliasesToKeep);
    entities.save(source, undefined);
  });
  // Saved last, because it takes over most of the index keys that were deleted with the others.
  entities.save(before, { ...merged, updatedAtMs: records.nowMs });
}

function withEntity(target: Entity, source: Entity, aliasesToKeep: readonly string[]): Entity {
  const aliases = [...target.aliases];
  for (const alias of source.aliases) {
    const taken = { ...alias, mergedFrom: [...alias.mergedFrom, source.id] };
    const at = aliases.findIndex(({ mountUuid }) => mountUuid === alias.mountUuid);
    const other = aliases[at];
    if (!other) aliases.push(taken);
    else if (aliasesToKeep.includes(other.id)) continue;
    else if (aliasesToKeep.includes(alias.id)) aliases[at] = taken;
    else throw clash(target, other, { source, alias });
  }
  return {
    ...target,
    aliases,
    mergedIds: [...target.mergedIds, ...source.mergedIds, source.id],
    groupIds: [...new Set([...target.groupIds, ...source.groupIds])],
  };
}

function clash(target: Entity, kept: Alias, { source, alias }: { source: Entity; alias: Alias }): VaultError {
  const ids = `${kept.id} (entity ${target.id}) and ${alias.id} (entity ${source.id})`;
  return new VaultError(
    "invalid_request",
    "toEntity and at least one fromEntity have aliases with the same mount accessor, repeat the merge request " +
      `specifying exactly one fromEntity, clashes: mountAccessor: ${alias.mountAccessor}, aliases ${ids}. ` +
      "Put the id of the alias to keep into conflicting_alias_ids_to_keep",
  );
}
