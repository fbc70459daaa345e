// auth/<mount>/role: which identities get which tokens.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { defineRoles } from "#sdk/framework/define-roles.ts";
import { orNull, withSent } from "#sdk/framework/setting.ts";
import { StoredFolder } from "#sdk/framework/stored-folder.ts";
import {
  describeTokens,
  NEW_ROLE_TOKENS,
  OLD_TOKEN_FIELDS,
  type RoleTokens,
  TOKEN_FIELDS,
  tokensAfter,
} from "#sdk/framework/token-settings.ts";
import { nameList } from "#sdk/logical/fields/collections.ts";
import { narrowing } from "#sdk/logical/fields/field.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { type WriteCall, writes } from "#sdk/logical/path.ts";
import { jsonRecord, shared } from "#sdk/logical/record.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import type { AzureLogin } from "./config.ts";

/** By parameter name. The login must match every nonempty list. */
const BOUND_FIELDS = {
  bound_service_principal_ids: narrowing(
    nameList("Object IDs of the identities that can log in, or `*` for all."),
  ),
  bound_group_ids: narrowing(
    nameList("IDs of groups. The identity must be a member of one of them. `*` for all."),
  ),
  bound_subscription_ids: narrowing(nameList("Allowed subscriptions of machines.")),
  bound_resource_groups: narrowing(nameList("Allowed resource groups.")),
  bound_locations: narrowing(nameList("Allowed locations, for example westeurope.")),
  bound_scale_sets: narrowing(nameList("Allowed scale sets.")),
};
const BOUND_NAMES = Object.keys(BOUND_FIELDS) as (keyof typeof BOUND_FIELDS)[];
export type Bounds = Readonly<Record<keyof typeof BOUND_FIELDS, readonly string[]>>;

export interface Role extends RoleTokens {
  bounds: Bounds;
}

const NOTHING = Object.fromEntries(BOUND_NAMES.map((name) => [name, []])) as unknown as Bounds;
const NEW_ROLE: Role = { bounds: NOTHING, ...NEW_ROLE_TOKENS };
const roleRecord = shared(jsonRecord<Role>("azure-login-role", 1, { defaults: NEW_ROLE }));
const ROLES = "role/";

/** Case does not matter, as in Vault. */
export function readRole(storage: ReadStorageView, name: string): Role | undefined {
  return storage.read(roleRecord, ROLES + name.toLowerCase());
}

const roleFields = {
  name: text("Name of the role. Case-insensitive."),
  ...BOUND_FIELDS,
  ...OLD_TOKEN_FIELDS,
  ...TOKEN_FIELDS,
};
type RoleFields = typeof roleFields;

export const rolePaths = defineRoles<AzureLogin>()({
  pattern: "role/:name",
  keepsOmitted: true,
  caseless: ["name"],
  fields: roleFields,
  summary: "Manage a role, which maps Azure identities to tokens.",
  afterDeletion: "Its tokens stay valid, but cannot be renewed.",
  stored: new StoredFolder(ROLES, roleRecord),
  area: "storage",
  describe: describeRole,
  update: writes(saveRole, { summary: "Create or update a role. Omitted settings are kept." }),
});

function describeRole(role: Role): JsonObject {
  const bounds = BOUND_NAMES.map((name) => [name, orNull(role.bounds[name])]);
  return { ...Object.fromEntries(bounds), ...describeTokens(role) };
}

function saveRole(_azure: AzureLogin, { storage, fields }: WriteCall<RoleFields>): undefined {
  const { name = "" } = fields;
  const before = readRole(storage, name) ?? NEW_ROLE;
  const bounds = withSent(before.bounds, fields);
  if (Object.values(bounds).every((ids) => ids.length === 0))
    throwInvalid("must have at least one bound constraint when creating/updating a role");
  if (isForAll(bounds.bound_service_principal_ids) && isForAll(bounds.bound_group_ids))
    throwInvalid("expected specific bound_group_ids or bound_service_principal_ids; both cannot be '*'");
  storage.write(roleRecord, ROLES + name, { bounds, ...tokensAfter(before, fields) });
}

export function isForAll(ids: readonly string[]): boolean {
  return ids.length === 1 && ids[0] === "*";
}
