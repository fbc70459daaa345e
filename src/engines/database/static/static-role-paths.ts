// database/static-roles/:name and rotate-role/:name

import { Secret } from "#lib/base/secret.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { namesPath } from "#sdk/framework/list-names.ts";
import {
  describeRotation,
  NO_ROTATION,
  ROTATION_FIELDS,
  withRotationFields,
} from "#sdk/framework/rotation-schedule.ts";
import { changesCredential } from "#sdk/logical/effects/credential-kind.ts";
import type { CredentialChange } from "#sdk/logical/effects/intent.ts";
import { textMap, wholeTexts } from "#sdk/logical/fields/collections.ts";
import { choice, multiline } from "#sdk/logical/fields/form.ts";
import { boolean, secretText, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import { isRestoring } from "#sdk/logical/request.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import {
  type ConnectionRecord,
  isSelfManaged,
  readConnection,
  requireAllowed,
  requireConnection,
  requireCredentialType,
  serversOf,
  widthOf,
} from "../config/connection-record.ts";
import type { DatabaseMount } from "../database-mount.ts";
import { credentialSettings, describeCredentialConfig } from "../roles/credential-config.ts";
import { storedRoles } from "../roles/role.ts";
import { requireFilledPlaceholders } from "../statements/literal-placeholders.ts";
import {
  nextCredential,
  STATIC,
  type StaticRoleRecord,
  staticCredential,
  staticRoles,
} from "./static-credential.ts";

const nameFields = { name: text("Name of the role.") };
const fields = {
  ...nameFields,
  db_name: text("Name of the connection."),
  username: text("Name of the existing database account."),
  rotation_statements: multiline(wholeTexts("Statements that rotate the password. Default: the plugin's.")),
  credential_type: choice(["password", "rsa_private_key"]),
  credential_config: textMap("Settings for new credentials, such as password_policy=strict."),
  password: secretText(
    "The current password of the account. Required if the connection is self_managed. Otherwise, used only when creating a role with skip_import_rotation. Never returned here.",
  ),
  self_managed_password: secretText("The same."),
  skip_import_rotation: boolean(
    "Only for a new role: keep the password until its rotation is due. Default: the setting of the connection, otherwise the password is changed immediately.",
  ),
  ...ROTATION_FIELDS,
};
type RoleFields = typeof fields;

export const staticRolePaths = [
  namesPath<DatabaseMount>({
    pattern: "static-roles",
    summary: "List static roles.",
    list: ({ cachedStorage, fields: page }) => staticRoles.list(cachedStorage, page),
  }),
  definePath<DatabaseMount>()(fields, {
    pattern: "static-roles/:name",
    keepsOmitted: true,
    takesBounds: true,
    summary: "Manage a static role: an existing account whose password Coffer rotates.",
    exists: (_mount, { cachedStorage, fields: { name = "" } }) => staticRoles.has(cachedStorage, name),
    operations: {
      read: reads(showRole, { summary: "Read a static role, without its password." }),
      update: changesCredential<DatabaseMount, RoleFields>(
        staticCredential,
        { prepare: saveRole, commitOutcome: (_mount, call) => emitCreated(call), undo: forgetRole },
        {
          summary: "Create or update a static role. Creating it rotates the password immediately.",
        },
      ),
      delete: writes(deleteRole, {
        summary: "Delete a static role. The account keeps its current password.",
      }),
    },
  }),
  definePath<DatabaseMount>()(nameFields, {
    pattern: "rotate-role/:name",
    writeEffect: "destroys",
    summary: "Rotate the password of a static role.",
    operations: {
      update: changesCredential<DatabaseMount, typeof nameFields>(
        staticCredential,
        { prepare: rotate },
        { summary: "Rotate the password now." },
      ),
    },
  }),
];

function showRole(_mount: DatabaseMount, call: ReadCall<RoleFields>): Response | undefined {
  const { name = "" } = call.fields;
  const role = staticRoles.find(call.cachedStorage, name);
  if (!role) return undefined;
  const changedAt = call.credentials.find(STATIC, name)?.changedAtWallMs ?? 0;
  return {
    data: {
      db_name: role.connection,
      username: role.username,
      rotation_statements: role.statements,
      credential_type: role.credential.type,
      skip_import_rotation: role.skipsImportRotation ?? false,
      ...describeCredentialConfig(role.credential),
      ...describeRotation(role.rotation),
      ...(changedAt > 0 && { last_vault_rotation: new Date(changedAt).toISOString() }),
    },
  };
}

/** Only a new role changes the password. */
async function saveRole(
  mount: DatabaseMount,
  call: WriteCall<RoleFields>,
): Promise<CredentialChange | undefined> {
  const { cachedStorage, credentials, fields, emitEvent } = call;
  const { name = "" } = fields;
  if (storedRoles.has(cachedStorage, name)) throwInvalid("Role and Static Role names must be unique");
  const before = staticRoles.find(cachedStorage, name);
  const changed = changedRole(before, call);
  const connection = readConnection(cachedStorage, changed.connection);
  if (!isRestoring(call.request))
    requireFilledPlaceholders(
      { rotation_statements: changed.statements },
      { plugin: connection?.plugin, credentialType: changed.credential.type },
    );
  if (before && before.connection !== changed.connection) {
    if (!connection) throwInvalid("db_name: there is no such connection");
    connectionFor(name, changed, cachedStorage);
  }
  const skips = before
    ? before.skipsImportRotation
    : (fields.skip_import_rotation ?? connection?.skipsImportRotation);
  const { isOwnLogin, ...servers } = loginOf(call, { before, connection, db: changed.connection });
  const role = { ...changed, skipsImportRotation: skips ?? false, ...servers };
  staticRoles.write(cachedStorage, name, role);
  const isKept = !before && role.skipsImportRotation;
  if (isKept || isOwnLogin) takePassword(call, role, before);
  if (!before && !isKept) return changeOf(mount, { name, role, cachedStorage });
  const width = connection && widthOf(connection);
  credentials.reschedule(STATIC, name, { connection: role.connection, width });
  emitEvent(`database/static-role-${before ? "update" : "create"}`, { metadata: { name } });
  return undefined;
}

