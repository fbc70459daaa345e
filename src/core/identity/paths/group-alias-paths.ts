// identity/group-alias: the name by which an auth method reports an external group.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { listFields } from "#sdk/framework/list-names.ts";
import { caseless, givesAnyRight } from "#sdk/logical/fields/field.ts";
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
import { newAlias } from "../entity.ts";
import { changeOf, type Group, newGroup } from "../group.ts";
import type { Identity } from "../identity.ts";
import { requireName } from "../metadata.ts";
import {
  describeAlias,
  type ListCall,
  listing,
  mountsOf,
  recordsOf,
  summarizeAlias,
} from "./identity-call.ts";

const FIELDS = {
  id: text("ID of the alias."),
  name: caseless(text("Name of the group in the auth method.")),
  mount_accessor: text("Accessor of the auth method's mount."),
  canonical_id: givesAnyRight(text("ID of the external group. Default: a new one.")),
};
type WriteAlias = SystemWriteCall<typeof FIELDS>;

export function groupAliasPaths(identity: Identity): AnyPath<unknown>[] {
  const update = systemWrites((call: WriteAlias) => write(identity, call));
  return [
    systemPath(FIELDS, {
      pattern: "group-alias",
      changesAccess: true,
      writeEffect: "overwrites",
      summary: "Create the alias of an external group, or update one by ID.",
      operations: { update },
    }),
    systemPath(listFields, {
      pattern: "group-alias/id",
      summary: "List the IDs of all group aliases.",
      operations: { list: systemReads((call) => list(identity, call)) },
    }),
    systemPath(FIELDS, {
      pattern: "group-alias/id/:id",
      changesAccess: true,
      summary: "Manage a group alias by ID.",
      operations: {
        read: systemReads((call) => read(identity, call)),
        update,
        delete: systemWrites((call) => {
          const records = recordsOf(identity, call);
          const group = records.groupByAliasId(call.fields.id ?? "");
          if (group) records.groups.save(group, withoutAlias(group));
        }),
      },
    }),
  ];
}

function withoutAlias({ alias: _, ...group }: Group): Group {
  return group;
}

function read(identity: Identity, call: SystemReadCall<typeof FIELDS>): Response | undefined {
  const group = recordsOf(identity, call).groupByAliasId(call.fields.id ?? "");
  if (!group?.alias) return undefined;
  const described = describeAlias(group.alias, group.id, mountsOf(identity, call));
  return { data: { ...described, namespace_id: call.request.namespace } };
}

function write(identity: Identity, call: WriteAlias): Response | undefined {
  const { id, name, mount_accessor: accessor, canonical_id: groupId } = call.fields;
  const records = recordsOf(identity, call);
  const { groups, nowMs } = records;
  const owner = id ? records.groupByAliasId(id) : undefined;
  if (id && !owner) throwInvalid("invalid group alias ID");
  if (!name) throwInvalid("missing alias name");
  if (!accessor) throwInvalid("missing mount_accessor");
  requireName(name);
  const mount = identity.mountOf(call.transaction, call.request.namespace, accessor);
  if (!mount) throwInvalid(`invalid mount accessor ${JSON.stringify(accessor)}`);
  if (mount.local) call.warn("mount_accessor is that of a local mount, on which Vault rejects group aliases");
  const holder = records.groupByAlias(mount.uuid, name);
  if (holder && holder.id !== owner?.id)
    throwInvalid("combination of mount and group alias name is already in use");
  const given = groupId ? requireExternal(groups.byId(groupId)) : owner;
  const target = given ?? newGroup(nowMs, { type: "external" });
  const alias = {
    ...(owner?.alias ?? newAlias(mount, nowMs, { name })),
    name,
    mountAccessor: mount.accessor,
    mountUuid: mount.uuid,
    updatedAtMs: nowMs,
  };
  if (owner && owner.id !== target.id) groups.save(owner, withoutAlias(owner));
  groups.save(given, { ...target, alias, ...changeOf(target, nowMs) });
  const isReplaced = target.alias !== undefined && target.alias.id !== alias.id;
  return {
    data: { id: alias.id, canonical_id: target.id },
    ...(isReplaced && {
      warnings: ["The previous alias of this group was replaced: an external group can have only one"],
    }),
  };
}

function requireExternal(group: Group | undefined): Group {
  if (!group) throwInvalid("invalid group ID given in 'canonical_id'");
  if (group.type !== "external") throwInvalid("alias can't be set on an internal group");
  return group;
}

function list(identity: Identity, call: ListCall): Promise<Response | undefined> {
  const describeMount = mountsOf(identity, call);
  const listed = recordsOf(identity, call).listGroupAliases(call.fields);
  return listing(call.fields, listed, ({ alias, group }) => ({
    key: alias.id,
    id: alias.id,
    info: { ...summarizeAlias(alias, describeMount), canonical_id: group.id },
  }));
}
