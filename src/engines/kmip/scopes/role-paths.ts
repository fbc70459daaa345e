// <mount>/scope/:scope/role/:role
import { listFields } from "#sdk/framework/list-names.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { type AnyPath, definePath, reads, writes } from "#sdk/logical/path.ts";
import { keySizeProblem } from "../certificates/certificate-key.ts";
import type { KmipMount } from "../kmip-mount.ts";
import { readConfig } from "../listeners/config-path.ts";
import { deleteCredentialsOf } from "./credentials.ts";
import { deleteRole, describeRole, listRoles, readRole, roleAfter, roleFields, writeRole } from "./role.ts";
import { requireScope, touchScope } from "./scope-paths.ts";

const rolesFields = { scope: text("Name of the scope."), ...listFields };

export const rolePaths: readonly AnyPath<KmipMount>[] = [
  definePath<KmipMount>()(rolesFields, {
    pattern: "scope/:scope/role",
    summary: "Names of a scope's roles.",
    operations: {
      list: reads(async (_mount, { cachedStorage, fields: { scope = "", ...page } }) => ({
        data: { keys: await listRoles(cachedStorage, scope, page) },
      })),
    },
  }),
  definePath<KmipMount>()(roleFields, {
    pattern: "scope/:scope/role/:role",
    // If omitted, a single operation replaces it.
    keepsOmitted: { except: ["operation_all"] },
    changesAccess: true,
    takesBounds: true,
    summary: "A role, which defines what its clients may do in the scope.",
    exists: (_mount, { cachedStorage, fields: { scope = "", role = "" } }) =>
      readRole(cachedStorage, scope, role) !== undefined,
    operations: {
      read: reads(
        (_mount, { cachedStorage, fields: { scope = "", role = "" } }) => {
          const found = readRole(cachedStorage, scope, role);
          return found && { data: describeRole(found) };
        },
        { summary: "Read a role." },
      ),
      update: writes(
        (_mount, call) => {
          const { cachedStorage } = call;
          const { scope = "", role = "" } = call.fields;
          requireScope(cachedStorage, scope);
          const before = readRole(cachedStorage, scope, role);
          if (!before) touchScope(cachedStorage, scope);
          const after = roleAfter(before, call);
          // Not an error: the role can still sign CSRs, and the mount's key type can change.
          const type = after.keyType || readConfig(cachedStorage)?.clientKeyType;
          const problem = type && keySizeProblem(type, after.keyBits);
          if (problem) call.warn(`tls_client_key_bits: credential/generate will fail, because ${problem}`);
          writeRole(cachedStorage, { scope, role }, after);
        },
        { summary: "Create or update a role. The change applies to its clients immediately." },
      ),
      delete: writes(
        async (_mount, { cachedStorage, fields: { scope = "", role = "" } }) => {
          deleteRole(cachedStorage, { scope, role });
          await deleteCredentialsOf(cachedStorage, { scope, role });
        },
        { summary: "Delete a role and its credentials." },
      ),
    },
  }),
];
