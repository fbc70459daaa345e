// The approle auth method: applications log in with a role ID and a secret ID.

import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { areWithin, inBoth, isWithin } from "#sdk/framework/bound-cidrs.ts";
import { grantedRoles } from "#sdk/framework/granted-roles.ts";
import { mapInSlices } from "#sdk/framework/time-slices.ts";
import { settingsAt } from "#sdk/framework/token-settings.ts";
import { defineEngine } from "#sdk/logical/engine.ts";
import { secret, text } from "#sdk/logical/fields/scalars.ts";
import type { AuthGrant } from "#sdk/logical/grants.ts";
import { definePath, type ReadCall, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { MountViews } from "#sdk/logical/storage-view.ts";
import { type Approle, findRole, MAX_ID_BYTES, newRole, type Role, readRole } from "./role.ts";
import { rolePath, rolesPath, settingPaths } from "./role-paths.ts";
import {
  findById,
  isExpired,
  removeSecretId,
  SECRET_IDS,
  type SecretId,
  secretIdAt,
  spendUse,
} from "./secret-id.ts";
import {
  accessorDestroyPath,
  accessorLookupPath,
  customSecretIdPath,
  destroyPath,
  lookupPath,
  secretIdPath,
} from "./secret-id-paths.ts";
import { vaultImport } from "./vault-import.ts";

// auth/<mount>/login. Neither the response nor its timing reveals which of the two IDs was wrong.
const loginFields = {
  role_id: text("Role ID."),
  secret_id: secret("Secret ID of the role. Optional if bind_secret_id is false."),
};
type LoginCall = WriteCall<typeof loginFields>;

const loginPath = definePath<Approle>()(loginFields, {
  pattern: "login",
  loginRole: {
    parameter: "role_id",
    nameOf: (id, { cachedStorage }) =>
      id.length > MAX_ID_BYTES ? undefined : findRole(cachedStorage, id)?.name,
  },
  access: "none",
  lockoutName: ({ role_id = "" }) => role_id.trim(),
  summary: "Log in with a role ID and a secret ID.",
  operations: { update: writes(login, { summary: "Log in." }) },
});

/** A dummy role, so that a login with an unknown role ID takes the same steps as any other. */
const NOBODY = { name: "", role: newRole() };

function login(_approle: Approle, call: LoginCall): Response {
  const roleId = call.fields.role_id?.trim() ?? "";
  if (roleId === "") throwInvalid("missing role_id");
  if (roleId.length > MAX_ID_BYTES) throw invalid();
  const { name, role } = findRole(call.cachedStorage, roleId) ?? NOBODY;
  const secretId = role.bindSecretId ? takeSecretId(call, role) : undefined;
  const address = call.request.connection.remoteAddress;
  if (!isWithin(secretId?.cidrs ?? [], address)) rejectAddress("secret ID");
  if (!isWithin(role.secretIdBoundCidrs, address)) rejectAddress("role");
  if (secretId?.needsCidrsWithinRole && !areWithin(role.secretIdBoundCidrs, secretId.cidrs))
    throwInvalid("the secret ID's cidr_list contains addresses outside the role's secret_id_bound_cidrs");
  return { auth: grantOf({ name, role, secretId }, address) };
}

function takeSecretId(call: LoginCall, role: Role): SecretId {
  const given = call.fields.secret_id;
  const id = trimmed(given?.reveal() ?? new Uint8Array(0));
  if (id.length === 0) throwInvalid("missing secret_id");
  if (id.length > MAX_ID_BYTES) throw invalid();
  const found = findById(call, role, { id, nowMs: call.nowMs });
  given?.wipe();
  if (!found) throw invalid();
  spendUse(call, found, call.nowMs);
  return found.secretId;
}

const BLANKS = new Set([0x20, 0x09, 0x0a, 0x0d]);

/** IDs that are read from files have a trailing newline. */
function trimmed(id: Uint8Array): Uint8Array {
  const isLetter = (byte: number) => !BLANKS.has(byte);
  return id.subarray(Math.max(0, id.findIndex(isLetter)), id.findLastIndex(isLetter) + 1);
}

function invalid(): VaultError {
  return new VaultError("invalid_credentials", "invalid role or secret ID");
}

function rejectAddress(holder: "role" | "secret ID"): never {
  throwInvalid(`source address unauthorized by CIDR restrictions on the ${holder}`);
}

interface LoggedIn {
  name: string;
  role: Role;
  secretId: SecretId | undefined;
}

function grantOf({ name, role, secretId }: LoggedIn, address: string): AuthGrant {
  // The role's CIDRs may have been narrowed since the secret ID was issued.
  const boundCidrs =
    inBoth(secretId?.tokenBoundCidrs ?? [], role.settings.boundCidrs) ?? rejectAddress("role");
  const settings = { ...role.settings, boundCidrs };
  const metadata = { ...secretId?.metadata, role_name: name };
  return {
    settings: settingsAt(settings, address),
    displayName: "",
    metadata,
    alias: { name: role.roleId, metadata },
    renewable: true,
    internal: { role_name: name },
  };
}

/** Renews only while the role exists, with its current settings. */
function renewLogin(_approle: Approle, internal: JsonObject, call: ReadCall): AuthGrant {
  const { role_name: name } = internal as { role_name: string };
  const role =
    readRole(call.cachedStorage, name) ??
    throwInvalid("the role of the login no longer exists, not renewing");
  return grantOf({ name, role, secretId: undefined }, call.request.connection.remoteAddress);
}

/** Secret IDs scanned per transaction. */
const PAGE = 500;

/** @param after the storage key of the last secret ID scanned */
async function tidySome(
  _approle: Approle,
  views: MountViews,
  after: string | undefined,
): Promise<string | undefined> {
  const [, folderBefore, nameBefore] = after?.split("/") ?? [];
  const folder = folderBefore ?? (await nextFolder(views, undefined));
  if (folder === undefined) return undefined;
  const prefix = `${SECRET_IDS}${folder}/`;
  const names = await views.storage.list(prefix, { limit: PAGE, after: nameBefore });
  await mapInSlices(names, (name) => removeIfDead(views, folder, prefix + name));
  const last = names.at(-1);
  if (last !== undefined && names.length === PAGE) return prefix + last;
  const next = await nextFolder(views, folder);
  return next === undefined ? undefined : `${SECRET_IDS}${next}/`;
}

async function nextFolder({ storage }: MountViews, after: string | undefined): Promise<string | undefined> {
  const [next] = await storage.list(SECRET_IDS, { limit: 1, after: after && `${after}/` });
  return next?.slice(0, -1);
}

function removeIfDead(views: MountViews, folder: string, key: string): void {
  const secretId = secretIdAt(views.storage, key);
  if (!secretId) return;
  const isOrphan = readRole(views.cachedStorage, secretId.role)?.folder !== folder;
  if (isOrphan || isExpired(secretId, views.nowMs)) removeSecretId(views, { key, secretId });
}

/**
 * Deletes expired secret IDs and those of deleted roles; logins already reject both. It runs periodically,
 * and `tidy/secret-id` exists for compatibility.
 */
const tidyPath = definePath<Approle>()({
  pattern: "tidy/secret-id",
  writeEffect: "destroys",
  summary: "Delete expired secret IDs. The server also does this periodically.",
  operations: {
    update: writes(
      async (approle, call) => {
        await tidySome(approle, call, undefined);
        return { status: 202, warnings: ["Tidy operation successfully started."] };
      },
      { freesSpace: true },
    ),
  },
});

export const approleEngine = defineEngine<Approle>({
  type: "approle",
  kind: "auth",
  isTransactional: true,
  grantedLogins: [
    grantedRoles({
      folder: "role",
      storedBelow: "role/",
      read: readRole,
      storesAccounts: true,
      aliasOf: (view, name) => readRole(view, name)?.roleId,
    }),
  ],
  paths: [
    loginPath,
    rolesPath,
    rolePath,
    ...settingPaths,
    secretIdPath,
    customSecretIdPath,
    lookupPath,
    destroyPath,
    accessorLookupPath,
    accessorDestroyPath,
    tidyPath,
  ],
  vaultImport,
  open: ({ limits }) => ({
    maxTtlSeconds: limits.maxTtlSeconds,
    ownMaxTtlSeconds: limits.ownMaxTtlSeconds,
  }),
  renew: renewLogin,
  periodicTask: { isDeferrable: true, step: tidySome },
});
