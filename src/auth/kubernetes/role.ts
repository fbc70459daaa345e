// auth/<mount>/role: which service accounts get which tokens.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { defineRoles } from "#sdk/framework/define-roles.ts";
import { parseSelector } from "#sdk/framework/kubernetes/label-selector.ts";
import { requireYamlSize } from "#sdk/framework/parse-yaml.ts";
import { type SettingsOf, setting, settingsOf, unlessEmpty } from "#sdk/framework/setting.ts";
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
import { choice } from "#sdk/logical/fields/form.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { type WriteCall, writes } from "#sdk/logical/path.ts";
import { jsonRecord, shared } from "#sdk/logical/record.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import type { Kubernetes } from "./config.ts";

const roleFields = {
  name: text("Name of the role, case-insensitive."),
  bound_service_account_names: setting(
    "accountNames",
    narrowing(nameList('Allowed service account names. "*" is a wildcard; alone, it allows all.')),
  ),
  bound_service_account_namespaces: setting(
    "namespaces",
    narrowing(nameList('Allowed namespaces. "*" is a wildcard; alone, it allows all.')),
  ),
  bound_service_account_namespace_selector: setting(
    "namespaceSelector",
    text("Label selector, as JSON or YAML, for additional allowed namespaces."),
  ),
  audience: setting(
    "audience",
    narrowing(
      text(
        "Required audience of tokens. If unset, the audiences vault, openbao and vault://… are accepted, and that of the API server.",
      ),
    ),
    {
      show: unlessEmpty,
    },
  ),
  alias_name_source: setting(
    "aliasNameSource",
    choice(
      ["serviceaccount_uid", "serviceaccount_name"],
      'Source of the entity alias name: "serviceaccount_uid" or "serviceaccount_name".',
    ),
    { first: "serviceaccount_uid", take: aliasSource },
  ),
  ...OLD_TOKEN_FIELDS,
  ...TOKEN_FIELDS,
};
export interface Role extends SettingsOf<typeof roleFields>, RoleTokens {}

const roleSettings = settingsOf(roleFields);
const NEW_ROLE: Role = { ...roleSettings.first, ...NEW_ROLE_TOKENS };
const roleRecord = shared(jsonRecord<Role>("kubernetes-role", 1, { defaults: NEW_ROLE }));
const ROLES = "role/";
const describeRole = (role: Role) => ({ ...roleSettings.describe(role), ...describeTokens(role) });

/** Case does not matter, as in Vault. */
export function readRole(storage: ReadStorageView, name: string): Role | undefined {
  return storage.read(roleRecord, ROLES + name.toLowerCase());
}

export const rolePaths = defineRoles<Kubernetes>()({
  pattern: "role/:name",
  keepsOmitted: true,
  caseless: ["name"],
  fields: roleFields,
  summary: "Manage a role, which maps service accounts to tokens.",
  afterDeletion: "Its tokens stay valid, but cannot be renewed.",
  defaults: describeRole(NEW_ROLE),
  stored: new StoredFolder(ROLES, roleRecord),
  area: "storage",
  describe: describeRole,
  update: writes(saveRole, { summary: "Create or update a role. Omitted settings are kept." }),
});

async function saveRole(
  _kubernetes: Kubernetes,
  { storage, fields }: WriteCall<typeof roleFields>,
): Promise<undefined> {
  const { name = "" } = fields;
  const before = readRole(storage, name) ?? NEW_ROLE;
  const role: Role = { ...roleSettings.after(before, fields), ...tokensAfter(before, fields) };
  await requireBindings(role);
  storage.write(roleRecord, ROLES + name, role);
}

function aliasSource(given: string): "serviceaccount_uid" | "serviceaccount_name" | undefined {
  if (given === "") return undefined;
  if (given === "serviceaccount_uid" || given === "serviceaccount_name") return given;
  throwInvalid("invalid alias_name_source, must be one of: serviceaccount_uid, serviceaccount_name");
}

async function requireBindings({ accountNames, namespaces, namespaceSelector }: Role): Promise<void> {
  // Vault's messages.
  if (accountNames.length === 0) throwInvalid('"bound_service_account_names" can not be empty');
  if (namespaces.length === 0 && namespaceSelector === "") {
    throwInvalid(
      '"bound_service_account_namespaces" can not be empty if "bound_service_account_namespace_selector" is not set',
    );
  }
  for (const names of [accountNames, namespaces]) {
    if (names.length > 1 && names.includes("*")) throwInvalid('can not mix "*" with values');
  }
  await requireYamlSize("bound_service_account_namespace_selector", namespaceSelector);
  if (namespaceSelector !== "" && (await parseSelector(namespaceSelector)) === undefined)
    throwInvalid('invalid "bound_service_account_namespace_selector" configured');
}
