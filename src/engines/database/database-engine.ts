// database: dynamic accounts, and password rotation for existing ones.
import { decodeBase64, EMPTY_BYTES, utf8Text } from "#lib/base/bytes.ts";
import { Secret } from "#lib/base/secret.ts";
import { changeOfVault, rotationOfVault } from "#sdk/framework/rotation-schedule.ts";
import { defineEngine } from "#sdk/logical/engine.ts";
import { hasChange } from "#sdk/logical/server-version.ts";
import type { ImportedMount, VaultImport, VaultRecord } from "#sdk/logical/vault-import.ts";
import { listOf, secondsOf } from "#sdk/vault-format/values.ts";
import { account } from "./accounts/account.ts";
import { credsPath } from "./accounts/creds-path.ts";
import { configPaths } from "./config/config-paths.ts";
import { readConnection, storeConnection, widthOf } from "./config/connection-record.ts";
import { maintenancePaths, rootCredential } from "./config/maintenance-paths.ts";
import { DatabaseMount } from "./database-mount.ts";
import { PLUGIN_NAMES } from "./plugins/all.ts";
import { optionName, shownOption, unknownOptions } from "./plugins/mongodb/url-options.ts";
import { ignoredRestriction } from "./plugins/mssql/server-address.ts";
import { withRequiredTls } from "./plugins/postgresql/server-address.ts";
import { type StatementRules, statementFault, withCommentsSplit } from "./roles/imported-statements.ts";
import { rolePaths } from "./roles/role.ts";
import { statementsOf } from "./statements/statement-list.ts";
import { STATIC, staticCredential, staticCredsPath, staticRoles } from "./static/static-credential.ts";
import { staticRolePaths } from "./static/static-role-paths.ts";

// Imports Vault's connections, roles and accounts. Passwords are not rotated: the cluster makes no external
// calls while the source may still change them.
const vaultImport: VaultImport<StatementRules> = {
  serverRules: (server) => ({ takesPlainRules: hasChange(server, { vault: "never", openbao: ["2.5.0"] }) }),
  async fill(mount) {
    const databases = new Map<string, string>();
    for await (const [name, record] of mount.data.records("config/")) {
      databases.set(name, String(record.plugin_name).replace(/-database-plugin$/, ""));
      await fillConnection(mount, name, record);
    }
    for await (const [name, record] of mount.data.records("role/"))
      await fillRole(mount, name, record, databases);
    for await (const [name, record] of mount.data.records("static-role/"))
      await fillStaticRole(mount, name, record);
  },
  lease(type, internal) {
    const { username, db_name: connection, role, revocation_statements } = internal;
    if (type !== "creds" || !username || !connection) return undefined;
    return {
      secret: "creds",
      internal: {
        username,
        connection,
        role: role ?? "",
        revocation: withCommentsSplit(listOf(revocation_statements)),
      },
      server: { connection, account: username },
    };
  },
};

