// identity/entity-alias, also `alias` and `persona`: the names by which auth methods know an entity.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { listFields } from "#sdk/framework/list-names.ts";
import { textMap } from "#sdk/logical/fields/collections.ts";
import { caseless, givesAnyRight } from "#sdk/logical/fields/field.ts";
import { apiOnly } from "#sdk/logical/fields/form.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import {
  type SystemReadCall,
  type SystemWriteCall,
  systemPath,
  systemReads,
  systemWrites,
} from "../../model/system-path.ts";
import type { MountEntry } from "../../state/mount-entry.ts";
import { type Alias, type Entity, newAlias, newEntity } from "../entity.ts";
import type { Identity } from "../identity.ts";
import type { IdentityRecords } from "../identity-records.ts";
import { requireMetadata, requireName } from "../metadata.ts";
import {
  type DescribeMount,
  describeAlias,
  type ListCall,
  listing,
  mountsOf,
  recordsOf,
} from "./identity-call.ts";

const FIELDS = {
  id: text("ID of the alias."),
  name: caseless(text("Name of the user in the auth method.")),
  canonical_id: givesAnyRight(text("ID of the entity. Default: a new one.")),
  entity_id: givesAnyRight(apiOnly(text("Deprecated: use canonical_id."))),
  mount_accessor: text("Accessor of the auth method's mount."),
  custom_metadata: textMap("Key/value pairs, which policy templates can use."),
};
type WriteAlias = SystemWriteCall<typeof FIELDS>;
type ReadAlias = SystemReadCall<typeof FIELDS>;

const STEMS = ["entity-alias", "alias", "persona"];

export function aliasPaths(identity: Identity): AnyPath<unknown>[] {
  return STEMS.flatMap((stem) => pathsBelow(stem, identity));
}

function pathsBelow(stem: string, identity: Identity): AnyPath<unknown>[] {
  const update = systemWrites((call: WriteAlias) => write(identity, call));
  return [
    systemPath(FIELDS, {
      pattern: stem,
      changesAccess: true,
      writeEffect: "overwrites",
      summary: "Create an entity alias, or update one by ID or by mount and name.",
      operations: { update },
    }),
    systemPath(listFields, {
      pattern: `${stem}/id`,
      itemPaths: ({ key, mount }) => [...new Set([stem, ...STEMS])].map((one) => `${mount}${one}/id/${key}`),
      summary: "List the IDs of all aliases.",
      operations: { list: systemReads((call) => list(identity, call)) },
    }),
    systemPath(FIELDS, {
      pattern: `${stem}/id/:id`,
      keepsOmitted: true,
      changesAccess: true,
      summary: "Manage an entity alias by ID.",
      operations: {
        read: systemReads((call) => read(identity, call)),
        update,
        delete: systemWrites((call) => remove(identity, call)),
      },
    }),
  ];
}

function read(identity: Identity, call: ReadAlias): Response | undefined {
  const { id = "" } = call.fields;
  const entity = recordsOf(identity, call).entityByAliasId(id);
  const alias = entity?.aliases.find((each) => each.id === id);
  if (!entity || !alias) return undefined;
  const described = describeAlias(alias, entity.id, mountsOf(identity, call));
  return { data: { ...described, namespace_id: call.request.namespace } };
}

function remove(identity: Identity, call: WriteAlias): undefined {
  const { id = "" } = call.fields;
  const records = recordsOf(identity, call);
  const entity = records.entityByAliasId(id);
  if (entity) records.entities.save(entity, without(entity, id));
}

function without(entity: Entity, aliasId: string): Entity {
  return { ...entity, aliases: entity.aliases.filter(({ id }) => id !== aliasId) };
}

function write(identity: Identity, call: WriteAlias): Response | undefined {
  const { id, name = "", mount_accessor: accessor = "", custom_metadata: metadata } = call.fields;
  requireName(name);
  if (metadata) requireMetadata("alias metadata", metadata);
  const records = recordsOf(identity, call);
  if (!id && (accessor === "" || name === ""))
    throwInvalid("'id' or 'mount_accessor' and 'name' must be provided");
  const mount = accessor === "" ? undefined : requireMount(identity, call, accessor);
  const owner = id ? records.entityByAliasId(id) : records.entityByAlias(mount?.uuid ?? "", name);
  const isRequested = (alias: Alias): boolean => (id ? alias.id === id : alias.mountUuid === mount?.uuid);
  const alias = owner?.aliases.find(isRequested);
  if (owner && alias) return change(records, { owner, alias, mount }, call.fields);
  if (id || !mount) throwInvalid("invalid alias ID provided");
  return create(records, mount, call.fields);
}

