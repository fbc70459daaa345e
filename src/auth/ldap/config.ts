// auth/<mount>/config: the directory, how users and groups are found in it, and the settings of tokens.
import type { Logger } from "#lib/base/logger.ts";
import type { BindOrder } from "#sdk/framework/directory/bind-order.ts";
import { keepBindPassword } from "#sdk/framework/directory/bind-password.ts";
import {
  DIRECTORY_DEFAULTS,
  DIRECTORY_FIELDS,
  type DirectorySettings,
  describeDirectory,
  directorySecretsSet,
  withDirectoryFields,
} from "#sdk/framework/directory/settings.ts";
import type { OncePerRequest } from "#sdk/framework/once-per-request.ts";
import {
  describeRotation,
  NO_ROTATION,
  ROTATION_FIELDS,
  type RotationSchedule,
  withRotationFields,
} from "#sdk/framework/rotation-schedule.ts";
import {
  DEFAULT_ROLE_TOKEN_SETTINGS,
  describeTokenSettings,
  type RoleTokenSettings,
  TOKEN_FIELDS,
  withTokenFields,
} from "#sdk/framework/token-settings.ts";
import type { Egress } from "#sdk/logical/egress.ts";
import { ignored, text } from "#sdk/logical/fields/scalars.ts";
import type { MountContext } from "#sdk/logical/mount-context.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";
import { loginRulesOf } from "./login-compatibility.ts";

export interface Config {
  directory: DirectorySettings;
  token: RoleTokenSettings;
  /** When the password of `binddn` changes automatically. */
  rotation: RotationSchedule;
  /** The server whose login rules apply. Absent: Coffer's own. */
  loginCompatibility?: string;
}

const configRecord = jsonRecord<Config>("ldap-config", 2, {
  oldest: 1,
  defaults: { directory: DIRECTORY_DEFAULTS, token: DEFAULT_ROLE_TOKEN_SETTINGS, rotation: NO_ROTATION },
});
const CONFIG = "config";

/** `undefined`: not configured. */
export function readConfig(cachedStorage: ReadStorageView): Config | undefined {
  return cachedStorage.read(configRecord, CONFIG);
}

/** @param lower the path's last segment, in lowercase. @returns the normalized name */
export function nameIn(cachedStorage: ReadStorageView, request: { path: string }, lower: string): string {
  const isAsWritten = readConfig(cachedStorage)?.directory.case_sensitive_names === true;
  return isAsWritten ? nameAsWritten(request, lower) : lower;
}

/** @param lower the name at the end of the request's path, in lower case */
export function nameAsWritten({ path }: { path: string }, lower: string): string {
  return path.split("/").slice(-lower.split("/").length).join("/").normalize();
}

function writeConfig(cachedStorage: StorageView, config: Config): void {
  cachedStorage.write(configRecord, CONFIG, config);
}

const configFields = {
  ...DIRECTORY_FIELDS,
  login_compatibility: text(
    "Find users, entity aliases and groups as this server does, such as vault-1.20.2. Set by coffer import.",
  ),
  rotation_policy: ignored("Vault Enterprise only"),
  ...ROTATION_FIELDS,
  ...TOKEN_FIELDS,
};

export const configPath = definePath<Ldap>()(configFields, {
  pattern: "config",
  keepsOmitted: true,
  takesBounds: true,
  summary: "LDAP server and user search configuration.",
  operations: {
    read: reads(showConfig, { summary: "Read the settings, without passwords." }),
    update: writes(saveConfig, { summary: "Update the settings. Omitted ones are kept." }),
  },
});

function showConfig(_ldap: Ldap, { cachedStorage }: ReadCall): Response {
  const {
    directory,
    token,
    rotation,
    loginCompatibility = "",
  }: Config = readConfig(cachedStorage) ?? {
    directory: DIRECTORY_DEFAULTS,
    token: DEFAULT_ROLE_TOKEN_SETTINGS,
    rotation: NO_ROTATION,
  };
  // Lowercase, as in Vault: Terraform compares it with the lowercase value.
  const userattr = directory.userattr.toLowerCase();
  return {
    secretsSet: directorySecretsSet(directory),
    data: {
      ...describeDirectory(directory),
      userattr,
      ...(loginCompatibility && { login_compatibility: loginCompatibility }),
      rotation_period: 0,
      ...describeRotation(rotation),
      ...describeTokenSettings(token),
    },
  };
}

function saveConfig(_ldap: Ldap, call: WriteCall<typeof configFields>): undefined {
  const { cachedStorage, fields, warn } = call;
  const before = readConfig(cachedStorage);
  const directory = withDirectoryFields(before?.directory ?? DIRECTORY_DEFAULTS, fields, ["openldap", "ad"]);
  if (directory.dereference_aliases !== "never")
    warn("dereference_aliases: alias entries are not followed yet");
  const loginCompatibility = fields.login_compatibility ?? before?.loginCompatibility;
  if (fields.login_compatibility) loginRulesOf(fields.login_compatibility);
  if (before && (before.loginCompatibility ?? "") !== (loginCompatibility ?? ""))
    warn("login_compatibility changed: users whose entity alias changes will get new entities");
  const token = withTokenFields(before?.token ?? DEFAULT_ROLE_TOKEN_SETTINGS, fields);
  const rotation = withRotationFields(before?.rotation ?? NO_ROTATION, fields);
  const config = { directory, token, rotation, ...(loginCompatibility && { loginCompatibility }) };
  writeConfig(cachedStorage, config);
  keepBindPassword(call, config, before, fields.bindpass);
}

export interface Ldap {
  readonly egress: Egress;
  readonly makePassword: MountContext["makePassword"];
  readonly logger: Logger;
  /** Caches directory lookups across the attempts of one request. */
  readonly asked: OncePerRequest;
  readonly bindOrder: BindOrder;
}
