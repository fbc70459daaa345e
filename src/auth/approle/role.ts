// Stored roles, indexed by name and by a keyed hash of the role ID.
import { encodeBase64Url, encodeHex, utf8 } from "#lib/base/bytes.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
import { hmacSha256 } from "#lib/crypto/sha256.ts";
import { parseCidrs } from "#sdk/framework/bound-cidrs.ts";
import { type SettingsOf, setting, settingsOf } from "#sdk/framework/setting.ts";
import {
  describeTokens,
  NEW_ROLE_TOKENS,
  OLD_TOKEN_FIELDS,
  type RoleTokens,
  TOKEN_FIELDS,
} from "#sdk/framework/token-settings.ts";
import { textList } from "#sdk/logical/fields/collections.ts";
import { narrowing, oldNameOf } from "#sdk/logical/fields/field.ts";
import { boolean, defaultTrue, integer, seconds, text } from "#sdk/logical/fields/scalars.ts";
import { bytesRecord, jsonRecord } from "#sdk/logical/record.ts";
import type { ListOptions, ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";

export const ROLE_FIELDS = {
  ...TOKEN_FIELDS,
  policies: OLD_TOKEN_FIELDS.policies,
  period: OLD_TOKEN_FIELDS.period,
  role_id: setting("roleId", text("The role ID for logins. Default: randomly generated."), {
    take: goodRoleId,
    // It has a separate path.
    show: () => undefined,
  }),
  bind_secret_id: setting(
    "bindSecretId",
    narrowing(defaultTrue("Whether logins require a secret ID. Default: true.")),
    { first: true },
  ),
  bound_cidr_list: oldNameOf("secret_id_bound_cidrs", textList),
  secret_id_bound_cidrs: setting(
    "secretIdBoundCidrs",
    narrowing(textList("CIDRs from which the role may log in.")),
    { take: goodCidrs },
  ),
  secret_id_num_uses: setting(
    "secretIdNumUses",
    narrowing(integer("Number of logins per secret ID; 0 for no limit.")),
  ),
  secret_id_ttl: setting("secretIdTtlSeconds", narrowing(seconds("TTL of secret IDs; 0 for no limit."))),
  local_secret_ids: setting(
    "localSecretIds",
    boolean("Stored for compatibility: every secret ID is local to its cluster."),
  ),
};
export const roleSettings = settingsOf(ROLE_FIELDS);

export interface Role extends SettingsOf<typeof ROLE_FIELDS>, RoleTokens {
  /** Storage prefix of its secret IDs. A recreated role gets a new one, so old IDs are never valid for it. */
  folder: string;
  /** Secret IDs imported from Vault are looked up by their HMAC under this key. */
  importedKey?: string;
  /** Set by an import: as in Vault, the server's maximum TTL also limits the role's secret IDs. */
  obeysServerTtl?: true;
}

const roleRecord = jsonRecord<Role>("approle-role", 1, { defaults: NEW_ROLE_TOKENS });
const roleIdRecord = jsonRecord<{ role: string }>("approle-role-id", 1);
const saltRecord = bytesRecord("approle-salt", 1);
const ROLES = "role/";
const ROLE_IDS = "role-id/";
const SALT = "salt";
/** Longer names and IDs are rejected before hashing. */
export const MAX_ID_BYTES = 4096;

export function newRole(): Role {
  return {
    folder: encodeHex(randomBytes(16)),
    ...roleSettings.first,
    roleId: randomUuid(),
    ...NEW_ROLE_TOKENS,
  };
}

export function describeRole(role: SettingsOf<typeof ROLE_FIELDS> & RoleTokens): JsonObject {
  return { ...roleSettings.describe(role), ...describeTokens(role) };
}

/** Trims whitespace, as a login does. */
function goodRoleId(given: string): string {
  const roleId = given.trim();
  if (roleId === "") throwInvalid("missing role_id");
  if (roleId.length > MAX_ID_BYTES) throwInvalid(`role_id is longer than maximum of ${MAX_ID_BYTES} bytes`);
  return roleId;
}

/** Kept as given, since responses show them that way. */
function goodCidrs(given: readonly string[]): readonly string[] {
  parseCidrs("secret_id_bound_cidrs", given);
  return given;
}

/** @param name lower-case */
export function readRole(cachedStorage: ReadStorageView, name: string): Role | undefined {
  return cachedStorage.read(roleRecord, ROLES + name);
}

/** @param code by default "invalid_request" @throws VaultError with that code */
export function requireRole(
  cachedStorage: ReadStorageView,
  name: string,
  reject: (message: string) => never = throwInvalid,
): Role {
  return readRole(cachedStorage, name) ?? reject(`role ${JSON.stringify(name)} does not exist`);
}

export function roleNames(cachedStorage: ReadStorageView, range: ListOptions): Promise<string[]> {
  return cachedStorage.list(ROLES, range);
}

/** @throws VaultError invalid_request when another role has the role id */
export function writeRole(cachedStorage: StorageView, name: string, role: Role): void {
  if (name.length > MAX_ID_BYTES) throwInvalid(`role_name is longer than maximum of ${MAX_ID_BYTES} bytes`);
  const salt = cachedStorage.read(saltRecord, SALT) ?? newSalt(cachedStorage);
  const before = readRole(cachedStorage, name);
  const key = roleIdKey(salt, role.roleId);
  const owner = cachedStorage.read(roleIdRecord, key);
  if (owner && owner.role !== name) throwInvalid("role_id already in use");
  if (before && before.roleId !== role.roleId) cachedStorage.delete(roleIdKey(salt, before.roleId));
  if (!owner) cachedStorage.write(roleIdRecord, key, { role: name });
  cachedStorage.write(roleRecord, ROLES + name, role);
}

/** Invalidates the role's secret IDs immediately. The periodic task deletes them. */
export function deleteRole(cachedStorage: StorageView, name: string): undefined {
  const role = readRole(cachedStorage, name);
  const salt = cachedStorage.read(saltRecord, SALT);
  if (!role || !salt) return undefined;
  cachedStorage.delete(roleIdKey(salt, role.roleId));
  cachedStorage.delete(ROLES + name);
}

export function findRole(
  cachedStorage: ReadStorageView,
  roleId: string,
): { name: string; role: Role } | undefined {
  const salt = cachedStorage.read(saltRecord, SALT);
  const name = salt && cachedStorage.read(roleIdRecord, roleIdKey(salt, roleId))?.role;
  const role = name === undefined ? undefined : readRole(cachedStorage, name);
  return name === undefined || !role ? undefined : { name, role };
}

/** The irreversible name under which a secret ID or accessor is stored. */
export function hashedId(cachedStorage: ReadStorageView, id: Uint8Array): string {
  // Without a salt there is no role, and any hash finds nothing.
  return encodeBase64Url(hmacSha256(cachedStorage.read(saltRecord, SALT) ?? new Uint8Array(32), id));
}

function roleIdKey(salt: Uint8Array, roleId: string): string {
  return ROLE_IDS + encodeBase64Url(hmacSha256(salt, utf8(roleId)));
}

function newSalt(cachedStorage: StorageView): Uint8Array {
  const salt = randomBytes(32);
  cachedStorage.write(saltRecord, SALT, salt);
  return salt;
}

export interface Approle {
  /** The mount's effective maximum TTL. */
  maxTtlSeconds: number;
  /** The mount's tuned maximum TTL. It also limits secret IDs; the server's limits only tokens. */
  ownMaxTtlSeconds: number | undefined;
}
