// Merges entities into one, which receives their aliases, groups and tokens.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { mapInSlices } from "#sdk/framework/time-slices.ts";
import type { Alias, Entity } from "./entity.ts";
import type { IdentityRecords } from "./identity-records.ts";

export interface Merge {
  into: string;
  from: readonly string[];
  /** For aliases that share a mount, the IDs of those to keep. */
  aliasesToKeep: readonly string[];
  describeMount(accessor: string): JsonObject;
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
  const clashes: Clash[] = [];
  await records.changeEach(sources, (source) => {
    merged = withEntity(merged, source, merge.aliasesToKeep, clashes);
    entities.save(source, undefined);
  });
  if (clashes.length > 0) throw clashError(before, clashes, merge);
  // Saved last, because it takes over most of the index keys that were deleted with the others.
  entities.save(before, { ...merged, updatedAtMs: records.nowMs });
}

/** Two aliases of one mount, neither of which the request keeps. */
interface Clash {
  readonly present: Alias;
  readonly source: Entity;
  readonly alias: Alias;
}

const MAX_REPORTED = 100;

function withEntity(
  target: Entity,
  source: Entity,
  aliasesToKeep: readonly string[],
  clashes: Clash[],
): Entity {
  const aliases = [...target.aliases];
  for (const alias of source.aliases) {
    const taken = { ...alias, mergedFrom: [...alias.mergedFrom, source.id] };
    const at = aliases.findIndex(({ mountUuid }) => mountUuid === alias.mountUuid);
    const other = aliases[at];
    if (!other) aliases.push(taken);
    else if (aliasesToKeep.includes(other.id)) continue;
    else if (aliasesToKeep.includes(alias.id)) aliases[at] = taken;
    else if (clashes.length < MAX_REPORTED) clashes.push({ present: other, source, alias });
  }
  return {
    ...target,
    aliases,
    mergedIds: [...target.mergedIds, ...source.mergedIds, source.id],
    groupIds: [...new Set([...target.groupIds, ...source.groupIds])],
  };
}

/** Clients match on Vault's messages, and its web UI reads `data`. */
function clashError(target: Entity, clashes: readonly Clash[], { describeMount }: Merge): VaultError {
  const amongSources = clashes.find(({ present }) => !target.aliases.includes(present));
  if (amongSources)
    return new VaultError(
      "invalid_request",
      `mount accessor ${amongSources.alias.mountAccessor} found in multiple fromEntities, merge should be done with one fromEntity at a time`,
    );
  const row = (entity: Entity, alias: Alias): JsonObject => {
    const { mount_type: mount = "", mount_path = "" } = describeMount(alias.mountAccessor);
    return { entity: entity.name, entity_id: entity.id, alias: alias.name, mount, mount_path };
  };
  const described = clashes.map(
    ({ present, source, alias }) =>
      `mountAccessor: ${alias.mountAccessor}, aliases ${present.id} (entity ${target.id}) and ${alias.id} (entity ${source.id})`,
  );
  return new VaultError(
    "invalid_request",
    "toEntity and at least one fromEntity have aliases with the same mount accessor, repeat the merge request " +
      `specifying exactly one fromEntity, clashes: ${described.join("; ")}. ` +
      "Put the id of the alias to keep into conflicting_alias_ids_to_keep",
    { data: clashes.flatMap(({ present, source, alias }) => [row(target, present), row(source, alias)]) },
  );
}
