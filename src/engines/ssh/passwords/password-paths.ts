// <mount>/creds/:role, lookup and verify: one-time passwords for hosts.

import { isIP } from "node:net";
import { utf8 } from "#lib/base/bytes.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import { sha256Text } from "#lib/crypto/sha256.ts";
import { isWithin } from "#sdk/framework/bound-cidrs.ts";
import { filterInSlices } from "#sdk/framework/time-slices.ts";
import { defineStoredSecret } from "#sdk/logical/effects/leased-secret.ts";
import { itemsIn, textList } from "#sdk/logical/fields/collections.ts";
import { secretText, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";
import { type OtpRole, requireRole, storedRoles } from "../roles/role.ts";
import type { SshMount } from "../ssh-mount.ts";

const credsFields = {
  role: text("Name of the role."),
  ip: text("Address of the host to log in to."),
  username: text("User on the host; default: the role's default_user."),
};
const lookupFields = { ip: text("Address of a host.") };
const verifyFields = { otp: secretText("The one-time password.") };

/** vault-ssh-helper sends this to see whether it can reach the server. */
const ECHO_REQUEST = "verify-echo-request";
const ECHO_RESPONSE = "verify-echo-response";

const credsPath = definePath<SshMount>()(credsFields, {
  pattern: "creds/:role",
  summary: "Get a one-time password for a host.",
  operations: { update: writes(givePassword) },
});

const lookupPath = definePath<SshMount>()(lookupFields, {
  pattern: "lookup",
  summary: "Names of the roles that issue passwords for an address.",
  operations: { update: reads(findRoles) },
});

const verifyPath = definePath<SshMount>()(verifyFields, {
  pattern: "verify",
  access: "none",
  summary: "Verify and consume a one-time password. Used by vault-ssh-helper on the host.",
  operations: { update: writes(verifyPassword) },
});

/** Matches Vault's response since it removed dynamic keys. */
const tidyPath = definePath<SshMount>()({
  pattern: "tidy/dynamic-keys",
  summary: "Does nothing: there are no dynamic keys.",
  operations: { delete: writes(() => undefined) },
});

// <mount>/config/zeroaddress: roles that give one-time passwords for every address.
const KEY = "config/zeroaddress";
const zeroAddressRecord = jsonRecord<readonly string[]>("ssh-zero-address", 1);
const fields = { roles: textList("Names of the roles; the cidr_list of each is ignored.") };

const zeroAddressPath = definePath<SshMount>()(fields, {
  pattern: "config/zeroaddress",
  summary: "Roles that issue one-time passwords for any address.",
  operations: {
    read: reads((_mount, { cachedStorage }) => {
      const roles = cachedStorage.read(zeroAddressRecord, KEY);
      return roles && { data: { roles } };
    }),
    update: writes(writeRoles),
    delete: writes((_mount, { cachedStorage }): undefined => cachedStorage.delete(KEY) as undefined),
  },
});

export const passwordPaths = [credsPath, lookupPath, verifyPath, zeroAddressPath, tidyPath];

function givePassword(
  { limits }: SshMount,
  { fields, cachedStorage, storage, nowMs }: WriteCall<typeof credsFields>,
): Response {
  const { role: name = "" } = fields;
  const role = requireRole(cachedStorage, name, "otp");
  const ip = addressOf(fields.ip);
  const username = fields.username || role.default_user;
  if (username !== role.default_user && !allowsUser(role, username)) {
    throwInvalid(
      `username is not allowed by the role: allowed_users = [${itemsIn(role.allowed_users).join(", ")}]`,
    );
  }
  if (!allowsAddress(cachedStorage, name, role, ip))
    throwInvalid(`ip is not allowed by the role: cidr_list = [${itemsIn(role.cidr_list).join(", ")}]`);
  const ttlSeconds = limits.defaultTtlSeconds;
  const use = { username, ip, role: name, endsMs: nowMs + ttlSeconds * 1000 };
  // vault-ssh-helper expects a UUID.
  const key = randomUuid();
  const record = keyOf(key);
  return {
    data: { key_type: "otp", key, username, ip, port: role.port },
    secret: {
      kind: passwordSecret.name,
      renewable: false,
      internal: { record },
      onLease: (leaseId) => storage.write(passwordRecord, record, { ...use, leaseId }),
    },
  };
}

function addressOf(ip = ""): string {
  if (ip === "") throwInvalid("missing ip");
  return isIP(ip) === 0 || ip.includes("%") ? throwInvalid("ip must be an IPv4 or IPv6 address") : ip;
}

function allowsUser({ allowed_users: allowed }: OtpRole, username: string): boolean {
  return allowed.trim() === "*" || itemsIn(allowed).includes(username);
}

function allowsAddress(cachedStorage: ReadStorageView, name: string, role: OtpRole, ip: string): boolean {
  if (zeroAddressRoles(cachedStorage).includes(name)) return true;
  const [included, excluded] = [itemsIn(role.cidr_list), itemsIn(role.exclude_cidr_list)];
  if (included.length === 0 || !isWithin(included, ip)) return false;
  return excluded.length === 0 || !isWithin(excluded, ip);
}

async function findRoles(
  _mount: SshMount,
  { fields, cachedStorage }: ReadCall<typeof lookupFields>,
): Promise<Response> {
  const ip = addressOf(fields.ip);
  const names = await storedRoles.list(cachedStorage);
  const roles = await filterInSlices(names, (name) => {
    const role = storedRoles.find(cachedStorage, name);
    return role?.key_type === "otp" && allowsAddress(cachedStorage, name, role, ip);
  });
  return { data: { roles } };
}

async function verifyPassword(_mount: SshMount, call: WriteCall<typeof verifyFields>): Promise<Response> {
  const { otp = "" } = call.fields;
  if (otp === ECHO_REQUEST) return { data: { message: ECHO_RESPONSE } };
  const use = (await takePassword(call, otp)) ?? throwInvalid("OTP not found");
  return { data: { username: use.username, ip: use.ip, role_name: use.role } };
}

function writeRoles(
  _mount: SshMount,
  { cachedStorage, fields: { roles = [] } }: WriteCall<typeof fields>,
): undefined {
  if (roles.length === 0) throwInvalid("missing roles");
  if (!roles.every((role) => storedRoles.has(cachedStorage, role)))
    throwInvalid("roles names a role that does not exist");
  cachedStorage.write(zeroAddressRecord, KEY, roles);
}

function zeroAddressRoles(cachedStorage: ReadStorageView): readonly string[] {
  return cachedStorage.read(zeroAddressRecord, KEY) ?? [];
}

export function forgetZeroAddressRole(cachedStorage: StorageView, name: string): void {
  const roles = zeroAddressRoles(cachedStorage);
  if (!roles.includes(name)) return;
  const rest = roles.filter((role) => role !== name);
  if (rest.length > 0) cachedStorage.write(zeroAddressRecord, KEY, rest);
  else cachedStorage.delete(KEY);
}

// A leased one-time password, stored under its hash because storage keys are not encrypted.
interface PasswordUse {
  username: string;
  ip: string;
  role: string;
  /** Log time. */
  endsMs: number;
  /** Absent in older records. */
  leaseId?: string;
}

const FOLDER = "otp/";
const passwordRecord = jsonRecord<PasswordUse>("ssh-otp", 1);

function keyOf(password: string): string {
  return FOLDER + sha256Text(utf8(password));
}

export const passwordSecret = defineStoredSecret<unknown>({
  name: "otp",
  revoke: (_mount, { record }, { storage }) => storage.delete(String(record)),
});

/** For the lease of an imported password. */
export function importedPassword(password: string): JsonObject {
  return { record: keyOf(password) };
}

/** Deletes the password. `undefined`: missing, expired or revoked. */
async function takePassword(
  call: WriteCall<typeof verifyFields>,
  password: string,
): Promise<PasswordUse | undefined> {
  const key = keyOf(password);
  const use = call.storage.read(passwordRecord, key);
  if (!use || use.endsMs <= call.nowMs) return undefined;
  if (use.leaseId !== undefined && !(await call.isLeaseLive(use.leaseId))) return undefined;
  call.storage.delete(key);
  return use;
}
