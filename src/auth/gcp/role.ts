// auth/<mount>/role/:name: which accounts or machines get which tokens.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import { defineRoles } from "#sdk/framework/define-roles.ts";
import { type SettingsOf, setting, settingsOf } from "#sdk/framework/setting.ts";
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
import { type FieldValues, narrowing, oldNameOf } from "#sdk/logical/fields/field.ts";
import { apiOnly, choice, onlyForType, withDefault } from "#sdk/logical/fields/form.ts";
import { boolean, defaultTrue, ignored, seconds, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type WriteCall, writes } from "#sdk/logical/path.ts";
import { jsonRecord, shared } from "#sdk/logical/record.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import type { GcpLogin } from "./config.ts";

/** `iam`: accounts log in. `gce`: machines do. */
type RoleType = "iam" | "gce";

export const MAX_TOKEN_SECONDS = 3600;

function requireConsistent(role: Role): void {
  const { type, accounts, maxTokenSeconds, zones, regions, instanceGroups } = role;
  if (accounts.length > 1 && accounts.includes("*")) {
    throwInvalid(
      "cannot provide IAM service account wildcard '*' (for all service accounts) with other service accounts",
    );
  }
  if (type === "iam" && accounts.length === 0)
    throwInvalid("IAM role type must have at least one service account");
  if (maxTokenSeconds > MAX_TOKEN_SECONDS) throwInvalid("max_jwt_exp cannot be more than 60 minutes");
  if (type === "gce" && instanceGroups.length > 0 && zones.length + regions.length === 0)
    throwInvalid("region or zone information must be specified if an instance group is given");
}

/** Limits the lifetime of service account tokens. */
const ACCOUNT_FIELDS = {
  max_jwt_exp: onlyForType(
    "iam",
    setting(
      "maxTokenSeconds",
      narrowing(withDefault("15m", seconds("maximum lifetime of the signed token."))),
      { first: 900 },
    ),
  ),
  allow_gce_inference: onlyForType(
    "iam",
    setting(
      "allowsMachines",
      defaultTrue("machines can log in with the token of their service account. Default: true."),
      { first: true },
    ),
  ),
};
const MACHINE_FIELDS = {
  bound_zones: onlyForType("gce", setting("zones", narrowing(nameList("allowed zones of the machine.")))),
  bound_regions: onlyForType(
    "gce",
    setting("regions", narrowing(nameList("allowed regions, if bound_zones is empty."))),
  ),
  bound_instance_groups: onlyForType(
    "gce",
    setting("instanceGroups", narrowing(nameList("instance groups. The machine must be in one of them."))),
  ),
  bound_labels: onlyForType(
    "gce",
    setting("labels", narrowing(nameList("labels that the machine must have, as key:value.")), {
      first: {},
      take: labelsIn,
    }),
  ),
  bound_zone: oldNameOf("bound_zones", nameList),
  bound_region: oldNameOf("bound_regions", nameList),
  bound_instance_group: oldNameOf("bound_instance_groups", nameList),
};
const nameField = { name: text("Name of the role. Case-insensitive.") };
const roleFields = {
  ...nameField,
  type: choice(["iam", "gce"], '"iam" for service accounts, "gce" for machines. It cannot be changed.'),
  bound_service_accounts: setting(
    "accounts",
    narrowing(nameList("Email addresses or unique IDs of the accounts that can log in, or `*` for all.")),
  ),
  service_accounts: oldNameOf("bound_service_accounts", nameList),
  bound_projects: setting("projects", narrowing(nameList("Allowed projects."))),
  project_id: oldNameOf("bound_projects", nameList),
  add_group_aliases: setting(
    "hasProjectGroups",
    boolean("Add the entity to groups for its project, folders and organization."),
  ),
  add_group_label_aliases: apiOnly(boolean("Not supported: must be false.")),
  blocklist_group_label_aliases: ignored("Groups for labels are not supported"),
  ...ACCOUNT_FIELDS,
  ...MACHINE_FIELDS,
  ...OLD_TOKEN_FIELDS,
  ...TOKEN_FIELDS,
};
type RoleFields = typeof roleFields;

export interface Role extends SettingsOf<RoleFields>, RoleTokens {
  /** Random. Names the alias that all logins with this role share. */
  id: string;
  type: RoleType;
}

const roleSettings = settingsOf(roleFields);
const NEW_ROLE: Role = { ...roleSettings.first, id: "", type: "iam", ...NEW_ROLE_TOKENS };
export const roleRecord = shared(jsonRecord<Role>("gcp-login-role", 1, { defaults: NEW_ROLE }));
export const ROLES = "role/";

/** Case does not matter, as in Vault. */
export function readRole(storage: ReadStorageView, name: string): Role | undefined {
  return storage.read(roleRecord, ROLES + name.toLowerCase());
}