/** Whether the account now logs in as itself (self-managed), and on which servers it may later. */
function loginOf(
  { fields }: WriteCall<RoleFields>,
  {
    before,
    connection,
    db,
  }: { before: StaticRoleRecord | undefined; connection: ConnectionRecord | undefined; db: string },
): { isOwnLogin: boolean } & Pick<StaticRoleRecord, "loginServers"> {
  const isAtHome = before?.connection === db;
  const hasPassword = Boolean(fields.password || fields.self_managed_password);
  if (connection && isSelfManaged(connection) && (hasPassword || !isAtHome))
    return { isOwnLogin: true, loginServers: serversOf(connection) };
  if (!isAtHome) return { isOwnLogin: false, loginServers: [] };
  return { isOwnLogin: false, ...(before.loginServers && { loginServers: before.loginServers }) };
}

/** The current password; "" if it is unknown until the next rotation. */
function takePassword(
  { cachedStorage, credentials, fields }: WriteCall<RoleFields>,
  role: StaticRoleRecord,
  before: StaticRoleRecord | undefined,
): void {
  const { name = "", password = "", self_managed_password: sameByOldName = "" } = fields;
  const value = password || sameByOldName;
  const connection = connectionFor(name, role, cachedStorage);
  if (role.credential.type !== "password" && (value !== "" || isSelfManaged(connection)))
    throwInvalid(
      "credential_type: must be password, since a password is set or the connection is self_managed",
    );
  if (value === "" && isSelfManaged(connection))
    throwInvalid("password: the current password of the account is missing");
  const width = widthOf(connection);
  const targetOf = ({ username, loginServers = serversOf(connection) }: StaticRoleRecord) => ({
    account: username,
    servers: loginServers,
  });
  const login = before && { before: targetOf(before), after: targetOf(role) };
  credentials.put(STATIC, name, {
    connection: role.connection,
    width,
    value: Secret.ofText(value),
    ...(login && { login }),
  });
}

function emitCreated({ fields: { name = "" }, emitEvent }: WriteCall<RoleFields>): undefined {
  emitEvent("database/static-role-create", { metadata: { name } });
}

function changedRole(
  before: StaticRoleRecord | undefined,
  { fields: sent, request }: WriteCall<RoleFields>,
): StaticRoleRecord {
  const connection = sent.db_name ?? before?.connection ?? "";
  const username = sent.username ?? before?.username ?? "";
  if (connection === "") throwInvalid("database name is a required field");
  if (username === "") throwInvalid("username is a required field to create a static account");
  if (before && before.username !== username) throwInvalid("cannot update static account username");
  const rotation = withRotationFields(before?.rotation ?? NO_ROTATION, sent);
  if (rotation.periodSeconds === 0 && rotation.cron === "")
    throwInvalid("one of rotation_schedule or rotation_period must be provided to create a static account");
  const credential = credentialSettings(
    sent.credential_type ?? before?.credential.type ?? "password",
    sent.credential_config ?? before?.credential.config ?? {},
    isRestoring(request) ? undefined : sent.credential_config,
  );
  if (credential.type === "client_certificate")
    throwInvalid("static roles support passwords and RSA keys, but no certificates");
  const statements = sent.rotation_statements ?? before?.statements ?? [];
  if (credential.type === "rsa_private_key" && statements.length === 0)
    throwInvalid("rotation_statements: a statement with {{public_key}} is required to set the account's key");
  return { connection, username, statements, rotation, credential };
}

function deleteRole(mount: DatabaseMount, call: WriteCall<typeof nameFields>): undefined {
  const warning = call.credentials.release(STATIC, call.fields.name ?? "");
  if (warning !== undefined) call.warn(warning);
  forgetRole(mount, call);
  call.emitEvent("database/static-role-delete", { metadata: { name: call.fields.name ?? "" } });
}

function forgetRole(
  _mount: DatabaseMount,
  { cachedStorage, credentials, fields: { name = "" } }: WriteCall<typeof nameFields>,
): void {
  staticRoles.delete(cachedStorage, name);
  credentials.delete(STATIC, name);
}

async function rotate(
  mount: DatabaseMount,
  { cachedStorage, fields }: WriteCall<typeof nameFields>,
): Promise<CredentialChange> {
  const { name = "" } = fields;
  const role = staticRoles.find(cachedStorage, name);
  return role
    ? changeOf(mount, { name, role, cachedStorage })
    : throwInvalid("no static role found for role name");
}

async function changeOf(
  mount: DatabaseMount,
  { name, role, cachedStorage }: { name: string; role: StaticRoleRecord; cachedStorage: ReadStorageView },
): Promise<CredentialChange> {
  const width = widthOf(connectionFor(name, role, cachedStorage));
  const next = await nextCredential(mount, role, cachedStorage);
  return { name, connection: role.connection, width, next };
}

/** @throws VaultError invalid_request when the role may not use its connection */
function connectionFor(
  name: string,
  role: StaticRoleRecord,
  cachedStorage: ReadStorageView,
): ConnectionRecord {
  const connection = requireConnection(cachedStorage, role.connection);
  requireAllowed(connection, name);
  requireCredentialType(connection, role.credential.type);
  return connection;
}
