// auth/<mount>/role: which RAM roles get which tokens.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { defineRoles } from "#sdk/framework/define-roles.ts";
import type { OncePerRequest } from "#sdk/framework/once-per-request.ts";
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
import { text } from "#sdk/logical/fields/scalars.ts";
import type { MountContext } from "#sdk/logical/mount-context.ts";
import { type WriteCall, writes } from "#sdk/logical/path.ts";
import { jsonRecord, shared } from "#sdk/logical/record.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import type { Session } from "./signed-request.ts";

const roleFields = {
  role: text("Name of the role. Case-insensitive."),
  arn: setting(
    "arn",
    text("ARN of the RAM role that can log in, for example acs:ram::1234567890123456:role/web."),
  ),
  ...OLD_TOKEN_FIELDS,
  ...TOKEN_FIELDS,
};
type RoleFields = typeof roleFields;
export interface Role extends SettingsOf<RoleFields>, RoleTokens {}

const roleSettings = settingsOf(roleFields);
const NEW_ROLE: Role = { ...roleSettings.first, ...NEW_ROLE_TOKENS };
const roleRecord = shared(jsonRecord<Role>("alicloud-login-role", 1, { defaults: NEW_ROLE }));
const ROLES = "role/";

/** Case does not matter, as in Vault. */
export function readRole(storage: ReadStorageView, name: string): Role | undefined {
  return storage.read(roleRecord, ROLES + name.toLowerCase());
}

/** Role ARNs are lowercase, even if the names are not. */
export function isBound(
  { arn }: Role,
  { account, roleName }: Pick<Session, "account" | "roleName">,
): boolean {
  return arn.toLowerCase() === `acs:ram::${account}:role/${roleName}`.toLowerCase();
}

export const rolePaths = defineRoles<AliCloudLogin>()({
  pattern: "role/:role",
  keepsOmitted: true,
  listedAt: ["role", "roles"],
  caseless: ["role"],
  fields: roleFields,
  summary: "Manage a role, which maps a RAM role's sessions to tokens.",
  afterDeletion: "Its tokens stay valid, but cannot be renewed.",
  stored: new StoredFolder(ROLES, roleRecord),
  area: "storage",
  describe: (role) => ({ ...roleSettings.describe(role), ...describeTokens(role) }),
  update: writes(saveRole, { summary: "Create or update a role. Omitted settings are kept." }),
});

function saveRole(_cloud: AliCloudLogin, { storage, fields, warn }: WriteCall<RoleFields>): undefined {
  const { role: name = "" } = fields;
  const before = readRole(storage, name) ?? NEW_ROLE;
  const role = roleSettings.after(before, fields);
  const { arn } = role;
  if (arn === "") throwInvalid("the arn is required to create a role");
  if (!/^acs:ram:[^:\s]*:[^:\s]+:role\/[^/\s]+$/.test(arn))
    throwInvalid("arn: expected acs:ram::ACCOUNT:role/NAME");
  if (!/^acs:ram::\d+:/.test(arn)) warn("This arn matches no RAM role: expected acs:ram::ACCOUNT:role/NAME");
  storage.write(roleRecord, ROLES + name, { ...role, ...tokensAfter(before, fields) });
}

export interface AliCloudLogin {
  readonly context: MountContext;
  /** Caches the cloud's responses across the attempts of one request. */
  readonly asked: OncePerRequest;
}