function requireMount(
  identity: Identity,
  { transaction, request }: WriteAlias,
  accessor: string,
): MountEntry {
  const mount = identity.mountOf(transaction, request.namespace, accessor);
  return mount ?? throwInvalid(`invalid mount accessor ${JSON.stringify(accessor)}`);
}

type AliasFields = WriteAlias["fields"];

function entityIdOf({ canonical_id: id, entity_id: formerName }: AliasFields): string | undefined {
  return id || formerName || undefined;
}

function create(records: IdentityRecords, mount: MountEntry, given: AliasFields): Response {
  const { nowMs, entities } = records;
  const entityId = entityIdOf(given);
  const before = entityId === undefined ? undefined : entities.byId(entityId);
  if (entityId !== undefined && !before) throwInvalid("invalid canonical ID");
  const entity = before ?? newEntity(nowMs);
  if (entity.aliases.some(({ mountUuid }) => mountUuid === mount.uuid)) {
    throwInvalid("Alias already exists for requested entity and mount accessor");
  }
  const { name = "", custom_metadata: customMetadata = null } = given;
  const alias = newAlias(mount, nowMs, { name, customMetadata });
  entities.save(before, { ...entity, aliases: [...entity.aliases, alias], updatedAtMs: nowMs });
  return { data: { id: alias.id, canonical_id: entity.id } };
}

interface Owned {
  owner: Entity;
  alias: Alias;
  /** Undefined: the mount stays the same. */
  mount: MountEntry | undefined;
}

/** A change of name, mount or entity must not replace another alias (CVE-2021-41802). */
function change(records: IdentityRecords, { owner, alias, mount }: Owned, given: AliasFields): Response {
  const { entities, nowMs } = records;
  const isRenamed = Boolean(given.name) && given.name?.toLowerCase() !== alias.name.toLowerCase();
  const changed: Alias = {
    ...alias,
    ...((isRenamed || (mount && mount.uuid !== alias.mountUuid)) && { reassignedAtMs: nowMs }),
    ...(given.name && { name: given.name }),
    ...(mount && { mountAccessor: mount.accessor, mountUuid: mount.uuid }),
    ...(given.custom_metadata && {
      customMetadata: given.custom_metadata,
      roleKeys: keptRoleKeys(alias, given.custom_metadata),
    }),
    updatedAtMs: nowMs,
  };
  const holder = records.entityByAlias(changed.mountUuid, changed.name);
  if (holder && holder.aliases.find(({ mountUuid }) => mountUuid === changed.mountUuid)?.id !== alias.id) {
    throwInvalid("alias with combination of mount accessor and name already exists");
  }
  const left = without(owner, alias.id);
  const entityId = entityIdOf(given) ?? owner.id;
  const target = entityId === owner.id ? left : entities.byId(entityId);
  if (!target) throwInvalid("given 'canonical_id' is not associated with an entity");
  if (target.aliases.some(({ mountUuid }) => mountUuid === changed.mountUuid)) {
    throwInvalid("Alias cannot be updated as the given entity already has an alias for this mount");
  }
  const joined = { ...target, aliases: [...target.aliases, changed], updatedAtMs: nowMs };
  if (target === left) entities.save(owner, joined);
  else {
    entities.save(owner, left);
    entities.save(target, joined);
  }
  return { data: { id: alias.id, canonical_id: target.id } };
}

function list(identity: Identity, call: ListCall): Promise<Response | undefined> {
  const describeMount = mountsOf(identity, call);
  const listed = recordsOf(identity, call).listAliases(call.fields);
  return listing(call.fields, listed, ({ alias, owner }) => ({
    key: alias.id,
    id: alias.id,
    info: summary(alias, owner, describeMount),
  }));
}

function summary({ name, mountAccessor }: Alias, owner: Entity, describeMount: DescribeMount) {
  return { name, canonical_id: owner.id, mount_accessor: mountAccessor, ...describeMount(mountAccessor) };
}

/** A value that is written back unchanged is still its role's. */
function keptRoleKeys(
  { roleKeys, customMetadata }: Alias,
  given: Alias["customMetadata"],
): Alias["roleKeys"] {
  return roleKeys?.filter((key) => given?.[key] !== undefined && given[key] === customMetadata?.[key]);
}
