// Stored static roles and their rotated passwords.

import { utf8Text } from "#lib/base/bytes.ts";
import { Secret } from "#lib/base/secret.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { AsymmetricKey } from "#lib/crypto/asymmetric-key.ts";
import { describeRotation, nextRotationMs, type RotationSchedule } from "#sdk/framework/rotation-schedule.ts";
import { StoredFolder } from "#sdk/framework/stored-folder.ts";
import { requireKnownServers } from "#sdk/framework/stored-secret.ts";
import { defineCredential } from "#sdk/logical/effects/credential-kind.ts";
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import { newRsaKey } from "../accounts/new-credential.ts";
import {
  type ConnectionRecord,
  hasPassword,
  isSelfManaged,
  readConnection,
  requireAllowed,
  requireConnection,
  serversOf,
} from "../config/connection-record.ts";
import { type DatabaseMount, passwordsOf } from "../database-mount.ts";
import { pluginOf } from "../plugins/all.ts";
import type { CredentialValues, Session } from "../plugins/plugin.ts";
import type { CredentialSettings } from "../roles/credential-config.ts";
import { requireFilledPlaceholders } from "../statements/literal-placeholders.ts";
import { statementsOf } from "../statements/statement-list.ts";

/** Credentials of this kind belong to static roles, by the role's name. */
export const STATIC = "static";

export const staticCredential = defineCredential<DatabaseMount>({
  name: STATIC,
  describedAt: (name) => [`static-roles/${name}`, `static-creds/${name}`],
  event: (name) => ({
    type: "database/rotate",
    path: `rotate-role/${name}`,
    dataPath: `static-creds/${name}`,
  }),
  isResettable: (name, { cachedStorage }) => isManaged(name, cachedStorage),
  async apply(mount, name, credential, externalCall) {
    const { next } = credential;
    const role = staticRoles.find(externalCall.cachedStorage, name);
    if (!role || !next)
      throw new RejectedCallError("refused", `there is no static role ${JSON.stringify(name)}`);
    const { username, statements, connection } = role;
    const record = requireConnection(externalCall.cachedStorage, connection);
    // What the connection allows may have changed since the role was saved.
    requireAllowed(record, name);
    requireFilledPlaceholders(
      { rotation_statements: statements },
      { plugin: record.plugin, credentialType: role.credential.type },
    );
    const change = {
      username,
      statements: statementsOf(statements),
      credential: valuesOf(role, utf8Text(next.reveal())),
    };
    const work = async (session: Session) => await session.setCredential(change, externalCall.remainingMs());
    if (!isSelfManaged(record)) {
      const outcome = await mount.withDatabase(connection, externalCall, work);
      return outcome === "verified" && isManaged(name, externalCall.cachedStorage) ? "accepted" : undefined;
    }
    const [before, after] = [role.loginServers, serversOf(record)];
    if (before) requireKnownServers({ secret: "password", before, after });
    const own = { connection: asUser(record, username), passwords: passwordsOf(credential) };
    await mount.useOnce(own, externalCall, work);
    return undefined;
  },
  login: {
    serversOf(name, cachedStorage) {
      const connection = loginOf(name, cachedStorage);
      return connection && serversOf(connection).join();
    },
    async logIn(mount, name, password, externalCall) {
      const { cachedStorage } = externalCall;
      const [connection, role] = [loginOf(name, cachedStorage), staticRoles.find(cachedStorage, name)];
      if (!connection || !role) return "failed";
      const rotation = isManaged(name, cachedStorage) ? statementsOf(role.statements) : undefined;
      return mount.tryLogin(connection, utf8Text(password.reveal()), externalCall, rotation);
    },
  },
  async makeNext(mount, name, { cachedStorage }) {
    const role = staticRoles.find(cachedStorage, name);
    if (!role) throw new TypeError("a credential ends with its role");
    return nextCredential(mount, role, cachedStorage);
  },
  nextChange(_mount, name, { cachedStorage, changedAtWallMs, wallMs }) {
    const role = staticRoles.find(cachedStorage, name);
    return role && nextRotationMs(role.rotation, { changedAtMs: changedAtWallMs, nowMs: wallMs });
  },
});

