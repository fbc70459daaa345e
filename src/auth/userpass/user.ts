// auth/<mount>/users: users with their passwords and the settings of their tokens.
import { utf8 } from "#lib/base/bytes.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { sha256Text } from "#lib/crypto/sha256.ts";
import { namesPath } from "#sdk/framework/list-names.ts";
import {
  describeTokens,
  NEW_ROLE_TOKENS,
  OLD_TOKEN_FIELDS,
  type RoleTokens,
  TOKEN_FIELDS,
  tokensAfter,
} from "#sdk/framework/token-settings.ts";
import { secret, text } from "#sdk/logical/fields/scalars.ts";
import type { PasswordHasher } from "#sdk/logical/mount-context.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ListOptions, ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";
import { givesPassword, hashOf } from "./password-hash.ts";
import { noteImported, type RejectionDelay } from "./rejection-delay.ts";

export interface User extends RoleTokens {
  /** Contains its algorithm and salt. Never returned. */
  passwordHash: string;
  /** SHA-256 of the imported hash that a login replaced. A later import contains that hash again. */
  replacedHash?: string;
}

const userRecord = jsonRecord<User>("userpass-user", 1, { defaults: NEW_ROLE_TOKENS });
const USERS = "user/";

/** @param name lower-case */
export function readUser(storage: ReadStorageView, name: string): User | undefined {
  return storage.read(userRecord, USERS + name);
}

export function writeUser(storage: StorageView, name: string, user: User): void {
  storage.write(userRecord, USERS + name, user);
}

function removeUser(storage: StorageView, name: string): void {
  storage.delete(USERS + name);
}

function userNames(storage: ReadStorageView, range: ListOptions): Promise<string[]> {
  return storage.list(USERS, range);
}

/** Fields of a user, by current and older names. */
export const userNameField = text("Name of the user. Case-insensitive.");

const passwordFields = {
  password: secret("The password."),
  password_hash: secret("A precomputed bcrypt hash, instead of the password."),
};

const { policies, ttl, max_ttl, bound_cidrs } = OLD_TOKEN_FIELDS;

export const userFields = {
  username: userNameField,
  ...passwordFields,
  policies,
  ttl,
  max_ttl,
  bound_cidrs,
  ...TOKEN_FIELDS,
};

const newPasswordFields = { username: userNameField, ...passwordFields };
const policyFields = {
  username: userNameField,
  policies: OLD_TOKEN_FIELDS.policies,
  token_policies: TOKEN_FIELDS.token_policies,
};

export const usersPath = namesPath<Userpass>({
  pattern: "users",
  summary: "Names of all users.",
  list: ({ storage, fields }) => userNames(storage, fields),
});

export const userPath = definePath<Userpass>()(userFields, {
  pattern: "users/:username",
  keepsOmitted: true,
  takesBounds: true,
  caseless: ["username"],
  summary: "A user.",
  defaults: describeTokens(NEW_ROLE_TOKENS),
  exists: (_userpass, { storage, fields }) => readUser(storage, fields.username ?? "") !== undefined,
  operations: {
    read: reads(showUser, { summary: "Read a user's settings." }),
    update: writes(saveUser, { summary: "Create or update a user. Omitted settings are kept." }),
    delete: writes(deleteUser, { summary: "Delete a user. Its tokens stay valid, but cannot be renewed." }),
  },
});

export const passwordPath = definePath<Userpass>()(newPasswordFields, {
  pattern: "users/:username/password",
  changesAccess: true,
  caseless: ["username"],
  summary: "A user's password.",
  operations: { update: writes(savePassword, { summary: "Change the password." }) },
});

export const policiesPath = definePath<Userpass>()(policyFields, {
  pattern: "users/:username/policies",
  takesBounds: true,
  caseless: ["username"],
  writeEffect: "overwrites",
  summary: "A user's policies.",
  operations: { update: writes(savePolicies, { summary: "Change the policies." }) },
});

function showUser(
  _userpass: Userpass,
  { storage, fields }: ReadCall<typeof userFields>,
): Response | undefined {
  const user = readUser(storage, fields.username ?? "");
  return user && { data: describeTokens(user) };
}

async function saveUser(userpass: Userpass, call: WriteCall<typeof userFields>): Promise<undefined> {
  const { storage, fields, request } = call;
  const { username = "" } = fields;
  const before = readUser(storage, username);
  const tokens = tokensAfter(before ?? NEW_ROLE_TOKENS, fields);
  const keepsPassword = before !== undefined && !givesPassword(fields);
  const passwordHash = keepsPassword
    ? before.passwordHash
    : await hashOf(fields, { request, passwords: userpass.passwords });
  // The same user is imported again: nothing has changed but the form of the hash, by a login.
  const isSame = JSON.stringify({ ...before, ...tokens }) === JSON.stringify(before);
  if (isSame && before?.replacedHash === sha256Text(utf8(passwordHash))) return;
  noteImported(call.cachedStorage, passwordHash);
  writeUser(storage, username, { passwordHash, ...tokens });
}

function deleteUser(_userpass: Userpass, { storage, fields }: WriteCall<typeof userFields>): undefined {
  removeUser(storage, fields.username ?? "");
}

async function savePassword(
  userpass: Userpass,
  { storage, cachedStorage, fields, request }: WriteCall<typeof newPasswordFields>,
): Promise<undefined> {
  const { username = "" } = fields;
  const { replacedHash: _, ...user } = requireUser(readUser(storage, username));
  const passwordHash = await hashOf(fields, { request, passwords: userpass.passwords });
  noteImported(cachedStorage, passwordHash);
  writeUser(storage, username, { ...user, passwordHash });
}

function savePolicies(_userpass: Userpass, { storage, fields }: WriteCall<typeof policyFields>): undefined {
  const { username = "" } = fields;
  const user = requireUser(readUser(storage, username));
  writeUser(storage, username, { ...user, ...tokensAfter(user, fields) });
}

function requireUser(user: User | undefined): User {
  if (user) return user;
  throwInvalid("username does not exist");
}

export interface Userpass {
  passwords: PasswordHasher;
  rejections: RejectionDelay;
}
