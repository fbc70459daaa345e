// Removes the aliases of a disabled auth mount, and restores them when it is recovered.
// Their entities and groups stay.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { MAX_EXTRA_BYTES } from "#storage/consensus.ts";
import type { MountDependents } from "../model/lease.ts";
import { STEP_BYTES, type Transaction } from "../state/transaction.ts";
import { type Alias, newEntity } from "./entity.ts";
import { currentEntity, type Identity } from "./identity.ts";
import type { IdentityRecords } from "./identity-records.ts";

const BATCH = 100;

type Change = (records: IdentityRecords, nowMs: number) => void;

export function mountAliases(identity: Identity): MountDependents {
  const removeSome: MountDependents["removeSome"] = async (transaction, namespace, mountUuid) => {
    const records = identity.records(transaction, namespace);
    const { entities, groups } = records;
    transaction.extraBytes = MAX_EXTRA_BYTES;
    const ofEntities = await records.aliasKeysOf("alias", mountUuid, BATCH);
    for (const key of ofEntities) {
      if (transaction.isStepFull) return false;
      const entity = entities.byIndex(key);
      const aliases = entity?.aliases.filter((alias) => alias.mountUuid !== mountUuid) ?? [];
      if (entity) entities.save(entity, { ...entity, aliases });
    }
    const ofGroups = await records.aliasKeysOf("group-alias", mountUuid, BATCH);
    for (const key of ofGroups) {
      if (transaction.isStepFull) return false;
      const group = groups.byIndex(key);
      if (!group) continue;
      const { alias, ...rest } = group;
      groups.save(group, rest);
    }
    return ofEntities.length + ofGroups.length === 0;
  };
  return { removeSome };
}

/**
 * Yields steps, one transaction each, that copy a mount's aliases from a snapshot. Without them, users would
 * log in as new entities and escape the restrictions on their existing ones. Entities and groups are not
 * restored.
 * @param separated receives the IDs of aliases that get a new, disabled entity
 */
export async function* recoverAliases(
  identity: Identity,
  snapshot: Transaction,
  { namespace, uuid }: { readonly namespace: string; readonly uuid: string },
  separated: Set<string>,
): AsyncGenerator<(live: Transaction) => void> {
  const { entities, groups } = identity.records(snapshot, namespace);
  let batch: Change[] = [];
  let bytes = 0;
  const add = (record: object, change: Change): void => {
    batch.push(change);
    bytes += JSON.stringify(record).length;
  };
  const isFull = (): boolean => batch.length === BATCH || bytes >= STEP_BYTES;
  const takeStep = () => {
    const changes = batch;
    [batch, bytes] = [[], 0];
    return (live: Transaction): void => {
      for (const change of changes) change(identity.records(live, namespace), live.nowMs);
    };
  };
  // Groups come first, so that a conflict stops the recovery before it creates entities.
  for await (const group of groups.all()) {
    const { id, alias } = group;
    if (alias?.mountUuid === uuid) add(group, (records) => addToGroup(records, id, alias));
    if (isFull()) yield takeStep();
  }
  for await (const entity of entities.all()) {
    const alias = entity.aliases.find(({ mountUuid }) => mountUuid === uuid);
    if (alias)
      add(entity, (records, nowMs) => {
        if (addToEntity(records, entity.id, alias, nowMs) === "separated") separated.add(alias.id);
      });
    if (isFull()) yield takeStep();
  }
  if (batch.length > 0) yield takeStep();
}

function addToEntity(
  records: IdentityRecords,
  id: string,
  alias: Alias,
  nowMs: number,
): "separated" | undefined {
  const entity = currentEntity(records, id);
  if (!entity) return;
  const present = entity.aliases.find(({ mountUuid }) => mountUuid === alias.mountUuid);
  if (present?.id === alias.id) return;
  if (present) {
    // Entities were merged since, and an entity has one alias per mount. A login without the alias would
    // create an entity that lacks the restrictions of the merged one.
    const aliases = [{ ...alias, groupIds: [] }];
    records.entities.save(undefined, newEntity(nowMs, { aliases, isDisabled: true }));
    return "separated";
  }
  // Memberships that the entity has lost since must not return with the alias.
  const groupIds = alias.groupIds?.filter((group) => entity.groupIds.includes(group));
  const aliases = [...entity.aliases, { ...alias, ...(groupIds && { groupIds }) }];
  records.entities.save(entity, { ...entity, aliases });
  return undefined;
}

/** @throws VaultError if the group has another alias: its members would log in without its restrictions */
function addToGroup({ groups }: IdentityRecords, id: string, alias: Alias): void {
  const group = groups.byId(id);
  if (!group || group.alias?.id === alias.id) return;
  if (group.alias)
    throwInvalid(
      `the external group ${id} now has an alias on another auth method, and a group can have only one: delete that alias, then recover again`,
    );
  groups.save(group, { ...group, alias });
}
