// database: dynamic accounts, and password rotation for existing ones.
import { decodeBase64, EMPTY_BYTES, utf8Text } from "#lib/base/bytes.ts";
import { Secret } from "#lib/base/secret.ts";
import { changeOfVault, rotationOfVault } from "#sdk/framework/rotation-schedule.ts";
import { defineEngine } from "#sdk/logical/engine.ts";
import type { ImportedMount, VaultImport, VaultRecord } from "#sdk/logical/vault-import.ts";
import { listOf, secondsOf } from "#sdk/vault-format/values.ts";
import { account } from "./accounts/account.ts";
import { credsPath } from "./accounts/creds-path.ts";
import { configPaths } from "./config/config-paths.ts";
import { readConnection, storeConnection, widthOf } from "./config/connection-record.ts";
import { maintenancePaths, rootCredential } from "./config/maintenance-paths.ts";
import { DatabaseMount } from "./database-mount.ts";
import { PLUGIN_NAMES } from "./plugins/all.ts";
import { rolePaths } from "./roles/role.ts";
import { statementsOf } from "./statements/statement-list.ts";
import { STATIC, staticCredential, staticCredsPath, staticRoles } from "./static/static-credential.ts";
import { staticRolePaths } from "./static/static-role-paths.ts";

// Imports Vault's connections, roles and accounts. Passwords are not rotated: the cluster makes no external
// calls while the source may still change them.
const vaultImport: VaultImport = {
  async fill(mount) {
    for await (const [name, record] of mount.data.records("config/"))
      await fillConnection(mount, name, record);
    for await (const [name, record] of mount.data.records("role/")) await fillRole(mount, name, record);
    for await (const [name, record] of mount.data.records("static-role/"))
      await fillStaticRole(mount, name, record);
  },
  lease(type, internal) {
    const { username, db_name: connection, role, revocation_statements } = internal;
    if (type !== "creds" || !username || !connection) return undefined;
    return {
      secret: "creds",
      internal: { username, connection, role: role ?? "", revocation: listOf(revocation_statements) },
      server: { connection, account: username },
    };
  },
};

async function fillConnection(mount: ImportedMount, name: string, record: VaultRecord): Promise<void> {
  const plugin = String(record.plugin_name);
  const isProgram = !PLUGIN_NAMES.includes(plugin);
  const details = Object.entries(record.connection_details ?? {}).filter(([, value]) => value !== null);
  await mount.write(`config/${name}`, {
    ...Object.fromEntries(details),
    plugin_name: plugin,
    ...(isProgram && { plugin_version: record.plugin_version ?? "" }),
    allowed_roles: listOf(record.allowed_roles),
    root_rotation_statements: listOf(record.root_credentials_rotate_statements),
    password_policy: record.password_policy ?? "",
    skip_static_role_import_rotation: record.skip_static_role_import_rotation ?? false,
    ...rotationOfVault(record),
    verify_connection: false,
  });
  const isWritten = await mount.change(({ cachedStorage }) => {
    const written = readConnection(cachedStorage, name);
    // The import itself skips verification.
    const verifiesConnection = record.verify_connection ?? true;
    if (written) storeConnection(cachedStorage, name, { ...written, verifiesConnection });
    return written !== undefined;
  }, `config/${name}`);
  if (isWritten) mount.came("database connections");
}

async function fillRole(mount: ImportedMount, name: string, record: VaultRecord): Promise<void> {
  const { creation, revocation, rollback, renewal, ...legacy } = record.statements ?? {};
  // Early versions stored each kind as one string.
  const listOr = (list: readonly string[] | undefined, text = "") => (list?.length ? list : [text]);
  const statements = listOr(creation, legacy.creation_statements);
  // For Redis, `[]` grants nothing on the old server, but Coffer would apply the default rules.
  if (statements.some((text) => text.trim() !== "") && statementsOf(statements).length === 0)
    return mount.left(`the role ${name}`, "its creation_statements are an empty JSON array");
  const key = miscasedKey(statements);
  if (key !== undefined)
    return mount.left(
      `the role ${name}`,
      `Coffer would ignore the key "${key}" in creation_statements: correct its case, then write the role again`,
    );
  await mount.write(`roles/${name}`, {
    db_name: record.db_name,
    creation_statements: statements,
    revocation_statements: listOr(revocation, legacy.revocation_statements),
    rollback_statements: listOr(rollback, legacy.rollback_statements),
    renew_statements: listOr(renewal, legacy.renew_statements),
    default_ttl: secondsOf(record.default_ttl),
    max_ttl: secondsOf(record.max_ttl),
    ...credentialOf(record),
  });
  mount.came("database roles");
}

/** Keys of JSON statements that limit an account. Vault ignores their case, but Coffer does not. */
const LIMITING_KEYS = [
  "db",
  "database_name",
  "collectionName",
  "scopes",
  "bucket_name",
  "scope_name",
  "collection_name",
];

function miscasedKey(statements: readonly string[]): string | undefined {
  const objects = statementsOf(statements).filter((text) => text.trimStart().startsWith("{"));
  const keys = objects.flatMap((text) => [...text.matchAll(/"(\w+)"\s*:/g)].map(([, key = ""]) => key));
  return keys.find((key) =>
    LIMITING_KEYS.some((one) => one !== key && one.toLowerCase() === key.toLowerCase()),
  );
}

const CREDENTIAL_TYPES = ["password", "rsa_private_key", "client_certificate"];

function credentialOf(record: VaultRecord): {
  credential_type: string;
  credential_config: Record<string, string>;
} {
  const type = CREDENTIAL_TYPES[Number(record.credential_type ?? 0)] ?? "password";
  return { credential_type: type, credential_config: record.credential_config ?? {} };
}

async function fillStaticRole(mount: ImportedMount, name: string, record: VaultRecord): Promise<void> {
  const account: VaultRecord = record.static_account ?? {};
  const { credential_type: type } = credentialOf(record);
  const password = account.password || account.self_managed_password || "";
  const value =
    type === "rsa_private_key" ? utf8Text(decodeBase64(account.private_key ?? "") ?? EMPTY_BYTES) : password;
  await mount.write(`static-roles/${name}`, {
    db_name: record.db_name,
    username: account.username,
    rotation_statements: listOf(record.statements?.rotation),
    ...rotationOfVault(account),
    ...credentialOf(record),
    skip_import_rotation: true,
    ...(type === "password" && { password }),
  });
  await mount.change(({ cachedStorage, credentials }) => {
    const role = staticRoles.find(cachedStorage, name);
    const connection = role && readConnection(cachedStorage, role.connection);
    if (!role || !connection) return;
    const skipsImportRotation = record.skip_import_rotation ?? false;
    staticRoles.write(cachedStorage, name, { ...role, skipsImportRotation });
    credentials.put(STATIC, name, {
      connection: role.connection,
      width: widthOf(connection),
      value: Secret.ofText(value),
      ...changeOfVault(account),
    });
  }, `static-roles/${name}`);
  mount.came("database static roles");
}

export const databaseEngine = defineEngine<DatabaseMount>({
  type: "database",
  kind: "secret",
  databases: PLUGIN_NAMES,
  paths: [...configPaths, ...maintenancePaths, ...rolePaths, credsPath, ...staticRolePaths, staticCredsPath],
  secrets: [account],
  credentials: [rootCredential, staticCredential],
  vaultImport,
  open: (context) => new DatabaseMount(context),
});
