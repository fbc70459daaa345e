// auth/<mount>/role: roles, with a separate path for each setting so that a policy can delegate it.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { namesPath } from "#sdk/framework/list-names.ts";
import { NEW_ROLE_TOKENS, tokensAfter } from "#sdk/framework/token-settings.ts";
import type { FieldValues } from "#sdk/logical/fields/field.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { type AnyPath, definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import {
  type Approle,
  deleteRole,
  describeRole,
  newRole,
  ROLE_FIELDS,
  type Role,
  readRole,
  roleNames,
  roleSettings,
  writeRole,
} from "./role.ts";

export const roleNameField = text("Name of the role, case-insensitive.");

type RoleFieldValues = FieldValues<typeof ROLE_FIELDS>;

/** The values of a new role, and of a setting after it is deleted. */
const DEFAULTS = describeRole({ ...roleSettings.first, ...NEW_ROLE_TOKENS });

const roleFields = { ...ROLE_FIELDS, role_name: roleNameField };
type RoleCall = WriteCall<typeof roleFields>;

export const rolesPath = namesPath<Approle>({
  pattern: "role",
  summary: "Names of all roles.",
  list: ({ cachedStorage, fields }) => roleNames(cachedStorage, fields),
});

export const rolePath = definePath<Approle>()(roleFields, {
  pattern: "role/:role_name",
  keepsOmitted: true,
  takesBounds: true,
  caseless: ["role_name"],
  summary: "Manage a role that applications log in with.",
  defaults: DEFAULTS,
  exists: (_approle, { cachedStorage, fields }) => readRole(cachedStorage, nameOf(fields)) !== undefined,
  operations: {
    read: reads((_approle, { cachedStorage, fields }) => {
      const role = readRole(cachedStorage, nameOf(fields));
      return role && { data: describeRole(role) };
    }),
    update: writes(saveRole, { summary: "Create or update a role. Omitted settings are kept." }),
    delete: writes((_approle, { cachedStorage, fields }) => deleteRole(cachedStorage, nameOf(fields)), {
      summary: "Delete a role with its secret IDs. Its tokens stay valid, but cannot be renewed.",
    }),
  },
});

function saveRole({ maxTtlSeconds }: Approle, call: RoleCall): Response | undefined {
  const { cachedStorage, fields } = call;
  const before = readRole(cachedStorage, nameOf(fields));
  if (before && fields.local_secret_ids !== undefined && fields.local_secret_ids !== before.localSecretIds)
    throwInvalid("local_secret_ids can only be modified during role creation");
  const given = withPlainType(fields, (warning) => call.warn(warning));
  const role = withRoleFields(before ?? newRole(), given);
  writeRole(cachedStorage, nameOf(fields), role);
  if (role.settings.maxTtlSeconds <= maxTtlSeconds) return undefined;
  const warning =
    "token_max_ttl is greater than the backend mount's maximum TTL value; issued tokens' max TTL value will be truncated";
  return { warnings: [warning] };
}

/** `default-service` and `default-batch` are for mounts, but Vault also accepts them on roles. */
function withPlainType(given: RoleFieldValues, warn: (warning: string) => void): RoleFieldValues {
  const plain = /^default-(service|batch)$/.exec(given.token_type ?? "")?.[1];
  if (plain === undefined) return given;
  warn(`default-${plain} has no useful meaning; adjusting to ${plain}`);
  return { ...given, token_type: plain };
}

type SettingName = keyof typeof ROLE_FIELDS;

interface SettingOptions {
  /** As in the path, with dashes. */
  pattern: string;
  /** The setting, and its old name where it has one. */
  names: readonly SettingName[];
  operations: readonly ("read" | "update" | "delete")[];
}

const ALL = ["read", "update", "delete"] as const;

/** One path for each setting, as in Vault. */
export const settingPaths: readonly AnyPath<Approle>[] = [
  settingPath({ pattern: "policies", names: ["token_policies", "policies"], operations: ALL }),
  settingPath({ pattern: "period", names: ["token_period", "period"], operations: ALL }),
  settingPath({ pattern: "bound-cidr-list", names: ["bound_cidr_list"], operations: ALL }),
  settingPath({ pattern: "local-secret-ids", names: ["local_secret_ids"], operations: ["read"] }),
  settingPath({ pattern: "role-id", names: ["role_id"], operations: ["read", "update"] }),
  ...(
    [
      "bind_secret_id",
      "secret_id_bound_cidrs",
      "secret_id_num_uses",
      "secret_id_ttl",
      "token_bound_cidrs",
      "token_max_ttl",
      "token_num_uses",
      "token_ttl",
    ] as const
  ).map((name) => settingPath({ pattern: name.replaceAll("_", "-"), names: [name], operations: ALL })),
];

function settingPath({ pattern, names, operations }: SettingOptions): AnyPath<Approle> {
  const own = Object.fromEntries(names.map((name) => [name, ROLE_FIELDS[name]]));
  const fields = { ...own, role_name: roleNameField } as typeof roleFields;
  const [today = "role_id"] = names;
  const reset = today === "bound_cidr_list" ? "secret_id_bound_cidrs" : today;
  const declared = {
    read: reads<Approle, typeof fields>((_approle, call) => readSetting(call, names)),
    update: writes<Approle, typeof fields>((approle, call) => {
      if (names.every((name) => call.fields[name] === undefined)) throwInvalid(`missing ${today}`);
      return changeSetting(approle, call, call.fields);
    }),
    delete: writes<Approle, typeof fields>((approle, call) => {
      if (!readRole(call.cachedStorage, nameOf(call.fields))) return undefined;
      return changeSetting(approle, call, { [reset]: DEFAULTS[reset] });
    }),
  };
  return definePath<Approle>()(fields, {
    pattern: `role/:role_name/${pattern}`,
    changesAccess: true,
    takesBounds: true,
    caseless: ["role_name"],
    summary: `The setting ${today} of a role.`,
    operations: Object.fromEntries(operations.map((name) => [name, declared[name]])),
  });
}

function readSetting({ cachedStorage, fields }: ReadCall<typeof roleFields>, names: readonly SettingName[]) {
  const role = readRole(cachedStorage, nameOf(fields));
  if (!role) return undefined;
  const all: JsonObject = {
    ...describeRole(role),
    role_id: role.roleId,
    bound_cidr_list: role.secretIdBoundCidrs,
  };
  return { data: Object.fromEntries(names.map((name) => [name, all[name]])) };
}

function changeSetting(_approle: Approle, call: RoleCall, given: RoleFieldValues): undefined {
  const name = nameOf(call.fields);
  const role = readRole(call.cachedStorage, name);
  if (!role) throw new VaultError("unsupported_path", "there is no such role");
  writeRole(call.cachedStorage, name, withRoleFields(role, given));
}

function nameOf({ role_name = "" }: FieldValues<typeof roleFields>): string {
  return role_name;
}

function withRoleFields(role: Role, given: RoleFieldValues): Role {
  const changed: Role = { ...roleSettings.after(role, given), ...tokensAfter(role, given) };
  if (changed.secretIdNumUses < 0) throwInvalid("secret_id_num_uses cannot be negative");
  const isBound =
    changed.bindSecretId || changed.secretIdBoundCidrs.length > 0 || changed.settings.boundCidrs.length > 0;
  if (!isBound) throwInvalid("at least one constraint should be enabled on the role");
  return changed;
}
