// Stored connection settings. The root password is a separate credential, so it can be rotated safely and no
// response shows it.

import { MatchBudget } from "#lib/base/match-budget.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { RotationSchedule } from "#sdk/framework/rotation-schedule.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";
import { pluginOf } from "../plugins/all.ts";
import type { ConnectionDetails, CredentialType } from "../plugins/plugin.ts";

export interface ConnectionRecord {
  plugin: string;
  details: ConnectionDetails;
  allowedRoles: readonly string[];
  rootRotationStatements: readonly string[];
  passwordPolicy: string;
  /** Root password rotation. Absent: never. */
  rotation?: RotationSchedule;
  isRotationSuspended?: boolean;
  /** Default for static roles. */
  skipsImportRotation?: boolean;
  verifiesConnection: boolean;
  /** Changes with each change and reset of the connection. Sessions of an older generation are closed. */
  generation: string;
}

const connectionRecord = jsonRecord<ConnectionRecord>("database-connection", 1);
export const CONNECTIONS = "config/";

/** Credential kind of root passwords, named by connection. */
export const ROOT = "root";

export function readConnection(cachedStorage: ReadStorageView, name: string): ConnectionRecord | undefined {
  return cachedStorage.read(connectionRecord, CONNECTIONS + name);
}

/** Deleted connections. Their accounts are still revoked with their leases. */
const FORMER = "former-config/";

export function storeConnection(cachedStorage: StorageView, name: string, record: ConnectionRecord): void {
  cachedStorage.write(connectionRecord, CONNECTIONS + name, record);
  cachedStorage.delete(FORMER + name);
}

export function retireConnection(cachedStorage: StorageView, name: string): void {
  const record = readConnection(cachedStorage, name);
  if (record) cachedStorage.write(connectionRecord, FORMER + name, record);
  cachedStorage.delete(CONNECTIONS + name);
}

/** Also finds deleted connections. */
export function requireKnown(cachedStorage: ReadStorageView, name: string): ConnectionRecord {
  return cachedStorage.read(connectionRecord, FORMER + name) ?? requireConnection(cachedStorage, name);
}

export function requireConnection(cachedStorage: ReadStorageView, name: string): ConnectionRecord {
  const found = readConnection(cachedStorage, name);
  return found ?? throwInvalid(`failed to find entry for connection with name: ${JSON.stringify(name)}`);
}

export function requireAllowed({ allowedRoles }: Pick<ConnectionRecord, "allowedRoles">, role: string): void {
  const budget = new MatchBudget("the connection's allowed_roles");
  if (allowedRoles.some((pattern) => budget.matchesGlob(pattern, role))) return;
  throwInvalid(`${JSON.stringify(role)} is not an allowed role`);
}

/** @throws VaultError invalid_request when the database has no accounts with credentials of this type */
export function requireCredentialType({ plugin }: ConnectionRecord, type: CredentialType): void {
  if (pluginOf(plugin).credentialTypes.includes(type)) return;
  throwInvalid(`unsupported credential_type: ${JSON.stringify(type)}`);
}

/** A self-managed connection has no root account, so each static role logs in as itself. */
export function isSelfManaged(connection: ConnectionRecord | undefined): boolean {
  return connection?.details.self_managed === true;
}

export function serversOf({
  plugin,
  details,
}: Pick<ConnectionRecord, "plugin" | "details">): readonly string[] {
  const { settingsOf, serversOf: named } = pluginOf(plugin);
  return named(settingsOf(details));
}

const MAX_OPEN = 4;
/** Equals a node's total limit of concurrent external calls. */
const UNLIMITED = 256;

export function widthOf({ details }: Pick<ConnectionRecord, "details">): number {
  const most = Number(details.max_open_connections ?? 0) || MAX_OPEN;
  return most < 0 ? UNLIMITED : most;
}

/** `user:password@`, at the start or after a scheme, up to the last @. */
const LOGIN = /^((?:[a-z]+:\/\/)?[^:@/]*:)(.*)(@[^@]*)$/s;
const KEYWORD = /(\b(?:password|pwd)\s*=\s*)('(?:[^'\\]|\\.)*'|[^\s';]+)/gi;
const TEMPLATE = "{{password}}";

/** A connection_url may hold a password instead of `{{password}}`. */
export function withoutPassword(address: string): string {
  return address
    .replace(LOGIN, (whole, before: string, password: string, after: string) =>
      // A parameter may contain an @ too, as in `sql_mode=@@global.sql_mode`.
      `${password}@`.startsWith(`${TEMPLATE}@`) || password === "" ? whole : `${before}xxxxx${after}`,
    )
    .replace(KEYWORD, (whole, before: string, password: string) =>
      password.includes(TEMPLATE) ? whole : `${before}xxxxx`,
    );
}

/** Reads mask the password in the URL. Writing that URL back must not replace the password with the mask. */
export function unmaskedUrl(
  sent: string | undefined,
  before: ConnectionRecord | undefined,
): ConnectionDetails {
  const stored = String(before?.details.connection_url ?? "");
  if (sent === undefined || !hasPassword(stored)) return {};
  if (sent === withoutPassword(stored)) return { connection_url: stored };
  if (sent.includes("xxxxx") && !hasPassword(sent))
    throwInvalid("connection_url contains the masked password: enter the password, or use {{password}}");
  return {};
}

export function hasPassword(address: string): boolean {
  return withoutPassword(address) !== address;
}
