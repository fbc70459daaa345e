// identity/oidc/assignment: the users who may log in to an application.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { nameList } from "#sdk/logical/fields/collections.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { type SystemWriteCall, systemPath, systemReads, systemWrites } from "../../../model/system-path.ts";
import { listPath } from "./list-path.ts";
import { ALLOW_ALL, assignments, clients, distinct, requireUnreferenced } from "./provider-records.ts";

const FIELDS = {
  name: text("Name."),
  entity_ids: nameList("IDs of entities."),
  group_ids: nameList("IDs of groups, including members of nested groups."),
};
type WriteAssignment = SystemWriteCall<typeof FIELDS>;

export function assignmentPaths(): AnyPath<unknown>[] {
  return [
    listPath("oidc/assignment", assignments),
    systemPath(FIELDS, {
      pattern: "oidc/assignment/:name",
      keepsOmitted: true,
      changesAccess: true,
      takesBounds: true,
      summary: "Manage an assignment: the entities and groups that can log in to a client.",
      exists: (_engine, { storage, fields }) => assignments.has(storage, fields.name ?? ""),
      operations: {
        read: systemReads(({ storage, fields }) => {
          const found = assignments.read(storage, fields.name ?? "");
          return found && { data: { entity_ids: found.entityIds, group_ids: found.groupIds } };
        }),
        update: systemWrites(({ storage, fields }) => {
          const { name = "" } = fields;
          if (name === ALLOW_ALL) throwInvalid(`modification of assignment "${ALLOW_ALL}" not allowed`);
          const before = assignments.read(storage, name);
          assignments.write(storage, name, {
            entityIds: distinct(fields.entity_ids) ?? before?.entityIds ?? [],
            groupIds: distinct(fields.group_ids) ?? before?.groupIds ?? [],
          });
        }),
        delete: systemWrites(remove),
      },
    }),
  ];
}

async function remove({ storage, fields }: WriteAssignment): Promise<undefined> {
  const { name = "" } = fields;
  if (name === ALLOW_ALL) throwInvalid(`deletion of assignment "${ALLOW_ALL}" not allowed`);
  if (!assignments.has(storage, name)) return;
  const users = await clients.namesWhere(storage, (client) => client.assignments.includes(name));
  requireUnreferenced(`assignment ${JSON.stringify(name)}`, "clients", users);
  assignments.delete(storage, name);
}
