// identity/group: groups of entities and groups, by id and by name.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { listFields, requestedPage } from "#sdk/framework/list-names.ts";
import { anyPolicies, textList, textMap } from "#sdk/logical/fields/collections.ts";
import { caseless, type FieldValues, givesAnyRight } from "#sdk/logical/fields/field.ts";
import { choice } from "#sdk/logical/fields/form.ts";
import { ignored, integer, text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ListOptions } from "#sdk/logical/storage-view.ts";
import { requireStoredPath } from "../../model/acl.ts";
import type { JobService } from "../../model/services.ts";
import {
  type SystemReadCall,
  type SystemWriteCall,
  systemPath,
  systemReads,
  systemWrites,
} from "../../model/system-path.ts";
import { changeOf, type Group, newGroup } from "../group.ts";
import { GROUP_REMOVAL, removeSomeMembers, setMembers, withMemberGroups } from "../group-members.ts";
import type { Identity } from "../identity.ts";
import type { IdentityRecords } from "../identity-records.ts";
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
  id: text("ID of the group."),
  name: caseless(text("Name of the group. Default: a random one.")),
  type: choice(
    ["internal", "external"],
    '"internal" (the default), or "external": an auth method reports its members.',
  ),
  metadata: textMap("Key/value pairs, which policy templates can use."),
  policies: anyPolicies("Policies of all members."),
  member_group_ids: givesAnyRight(
    textList("IDs of groups whose members also get the policies of this group."),
  ),
  member_entity_ids: givesAnyRight(textList("IDs of the entities that are members.")),
  cas: integer("Check-and-set: the current modify_index of the group. 0: the group must not exist yet."),
  scim_client_id: ignored("For SCIM, which Coffer does not support"),
};
/** The name in the path selects the group, since only that name was authorized. */
const NAMED = {
  ...FIELDS,
  id: { ...text("Not used: the path names the group."), isIgnored: true as const },
};
const BY_NAME = "group/name/";

type ReadGroup = SystemReadCall<typeof FIELDS>;
type WriteGroup = SystemWriteCall<typeof FIELDS>;

export function groupPaths(identity: Identity, jobs: JobService): AnyPath<unknown>[] {
  const byName = (call: ReadGroup | WriteGroup): Group | undefined => {
    const group = recordsOf(identity, call).groupByName(call.fields.name ?? "");
    if (group) requireStoredPath(call, `identity/${BY_NAME}${group.name}`, NAMED);
    return group;
  };
  const byId = (call: ReadGroup | WriteGroup): Group | undefined =>
    recordsOf(identity, call).groups.byId(call.fields.id ?? "");
  const operationsOf = (find: typeof byId) => ({
    read: systemReads(async (call: ReadGroup) => {
      const group = find(call);
      return group && { data: await describeGroup(identity, call, group) };
    }),
    update: systemWrites((call: WriteGroup) => {
      // Throws if the policies deny the name as it is stored.
      find(call);
      return write(identity, call);
    }),
    delete: systemWrites(
      async (call: WriteGroup) => {
        const group = find(call);
        if (group) await remove(recordsOf(identity, call), group, jobs);
        return undefined;
      },
      { summary: "Delete a group. Its members lose its policies." },
    ),
  });
  return [
    systemPath(FIELDS, {
      pattern: "group",
      takesBounds: true,
      writeEffect: "overwrites",
      summary: "Create a group, or update one by ID or name.",
      operations: { update: systemWrites((call) => write(identity, call)) },
    }),
    systemPath(listFields, {
      pattern: "group/id",
      itemPaths: pathsByIdAndName("group", "id"),
      summary: "List the IDs of all groups.",
      operations: { list: systemReads((call) => list(identity, call, "id", call.fields)) },
    }),
    systemPath(FIELDS, {
      pattern: "group/id/:id",
      keepsOmitted: true,
      takesBounds: true,
      summary: "Manage a group by ID.",
      operations: operationsOf(byId),
    }),
    systemPath({
      pattern: "group/name",
      itemPaths: pathsByIdAndName("group", "name"),
      summary: "List the names of all groups.",
      operations: { list: systemReads((call) => list(identity, call, "name", requestedPage(call.request))) },
    }),
    systemPath(NAMED, {
      pattern: "group/name/:name*",
      keepsOmitted: true,
      takesBounds: true,
      summary: "Manage a group by name.",
      operations: operationsOf(byName),
    }),
  ];
}

