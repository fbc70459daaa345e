// identity/entity: entities by ID and by name.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { listFields, requestedPage } from "#sdk/framework/list-names.ts";
import { anyPolicies, textList, textMap } from "#sdk/logical/fields/collections.ts";
import { caseless, type FieldValues, givesAnyRight, narrowing } from "#sdk/logical/fields/field.ts";
import { apiOnly } from "#sdk/logical/fields/form.ts";
import { boolean, ignored, text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ListOptions } from "#sdk/logical/storage-view.ts";
import { requireStoredPath } from "../../model/acl.ts";
import {
  type SystemReadCall,
  type SystemWriteCall,
  systemPath,
  systemReads,
  systemWrites,
} from "../../model/system-path.ts";
import { type Entity, newEntity } from "../entity.ts";
import type { Identity } from "../identity.ts";
import type { IdentityRecords } from "../identity-records.ts";
import { mergeEntities } from "../merge-entities.ts";
import { policiesOf, requireMetadata, requireName } from "../metadata.ts";
import {
  describeAlias,
  listing,
  mountsOf,
  pathsByIdAndName,
  recordsOf,
  summarizeAlias,
  times,
} from "./identity-call.ts";

const FIELDS = {
  id: text("ID of the entity."),
  name: caseless(text("Name of the entity. Default: a random one.")),
  metadata: textMap("Key/value pairs, which policy templates can use."),
  policies: anyPolicies("Policies of all tokens of this entity."),
  disabled: narrowing(boolean("Deny the entity's tokens and logins, without deleting them.")),
  external_id: ignored("For SCIM, which Coffer does not support"),
  scim_client_id: ignored("For SCIM, which Coffer does not support"),
};
const MAX_BATCH = 10_000;
const BATCH_FIELDS = { entity_ids: textList("IDs of the entities to delete.") };
const MERGE_FIELDS = {
  from_entity_ids: givesAnyRight(textList("IDs of the entities to merge.")),
  to_entity_id: givesAnyRight(text("ID of the entity to merge into.")),
  conflicting_alias_ids_to_keep: textList(
    "If two entities have aliases on the same mount: IDs of the aliases to keep.",
  ),
  force: apiOnly(boolean("Accepted for compatibility: entities have no secrets that could conflict.")),
};
/** The name in the path selects the entity, since only that name was authorized. */
const NAMED = {
  ...FIELDS,
  id: { ...text("Not used: the path names the entity."), isIgnored: true as const },
};
const BY_NAME = "entity/name/";

type ReadEntity = SystemReadCall<typeof FIELDS>;
type WriteEntity = SystemWriteCall<typeof FIELDS>;

export function entityPaths(identity: Identity): AnyPath<unknown>[] {
  return [...changePaths(identity), ...recordPaths(identity)];
}

function changePaths(identity: Identity): AnyPath<unknown>[] {
  return [
    systemPath(FIELDS, {
      pattern: "entity",
      takesBounds: true,
      writeEffect: "overwrites",
      summary: "Create an entity, or update one by ID or name.",
      operations: { update: systemWrites((call) => write(identity, call)) },
    }),
    systemPath(BATCH_FIELDS, {
      pattern: "entity/batch-delete",
      changesAccess: true,
      writeEffect: "destroys",
      summary: "Delete several entities.",
      operations: {
        update: systemWrites(
          async (call) => {
            const records = recordsOf(identity, call);
            const { entities } = records;
            const { entity_ids: ids = [] } = call.fields;
            if (ids.length === 0) throwInvalid("missing entity ids to delete");
            if (ids.length > MAX_BATCH)
              throwInvalid(`entity_ids exceeds the limit of ${MAX_BATCH} entities per request`);
            await records.changeEach(new Set(ids), (id) => remove(entities, entities.byId(id)));
          },
          { freesSpace: true },
        ),
      },
    }),
    systemPath(MERGE_FIELDS, {
      pattern: "entity/merge",
      access: "sudo",
      changesAccess: true,
      writeEffect: "destroys",
      summary: "Merge entities into one, which takes over their aliases, groups and tokens.",
      operations: {
        update: systemWrites(async (call) => {
          const { to_entity_id: into, from_entity_ids: from = [] } = call.fields;
          if (!into) throwInvalid("missing entity id to merge to");
          if (from.length === 0) throwInvalid("missing entity ids to merge from");
          const aliasesToKeep = call.fields.conflicting_alias_ids_to_keep ?? [];
          await mergeEntities(recordsOf(identity, call), {
            into,
            from,
            aliasesToKeep,
            describeMount: mountsOf(identity, call),
          });
        }),
      },
    }),
  ];
}

