// ldap: dynamic accounts, static roles with rotated passwords, and libraries of accounts to check out.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { Secret } from "#lib/base/secret.ts";
import { caselessRecords } from "#sdk/framework/caseless-records.ts";
import { DIRECTORY, rotateBindPath } from "#sdk/framework/directory/bind-password.ts";
import { directoryParameters } from "#sdk/framework/directory/vault-settings.ts";
import { changeOfVault, rotationOfVault } from "#sdk/framework/rotation-schedule.ts";
import { parametersOf } from "#sdk/framework/setting.ts";
import { defineEngine } from "#sdk/logical/engine.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import type { ImportedMount, VaultImport, VaultRecord } from "#sdk/logical/vault-import.ts";
import { listOf, secondsOf } from "#sdk/vault-format/values.ts";
import { configPath } from "./config-path.ts";
import { account, credsPath } from "./dynamic/creds-path.ts";
import { roleFields, rolePath } from "./dynamic/role-path.ts";
import { LdapMount, ownCredential, ownerOf, readConfig, take } from "./ldap-mount.ts";
import { LIBRARIES, libraryPath, libraryRecord, statusPath } from "./library/library-paths.ts";
import { checkInPaths, checkOutPath } from "./library/loan-paths.ts";
import {
  accountKey,
  accountRecord,
  digestOf,
  LENT,
  libraryCredential,
  loan,
  revokeLoan,
} from "./library/loans.ts";
import { STATIC, staticCredential, staticPaths } from "./static/static-paths.ts";

const rotateRootPath = rotateBindPath(ownCredential, readConfig, {
  pattern: "rotate-root",
  missing: "the config is currently unset",
});

/** ID of an imported check-out. Later ones have random IDs. */
const OLD_LOAN = "of-vault";
const PHRASE = 2;

const vaultImport: VaultImport = {
  lowercasedFolders: ["role/", "static-role/", "library/"],
  async fill(mount) {
    const config = mount.data.json("config");
    if (config) await fillConfig(mount, config);
    for await (const [name, record] of caselessRecords(mount, "role/")) {
      await mount.write(`role/${name}`, parametersOf(roleFields, record));
      mount.imported("LDAP dynamic roles");
    }
    for await (const [name, record] of mount.data.records("static-role/"))
      await fillStaticRole(mount, name, record.static_account ?? {});
    for await (const [name, record] of mount.data.records("library/")) await fillLibrary(mount, name, record);
  },
  lease(type, internal, { data }) {
    const { service_account_name: lent, template_data: account, deletion_ldif: deletion } = internal;
    if (type === "checkout-creds" && lent)
      return { secret: "loan", internal: { username: lent, id: OLD_LOAN } };
    if (type !== "creds" || !account?.Username) return undefined;
    return {
      secret: "creds",
      internal: {
        username: account.Username,
        displayName: account.DisplayName ?? "",
        role: account.RoleName ?? "",
        issuedAtMs: Number(account.IssueTimeSeconds ?? 0) * 1000,
        entries: listOf(data?.distinguished_names),
        deletion: deletion ?? "",
        needsRole: true,
      },
      server: { connection: DIRECTORY, account: account.Username },
    };
  },
  async repeatRevocations(leases, change) {
    // The old server keeps a lease after its check-in, so only the newest one belongs to the check-out.
    const loans = leases.filter(({ secret }) => secret === loan.name);
    const newest = new Map(loans.map((one) => [one.internal.username, one]));
    for (const { internal, isRevoked } of newest.values())
      if (isRevoked) await change((views) => revokeLoan(internal, views));
  },
};

export const ldapSecretsEngine = defineEngine<LdapMount>({
  type: "ldap",
  kind: "secret",
  isTransactional: true,
  formerType: "openldap",
  paths: [
    configPath,
    rotateRootPath,
    rolePath,
    credsPath,
    ...staticPaths,
    libraryPath,
    statusPath,
    checkOutPath,
    ...checkInPaths,
  ],
  secrets: [account, { ...loan, terms: importedLoanTerms }],
  credentials: [ownCredential, staticCredential, libraryCredential],
  vaultImport,
  open: (context) => new LdapMount(context),
});

/** The old server renews a check-out with the current TTLs of its library set. */
function importedLoanTerms(_mount: LdapMount, { username, id }: JsonObject, cachedStorage: ReadStorageView) {
  const owner = id === OLD_LOAN ? ownerOf(cachedStorage, String(username)) : undefined;
  const library = owner?.startsWith(LIBRARIES) ? cachedStorage.read(libraryRecord, owner) : undefined;
  return library && { ttlSeconds: library.ttlSeconds, maxTtlSeconds: library.maxTtlSeconds };
}

async function fillConfig(mount: ImportedMount, config: VaultRecord): Promise<void> {
  const { credential_type: type, ...directory } = directoryParameters(config.LDAP ?? {});
  await mount.write("config", {
    ...directory,
    ...rotationOfVault(config),
    ...(type === PHRASE && { credential_type: "phrase" }),
    ...(config.password_policy && { password_policy: config.password_policy }),
    ...(config.length && { length: config.length }),
    skip_static_role_import_rotation: config.skip_static_role_import_rotation ?? false,
  });
}

async function fillStaticRole(mount: ImportedMount, name: string, account: VaultRecord): Promise<void> {
  await mount.write(`static-role/${name}`, {
    username: account.username,
    dn: account.dn ?? "",
    ...rotationOfVault(account),
    skip_import_rotation: true,
  });
  const password = account.password;
  if (password)
    await mount.change(({ credentials }) =>
      credentials.put(STATIC, name, {
        connection: DIRECTORY,
        value: Secret.ofText(password),
        ...changeOfVault(account),
      }),
    );
  mount.imported("LDAP static roles");
}

/** Bypasses the API, which would look up the accounts in the directory. */
async function fillLibrary(mount: ImportedMount, name: string, record: VaultRecord): Promise<void> {
  const accounts = listOf(record.service_account_names);
  const lent = accounts.map((username) => ({
    username,
    password: Secret.ofText(mount.data.json(`password/${username}`) ?? ""),
    loan: mount.data.json(`checkout/${username}`),
  }));
  await mount.change(({ cachedStorage, credentials }) => {
    cachedStorage.write(libraryRecord, LIBRARIES + name, {
      accounts,
      ttlSeconds: secondsOf(record.ttl),
      maxTtlSeconds: secondsOf(record.max_ttl),
      isOpen: record.disable_check_in_enforcement ?? false,
    });
    for (const { username, password, loan } of lent) {
      take(cachedStorage, { username }, LIBRARIES + name);
      credentials.put(LENT, username, { connection: DIRECTORY, value: password });
      const isCheckedOut = loan?.is_available === false;
      const { borrower_entity_id: entityId = "", borrower_client_token: tokenDigest = "" } = loan ?? {};
      cachedStorage.write(accountRecord, accountKey(username), {
        // No borrower knows the password of a checked-in account.
        knownDigest: isCheckedOut ? digestOf(password) : "",
        ...(isCheckedOut && { loan: { id: OLD_LOAN, entityId, tokenDigest } }),
      });
    }
  }, LIBRARIES + name);
  mount.imported("LDAP library sets");
}