/** Returns a new group; an update has no response body. */
async function write(identity: Identity, call: WriteGroup): Promise<Response | undefined> {
  const { fields, nowMs } = call;
  const records = recordsOf(identity, call);
  const before = toChange(records, fields);
  if (fields.cas !== undefined && fields.cas !== (before ? indexOf(before) : 0)) {
    throwInvalid("check-and-set parameter did not match the current modify_index");
  }
  if (before && fields.type && fields.type !== before.type) throwInvalid("group type cannot be changed");
  const after = changed(before ?? newGroup(nowMs), fields, nowMs);
  const { member_entity_ids: entities, member_group_ids: groups } = fields;
  if (after.type === "external") {
    if (entities) throwInvalid("member entities can't be set manually for external groups");
    if (groups) throwInvalid("member groups can't be set for external groups");
  }
  if (entities) await setMembers(records, after.id, entities);
  records.groups.save(before, groups ? await withMemberGroups(records, after, groups) : after);
  return before ? undefined : { data: { id: after.id, name: after.name } };
}

/** The group with the id, else with the name. @throws VaultError invalid_request */
function toChange(records: IdentityRecords, { id, name }: FieldValues<typeof FIELDS>): Group | undefined {
  const byId = id ? records.groups.byId(id) : undefined;
  if (id && !byId) throwInvalid("invalid group ID");
  const byName = name ? records.groupByName(name) : undefined;
  if (byId && byName && byId.id !== byName.id) throwInvalid("group name is already in use");
  return byId ?? byName;
}

function changed(group: Group, fields: FieldValues<typeof FIELDS>, nowMs: number): Group {
  const { name, type, metadata, policies } = fields;
  if (name) requireName(name);
  if (metadata) requireMetadata("group metadata", metadata);
  if (type && type !== "internal" && type !== "external")
    throwInvalid(`invalid group type ${JSON.stringify(type)}`);
  return {
    ...group,
    ...(name && { name }),
    ...((type === "internal" || type === "external") && { type }),
    ...(metadata && { metadata }),
    ...(policies && { policies: policiesOf(policies) }),
    ...changeOf(group, nowMs),
  };
}

/** The group has no effect from now on. If it has many members, a job updates their records. */
async function remove(records: IdentityRecords, group: Group, jobs: JobService): Promise<void> {
  const { groups, transaction, namespace } = records;
  await withMemberGroups(records, group, []);
  await records.changeEach(group.parentGroupIds, (id) => {
    const parent = groups.byId(id);
    if (!parent) return;
    groups.save(parent, {
      ...parent,
      memberGroupIds: parent.memberGroupIds.filter((member) => member !== group.id),
    });
  });
  groups.save(group, undefined);
  if (await removeSomeMembers(records, group.id)) return;
  jobs.begin(transaction, {
    id: `${GROUP_REMOVAL}-${group.id}`,
    kind: GROUP_REMOVAL,
    state: { namespace, groupId: group.id },
  });
}

export async function describeGroup(
  identity: Identity,
  call: Pick<SystemReadCall, "transaction" | "request">,
  group: Group,
): Promise<JsonObject> {
  const { alias } = group;
  return {
    id: group.id,
    name: group.name,
    type: group.type,
    metadata: group.metadata,
    policies: group.policies,
    namespace_id: call.request.namespace,
    ...times(group),
    modify_index: indexOf(group),
    alias: alias ? describeAlias(alias, group.id, mountsOf(identity, call)) : {},
    member_entity_ids: orNull(await recordsOf(identity, call).allMembersOf(group.id)),
    member_group_ids: orNull(group.memberGroupIds),
    parent_group_ids: orNull(group.parentGroupIds),
  };
}

function indexOf({ modifyIndex = 1 }: Group): number {
  return modifyIndex;
}

/** Vault returns null for an empty list, and clients compare with that. */
function orNull(ids: readonly string[]): readonly string[] | null {
  return ids.length > 0 ? ids : null;
}

function list(
  identity: Identity,
  call: SystemReadCall,
  by: "id" | "name",
  page: ListOptions,
): Promise<Response | undefined> {
  const describeMount = mountsOf(identity, call);
  const listed = recordsOf(identity, call).listGroups(by, page);
  return listing(page, listed, ({ id, name, parentGroupIds, alias }) => ({
    key: by === "id" ? id : name,
    id,
    info: {
      name,
      num_parent_groups: parentGroupIds.length,
      ...(alias && { alias: summarizeAlias(alias, describeMount) }),
    },
  }));
}