async function fillConnection(mount: ImportedMount, name: string, record: VaultRecord): Promise<void> {
  const plugin = String(record.plugin_name);
  const isProgram = !PLUGIN_NAMES.includes(plugin);
  const details = Object.entries(record.connection_details ?? {}).filter(([, value]) => value !== null);
  const url =
    plugin === "mssql-database-plugin" ? String(record.connection_details?.connection_url ?? "") : "";
  if (ignoredRestriction(url))
    return mount.skipped(
      `the connection ${name}`,
      "Coffer would ignore serverCertificate in connection_url: write the connection again with tls_ca and encrypt=true",
    );
  await mount.write(`config/${name}`, {
    ...Object.fromEntries(details),
    ...(plugin === "postgresql-database-plugin" && postgresqlUrl(record.connection_details ?? {})),
    ...(plugin === "mongodb-database-plugin" &&
      (await mongodbUrl(mount, name, record.connection_details ?? {}))),
    ...(/^mysql-/.test(plugin) && !isProgram && mysqlVerification(record.connection_details ?? {})),
    plugin_name: plugin,
    ...(isProgram && { plugin_version: record.plugin_version ?? "" }),
    allowed_roles: listOf(record.allowed_roles),
    root_rotation_statements: withCommentsSplit(listOf(record.root_credentials_rotate_statements)),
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
  if (isWritten) mount.imported("database connections");
}

/** Removes the options that skip certificate verification only in Coffer. */
async function mongodbUrl(mount: ImportedMount, name: string, details: VaultRecord) {
  const { connection_url, tls_ca, tls_certificate_key } = details;
  const url = String(connection_url ?? "");
  const ignored =
    tls_ca || tls_certificate_key ? /^(?:tlsAllowInvalid|tlsInsecure|sslInsecure)/i : /^tlsAllowInvalid/i;
  // With them, the connection could not revoke its leases.
  const unknown = await unknownOptions(url);
  for (const option of unknown)
    mount.skipped(`${shownOption(option)} of the connection ${name}`, "Coffer's MongoDB driver lacks it");
  const without = (query: string): string =>
    query
      .split("&")
      .filter((one) => !ignored.test(optionName(one)) && !unknown.includes(optionName(one)))
      .join("&");
  return { connection_url: url.replace(/(?<=\?)[^?]*$/, without) };
}

/** The old server ignores `tls_skip_verify` unless the connection has certificates. */
function mysqlVerification({ tls_skip_verify, tls_ca, tls_certificate_key }: VaultRecord) {
  return tls_skip_verify && !tls_ca && !tls_certificate_key ? { tls_skip_verify: false } : {};
}

function postgresqlUrl({ connection_url: url, tls_ca, tls_certificate }: VaultRecord) {
  return { connection_url: withRequiredTls(String(url ?? ""), Boolean(tls_ca || tls_certificate)) };
}

/** The plugins of these databases ignore `renew_statements` on the old server, but Coffer would run them. */
const WITHOUT_RENEWAL = /^(?:cassandra|influxdb|mssql)$/;

async function fillRole(
  mount: ImportedMount<StatementRules>,
  name: string,
  record: VaultRecord,
  databases: ReadonlyMap<string, string>,
): Promise<void> {
  const { creation, revocation, rollback, renewal, ...legacy } = record.statements ?? {};
  // Early versions stored each kind as one string.
  const listOr = (list: readonly string[] | undefined, text = "") => (list?.length ? list : [text]);
  const statements = {
    creation: listOr(creation, legacy.creation_statements),
    revocation: listOr(revocation, legacy.revocation_statements),
  };
  const database = databases.get(record.db_name) ?? "";
  const fault = statementFault(database, statements, mount.serverRules);
  if (fault) return mount.skipped(`the role ${name}`, fault);
  const renewals = listOr(renewal, legacy.renew_statements);
  const skipsRenewals = WITHOUT_RENEWAL.test(database) && statementsOf(renewals).length > 0;
  if (skipsRenewals) mount.skipped(`renew_statements of the role ${name}`, "the old server ignores them");
  await mount.write(`roles/${name}`, {
    db_name: record.db_name,
    creation_statements: statements.creation,
    revocation_statements: statements.revocation,
    rollback_statements: listOr(rollback, legacy.rollback_statements),
    renew_statements: skipsRenewals ? [] : withCommentsSplit(renewals),
    default_ttl: secondsOf(record.default_ttl),
    max_ttl: secondsOf(record.max_ttl),
    ...credentialOf(record),
  });
  mount.imported("database roles");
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
    rotation_statements: withCommentsSplit(listOf(record.statements?.rotation)),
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
  mount.imported("database static roles");
}

export const databaseEngine = defineEngine<DatabaseMount>({
  type: "database",
  kind: "secret",
  isTransactional: true,
  databases: PLUGIN_NAMES,
  paths: [...configPaths, ...maintenancePaths, ...rolePaths, credsPath, ...staticRolePaths, staticCredsPath],
  secrets: [account],
  credentials: [rootCredential, staticCredential],
  vaultImport,
  open: (context) => new DatabaseMount(context),
});
