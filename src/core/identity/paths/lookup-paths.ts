// identity/lookup: finds an entity or a group by its id, its name or an alias. Nothing found is 204.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { caseless } from "#sdk/logical/fields/field.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { type SystemReadCall, systemPath, systemReads } from "../../model/system-path.ts";
import type { Identity } from "../identity.ts";
import { describeEntity } from "./entity-paths.ts";
import { describeGroup } from "./group-paths.ts";
import { recordsOf } from "./identity-call.ts";

const FIELDS = {
  id: text("ID to look up."),
  name: caseless(text("Name.")),
  alias_id: text("ID of its alias."),
  alias_name: caseless(text("Name of its alias; with alias_mount_accessor.")),
  alias_mount_accessor: text("Accessor of the alias's mount; with alias_name."),
};
type Lookup = SystemReadCall<typeof FIELDS>;

export function lookupPaths(identity: Identity): AnyPath<unknown>[] {
  return [
    systemPath(FIELDS, {
      pattern: "lookup/entity",
      summary: "Look up an entity.",
      operations: {
        update: systemReads((call) => {
          const records = recordsOf(identity, call);
          const entity = find(identity, call, {
            byId: (id) => records.entities.byId(id),
            byName: (name) => records.entityByName(name),
            byAliasId: (id) => records.entityByAliasId(id),
            byAlias: (...alias) => records.entityByAlias(...alias),
          });
          return entity && { data: describeEntity(identity, call, entity) };
        }),
      },
    }),
    systemPath(FIELDS, {
      pattern: "lookup/group",
      summary: "Look up a group.",
      operations: {
        update: systemReads(async (call) => {
          const records = recordsOf(identity, call);
          const group = find(identity, call, {
            byId: (id) => records.groups.byId(id),
            byName: (name) => records.groupByName(name),
            byAliasId: (id) => records.groupByAliasId(id),
            byAlias: (...alias) => records.groupByAlias(...alias),
          });
          return group && { data: await describeGroup(identity, call, group) };
        }),
      },
    }),
  ];
}

interface Finder<T> {
  byId(id: string): T | undefined;
  byName(name: string): T | undefined;
  byAliasId(id: string): T | undefined;
  byAlias(mountUuid: string, name: string): T | undefined;
}

function find<T>(identity: Identity, call: Lookup, finder: Finder<T>): T | undefined {
  const { id, name, alias_id: aliasId, alias_name: aliasName, alias_mount_accessor: accessor } = call.fields;
  const ways = [id, name, aliasId, aliasName || accessor].filter(Boolean);
  if (ways.length === 0) throwInvalid("query parameter not supplied");
  if (ways.length > 1)
    throwInvalid("query parameter conflict; please supply distinct set of query parameters");
  if (id) return finder.byId(id);
  if (name) return finder.byName(name);
  if (aliasId) return finder.byAliasId(aliasId);
  if (!aliasName || !accessor) throwInvalid("both 'alias_name' and 'alias_mount_accessor' needs to be set");
  const mount = identity.mountOf(call.transaction, call.request.namespace, accessor);
  return mount && finder.byAlias(mount.uuid, aliasName);
}