export const rolePaths = defineRoles<GcpLogin>()({
  pattern: "role/:name",
  keepsOmitted: true,
  listedAt: ["role", "roles"],
  caseless: ["name"],
  fields: roleFields,
  summary: "Manage a role, which maps service accounts or instances to tokens.",
  afterDeletion: "Its tokens stay valid, but cannot be renewed.",
  stored: new StoredFolder(ROLES, roleRecord),
  area: "storage",
  describe: describeRole,
  update: writes(saveRole, { summary: "Create or update a role. Omitted settings are kept." }),
});

function describeRole(role: Role): JsonObject {
  const lists = {
    bound_service_accounts: role.accounts,
    bound_projects: role.projects,
    bound_zones: role.zones,
    bound_regions: role.regions,
    bound_instance_groups: role.instanceGroups,
  };
  const ofType =
    role.type === "iam"
      ? { max_jwt_exp: role.maxTokenSeconds, allow_gce_inference: role.allowsMachines }
      : Object.keys(role.labels).length > 0 && { bound_labels: role.labels };
  return {
    role_id: role.id,
    type: role.type,
    ...Object.fromEntries(Object.entries(lists).filter(([, list]) => list.length > 0)),
    add_group_aliases: role.hasProjectGroups,
    add_group_label_aliases: false,
    ...ofType,
    ...describeTokens(role),
  };
}

function saveRole(_gcp: GcpLogin, { storage, fields }: WriteCall<RoleFields>): undefined {
  const { name = "" } = fields;
  const known = readRole(storage, name);
  const type = fields.type || known?.type;
  if (type === undefined) throwInvalid("role type cannot be empty");
  if (type !== "iam" && type !== "gce") throwInvalid('role type is invalid: expected "iam" or "gce"');
  if (known && known.type !== type) throwInvalid("role type cannot be changed for an existing role");
  if (fields.add_group_label_aliases) throwInvalid("add_group_label_aliases is not supported");
  requireFieldsOf(type, fields);
  const before = known ?? { ...NEW_ROLE, id: randomUuid(), type };
  const role = { ...roleSettings.after(before, fields), ...tokensAfter(before, fields) };
  requireConsistent(role);
  storage.write(roleRecord, ROLES + name, role);
}

function requireFieldsOf(type: RoleType, sent: FieldValues<RoleFields>): void {
  const others = Object.keys(type === "iam" ? MACHINE_FIELDS : ACCOUNT_FIELDS) as (keyof RoleFields)[];
  const wrong = others.filter((name) => sent[name] !== undefined);
  if (wrong.length > 0) throwInvalid(`invalid args found for role of type ${type}: ${wrong.join(", ")}`);
}

function labelsIn(texts: readonly string[]): Record<string, string> {
  return Object.fromEntries(
    texts.map((label) => {
      const [, key, value] =
        /^([^:\s]+):([^:\s]*)$/.exec(label) ?? throwInvalid("bound_labels: expected key:value");
      return [key, value];
    }),
  );
}

const editFields = {
  ...nameField,
  add: nameList("Entries to add."),
  remove: nameList("Entries to remove. For labels, their keys."),
};

export const listEditPaths = [
  { list: "service-accounts", type: "iam", edit: editAccounts },
  { list: "labels", type: "gce", edit: editLabels },
].map(({ list, type, edit }) =>
  definePath<GcpLogin>()(editFields, {
    pattern: `role/:name/${list}`,
    writeEffect: "destroys",
    changesAccess: true,
    takesBounds: true,
    caseless: ["name"],
    summary: `Some of the ${list} of a role.`,
    operations: {
      update: writes(
        (_gcp, { storage, fields }) => {
          const { name = "", add = [], remove = [] } = fields;
          const role = readRole(storage, name) ?? throwInvalid(`role '${name}' not found`);
          if (add.length + remove.length === 0)
            throwInvalid("must provide at least one value to add or remove");
          if (role.type !== type)
            throwInvalid(`role is type '${role.type}', cannot edit attribute '${list}'`);
          const after = edit(role, add, remove);
          requireConsistent(after);
          storage.write(roleRecord, ROLES + name, after);
        },
        { summary: "Add and remove entries." },
      ),
    },
  }),
);

function editAccounts(role: Role, add: readonly string[], remove: readonly string[]): Role {
  const accounts = new Set([...role.accounts, ...add]).difference(new Set(remove));
  return { ...role, accounts: [...accounts] };
}

function editLabels(role: Role, add: readonly string[], remove: readonly string[]): Role {
  const labels = Object.entries({ ...role.labels, ...labelsIn(add) }).filter(
    ([key]) => !remove.includes(key),
  );
  return { ...role, labels: Object.fromEntries(labels) };
}