function recordPaths(identity: Identity): AnyPath<unknown>[] {
  const byId = (call: ReadEntity | WriteEntity): Entity | undefined =>
    recordsOf(identity, call).entities.byId(call.fields.id ?? "");
  const byName = (call: ReadEntity | WriteEntity): Entity | undefined => {
    const entity = recordsOf(identity, call).entityByName(call.fields.name ?? "");
    if (entity) requireStoredPath(call, `identity/${BY_NAME}${entity.name}`, NAMED);
    return entity;
  };
  const operationsOf = (find: typeof byId) => ({
    read: systemReads((call: ReadEntity) => {
      const entity = find(call);
      return entity && { data: describeEntity(identity, call, entity) };
    }),
    update: systemWrites(
      (call: WriteEntity) => {
        // Throws if the policies deny the name as it is stored.
        find(call);
        return write(identity, call);
      },
      { freesSpace: onlyDisables },
    ),
    delete: systemWrites(
      (call: WriteEntity) => {
        remove(recordsOf(identity, call).entities, find(call));
        return undefined;
      },
      { summary: "Delete an entity with its aliases." },
    ),
  });
  return [
    systemPath(listFields, {
      pattern: "entity/id",
      itemPaths: pathsByIdAndName("entity", "id"),
      summary: "List the IDs of all entities.",
      operations: { list: systemReads((call) => list(identity, call, "id", call.fields)) },
    }),
    systemPath(FIELDS, {
      pattern: "entity/id/:id",
      keepsOmitted: true,
      takesBounds: true,
      summary: "Manage an entity by ID.",
      operations: operationsOf(byId),
    }),
    systemPath({
      pattern: "entity/name",
      itemPaths: pathsByIdAndName("entity", "name"),
      summary: "List the names of all entities.",
      operations: { list: systemReads((call) => list(identity, call, "name", requestedPage(call.request))) },
    }),
    systemPath(NAMED, {
      pattern: "entity/name/:name*",
      keepsOmitted: true,
      takesBounds: true,
      summary: "Manage an entity by name.",
      operations: operationsOf(byName),
    }),
  ];
}

/** Cuts off a user, as a revocation does. Only a new entity has a response. */
function onlyDisables(
  { disabled, metadata, policies }: Readonly<Record<string, unknown>>,
  response: Response | undefined,
): boolean {
  return disabled === true && metadata === undefined && policies === undefined && response === undefined;
}

function remove(entities: IdentityRecords["entities"], entity: Entity | undefined): void {
  if (entity) entities.save(entity, undefined);
}

/** Returns a new entity; an update has no response body. */
function write(identity: Identity, call: WriteEntity): Response | undefined {
  const records = recordsOf(identity, call);
  const before = toChange(records, call.fields);
  const after = changed(before ?? newEntity(call.nowMs), call.fields, call.nowMs);
  records.entities.save(before, after);
  if (before) return undefined;
  return { data: { id: after.id, name: after.name, aliases: null } };
}

/** The entity with the id, else with the name. @throws VaultError invalid_request */
function toChange(records: IdentityRecords, { id, name }: FieldValues<typeof FIELDS>): Entity | undefined {
  const byId = id ? records.entities.byId(id) : undefined;
  if (id && !byId) throwInvalid("entity not found from id");
  const byName = name ? records.entityByName(name) : undefined;
  if (byId && byName && byId.id !== byName.id) throwInvalid("entity name is already in use");
  return byId ?? byName;
}

function changed(entity: Entity, fields: FieldValues<typeof FIELDS>, nowMs: number): Entity {
  const { name, metadata, policies, disabled } = fields;
  if (name) requireName(name);
  if (metadata) requireMetadata("entity metadata", metadata);
  return {
    ...entity,
    ...(name && { name }),
    ...(metadata && { metadata }),
    ...(policies && { policies: policiesOf(policies) }),
    ...(disabled !== undefined && { isDisabled: disabled }),
    updatedAtMs: nowMs,
  };
}

export function describeEntity(
  identity: Identity,
  call: Pick<SystemReadCall, "transaction" | "request">,
  entity: Entity,
): JsonObject {
  const describeMount = mountsOf(identity, call);
  const { direct, inherited } = recordsOf(identity, call).groupsOf(entity);
  const [directIds, inheritedIds] = [direct.map(({ id }) => id), inherited.map(({ id }) => id)];
  return {
    id: entity.id,
    name: entity.name,
    metadata: entity.metadata,
    merged_entity_ids: entity.mergedIds.length > 0 ? entity.mergedIds : null,
    policies: entity.policies,
    disabled: entity.isDisabled,
    namespace_id: call.request.namespace,
    ...times(entity),
    ...lastLogin(entity),
    aliases: entity.aliases.map((alias) => describeAlias(alias, entity.id, describeMount)),
    direct_group_ids: directIds,
    inherited_group_ids: inheritedIds,
    group_ids: [...directIds, ...inheritedIds],
  };
}

/** Absent before the first login that was recorded. */
function lastLogin({ seenAtMs }: { readonly seenAtMs?: number | undefined }): JsonObject {
  return seenAtMs === undefined ? {} : { last_login_time: formatRfc3339(seenAtMs) };
}

function list(
  identity: Identity,
  call: SystemReadCall,
  by: "id" | "name",
  page: ListOptions,
): Promise<Response | undefined> {
  const describeMount = mountsOf(identity, call);
  const listed = recordsOf(identity, call).listEntities(by, page);
  return listing(page, listed, ({ id, name, aliases, seenAtMs }) => ({
    key: by === "id" ? id : name,
    id,
    info: {
      name,
      ...lastLogin({ seenAtMs }),
      ...(aliases.length > 0 && { aliases: aliases.map((alias) => summarizeAlias(alias, describeMount)) }),
    },
  }));
}
