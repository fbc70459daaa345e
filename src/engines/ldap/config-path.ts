// ldap/config: the directory and the Bind DN.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { DIRECTORY, keepBindPassword } from "#sdk/framework/directory/bind-password.ts";
import {
  DIRECTORY_DEFAULTS,
  DIRECTORY_FIELDS,
  describeDirectory,
  directorySecretsSet,
  withDirectoryFields,
} from "#sdk/framework/directory/settings.ts";
import {
  describeWholeRotation,
  NO_ROTATION,
  ROTATION_FIELDS,
  withRotationFields,
} from "#sdk/framework/rotation-schedule.ts";
import { choice } from "#sdk/logical/fields/form.ts";
import { boolean, ignored, integer, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { CONFIG, configRecord, type LdapMount, readConfig } from "./ldap-mount.ts";

/** The username attribute, by schema. */
const NAME_ATTRIBUTES: Readonly<Record<string, string>> = {
  openldap: "cn",
  ad: "userPrincipalName",
  racf: "racfid",
};
const MAX_LENGTH = 1024;

const fields = {
  ...DIRECTORY_FIELDS,
  userattr: text(
    'Attribute with an account\'s name, such as "uid". Default: "cn", "userPrincipalName" or "racfid", by schema.',
  ),
  schema: choice(["openldap", "ad", "racf"], 'Directory schema: "openldap" (default), "ad" or "racf".'),
  credential_type: choice(["password", "phrase"], 'RACF credential type: "password" (default) or "phrase".'),
  length: integer("Length of new passwords. Deprecated: use password_policy."),
  skip_static_role_import_rotation: boolean("New static roles keep their passwords until the next rotation."),
  ...ROTATION_FIELDS,
  rotation_policy: ignored("Vault Enterprise only"),
  ttl: ignored("For old Vault versions only"),
  max_ttl: ignored("For old Vault versions only"),
};
type ConfigFields = typeof fields;

export const configPath = definePath<LdapMount>()(fields, {
  pattern: "config",
  keepsOmitted: true,
  takesBounds: true,
  summary: "LDAP server address and bind credentials.",
  exists: (_mount, { cachedStorage }) => cachedStorage.has(CONFIG),
  operations: {
    read: reads(showConfig, { summary: "Read the settings, without passwords." }),
    update: writes(saveConfig, { summary: "Update the settings. Omitted ones are kept." }),
    delete: writes((_mount, { cachedStorage }) => void cachedStorage.delete(CONFIG), {
      summary: "Delete the settings. Existing accounts are deleted after the engine is configured again.",
    }),
  },
});

/** Fields of the auth method only. */
const OTHERS: readonly string[] = ["rotation_url", "use_pre111_group_cn_behavior", "isPhrase"];

function showConfig(_mount: LdapMount, { cachedStorage }: ReadCall<ConfigFields>): Response | undefined {
  const config = readConfig(cachedStorage);
  if (!config) return undefined;
  const { directory, rotation, skipsImportRotation, passwordLength } = config;
  const shown = Object.entries(describeDirectory(directory)).filter(
    ([name, value]) => !OTHERS.includes(name) && !(name === "password_policy" && value === ""),
  );
  return {
    secretsSet: directorySecretsSet(directory),
    data: {
      ...Object.fromEntries(shown),
      credential_type: directory.isPhrase ? "phrase" : "password",
      skip_static_role_import_rotation: skipsImportRotation,
      ...(passwordLength > 0 && { length: passwordLength }),
      ...describeWholeRotation(rotation),
    },
  };
}

function saveConfig(_mount: LdapMount, call: WriteCall<ConfigFields>): undefined {
  const { cachedStorage, credentials, fields: sent } = call;
  const before = readConfig(cachedStorage);
  const directory = withDirectoryFields(
    before?.directory ?? { ...DIRECTORY_DEFAULTS, userattr: "" },
    sent,
    Object.keys(NAME_ATTRIBUTES),
  );
  const { binddn, bindpass, schema, password_policy: policy } = directory;
  if (binddn === "" || bindpass === "") throwInvalid("binddn and bindpass are required");
  const isPhrase =
    sent.credential_type === undefined ? before?.directory.isPhrase : isPhraseIn(sent.credential_type);
  if (isPhrase && schema !== "racf") throwInvalid('credential_type "phrase" requires the schema "racf"');
  const passwordLength = sent.length ?? before?.passwordLength ?? 0;
  if (passwordLength < 0 || passwordLength > MAX_LENGTH)
    throwInvalid(`length must be from 1 to ${MAX_LENGTH}`);
  if (passwordLength > 0 && policy !== "") throwInvalid("cannot set both 'password_policy' and 'length'");
  const userattr = directory.userattr || (NAME_ATTRIBUTES[schema] ?? "");
  const config = {
    directory: { ...directory, userattr, isPhrase: isPhrase ?? false },
    rotation: withRotationFields(before?.rotation ?? NO_ROTATION, sent),
    passwordLength,
    skipsImportRotation: sent.skip_static_role_import_rotation ?? before?.skipsImportRotation ?? false,
  };
  cachedStorage.write(configRecord, CONFIG, config);
  keepBindPassword(call, config, before, sent.bindpass);
  credentials.retryRejected(DIRECTORY);
}

function isPhraseIn(type: string): boolean {
  if (type === "" || type === "password") return false;
  return type === "phrase" || throwInvalid('credential_type: expected "password" or "phrase"');
}