/** Whether another account sets the role's password. */
function isManaged(name: string, cachedStorage: ReadStorageView): boolean {
  const role = staticRoles.find(cachedStorage, name);
  const connection = role && readConnection(cachedStorage, role.connection);
  if (!connection || isSelfManaged(connection)) return false;
  // A role can also name the account that the connection logs in with.
  return String(connection.details.username ?? "").toLowerCase() !== role.username.toLowerCase();
}

function asUser(connection: ConnectionRecord, username: string): ConnectionRecord {
  return { ...connection, details: { ...connection.details, username } };
}

/** The settings with which a role's account logs in. `undefined`: the connection's do not allow that. */
function loginOf(name: string, cachedStorage: ReadStorageView): ConnectionRecord | undefined {
  const role = staticRoles.find(cachedStorage, name);
  const connection = role && readConnection(cachedStorage, role.connection);
  if (!connection || role.credential.type !== "password") return undefined;
  const { hasOwnKey, namesAccounts: isExternal, settingsOf } = pluginOf(connection.plugin);
  // An external plugin's only login is that of an administrator.
  if (hasOwnKey || isExternal || hasPassword(String(connection.details.connection_url ?? "")))
    return undefined;
  const { loginServers } = role;
  const isMoved = loginServers && !serversOf(connection).every((one) => loginServers.includes(one));
  if (isSelfManaged(connection) && isMoved) return undefined;
  // The address may name Coffer's own user, whom failed logins could lock out.
  const [one, other] = ["a", "b"].map((user) => JSON.stringify(settingsOf(asUser(connection, user).details)));
  return one === other ? undefined : asUser(connection, role.username);
}

/** A new password, or a new key as PEM. */
export async function nextCredential(
  { context }: DatabaseMount,
  { credential, connection }: StaticRoleRecord,
  cachedStorage: ReadStorageView,
): Promise<Secret> {
  if (credential.type === "rsa_private_key")
    return Secret.ofText((await newRsaKey(context, credential)).privatePem);
  const policy =
    credential.config.password_policy || readConnection(cachedStorage, connection)?.passwordPolicy;
  return Secret.ofText(context.makePassword(policy ?? ""));
}

function valuesOf({ credential }: StaticRoleRecord, value: string): CredentialValues {
  if (credential.type !== "rsa_private_key") return { password: value };
  return { public_key: AsymmetricKey.ofSecretPem(value).publicPem() };
}

// database/static-creds/:name: the current password of a static role. It has a schedule instead of a lease.
const fields = { name: text("Name of the static role.") };

export const staticCredsPath = definePath<DatabaseMount>()(fields, {
  pattern: "static-creds/:name",
  summary: "Read the current credentials of a static role.",
  operations: { read: reads(showCredential, { summary: "Read the username and password." }) },
});

function showCredential(mount: DatabaseMount, call: ReadCall<typeof fields>): Response {
  const { name = "" } = call.fields;
  const role = staticRoles.find(call.cachedStorage, name);
  if (!role) throwInvalid(`unknown role: ${name}`);
  requireAllowed(requireConnection(call.cachedStorage, role.connection), name);
  const credential = call.credentials.find(STATIC, name);
  if (!credential?.current)
    throw new VaultError("not_found", "the first password of this role is not set yet");
  const value = utf8Text(credential.current.reveal());
  if (value === "") {
    throw new VaultError(
      "not_found",
      `the password of this role is unknown until the next rotation; to rotate it now, use rotate-role/${name}`,
    );
  }
  const leftMs = (credential.nextChangeWallMs ?? 0) - mount.context.wallMs();
  return {
    data: {
      username: role.username,
      ...(role.credential.type === "rsa_private_key" ? { rsa_private_key: value } : { password: value }),
      ttl: Math.max(0, Math.round(leftMs / 1000)),
      last_vault_rotation: new Date(credential.changedAtWallMs).toISOString(),
      ...describeRotation(role.rotation),
    },
  };
}

export interface StaticRoleRecord {
  connection: string;
  username: string;
  statements: readonly string[];
  rotation: RotationSchedule;
  credential: CredentialSettings;
  /** The account kept its password when the role was created. */
  skipsImportRotation?: boolean;
  /** Servers on which the account may log in itself. Absent in records of earlier releases: any. */
  loginServers?: readonly string[];
}

export const staticRoles = new StoredFolder(
  "static-role/",
  jsonRecord<StaticRoleRecord>("database-static-role", 1),
);
