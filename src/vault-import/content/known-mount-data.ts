// What the old server stores in each type of mount. Anything else may be a restriction and stops the import.
import type { MountEntry } from "#core/state/mount-entry.ts";
import { jsonOf } from "#vault-import/reader/stored-vault.ts";
import type { ImportReport } from "../import-report.ts";
import { checkMessage, KV_CONFIG, KV_METADATA } from "./known-messages.ts";
import { isInEffect, wordsOf } from "./unknown-data.ts";

export interface KnownData {
  /** The records that are converted or harmless to skip. A name that ends in a slash is a prefix. */
  readonly records: string;
  /** Fields that an importer may leave unread, because they are bookkeeping, derived, or only grant. */
  readonly fields?: string;
}

/** Copies of the record's name, versions, retry settings, and parts of features that are off. */
const COMMON_FIELDS = `name Name id version max_retries max_retry_delay retry_delay rotation_policy rotation_window
  rotation_id rotation_info last_vault_rotation next_vault_rotation identity_token_ttl`;
/** Write-ahead logs of unfinished calls, salts, and the schema version. */
const COMMON_RECORDS = "wal/ salt config/version";

const AZURE_CONFIG = `client_secret_key_id new_client_secret new_client_secret_created new_client_secret_key_id
  new_client_secret_expiration_date root_password_ttl root_password_expiration_date use_microsoft_graph_api`;
const DIRECTORY = { records: "config group/ user/" };
const JWT = { records: "config role/ cel/role/", fields: "unsupported_critical_cert_extensions" };
const LDAP_SECRETS = { records: "config role/ static-role/ library/ checkout/ password/" };

const KNOWN: Readonly<Record<string, KnownData>> = {
  "auth/alicloud": { records: "role/" },
  "auth/approle": {
    records: "role/ role_id/ secret_id/ secret_id_local/ accessor/ accessor_local/",
    fields: "lower_case_role_name",
  },
  "auth/aws": {
    records: `config/client config/identity config/sts/ config/certificate/ config/tidy/ role/ whitelist/identity/
      blacklist/roletag/`,
    fields: "hmac_key role_arn allow_instance_migration",
  },
  "auth/azure": { records: "config role/", fields: AZURE_CONFIG },
  "auth/cert": { records: "config cert/ crls/" },
  "auth/gcp": { records: "config role/", fields: "allow_gce_inference max_jwt_exp" },
  "auth/github": { records: "config struct/map/teams/ struct/map/users/", fields: "key" },
  "auth/jwt": JWT,
  "auth/kubernetes": { records: "config role/" },
  "auth/ldap": DIRECTORY,
  "auth/oidc": JWT,
  "auth/okta": DIRECTORY,
  "auth/radius": { records: "config user/", fields: "case_insensitive_names" },
  "auth/userpass": { records: "user/" },
  "secret/alicloud": { records: "config role/" },
  "secret/aws": { records: "config/root config/lease role/ static-roles/ static-creds/" },
  "secret/azure": {
    records: "config roles/",
    fields: `${AZURE_CONFIG} credential_type persist_app managed_application_object_id sp_object_id
      role_assignment_ids group_membership_ids`,
  },
  "secret/consul": { records: "config/access policy/", fields: "address scheme" },
  "secret/database": {
    records: "config/ role/ static-role/",
    fields: "plugin_version running_plugin_version default_ttl max_ttl",
  },
  "secret/gcp": {
    records: "config roleset/ static-account/ impersonated-account/",
    fields: "RawBindings",
  },
  "secret/identity": {
    records: `packer/ casesensitivity oidc_tokens/config/ oidc_tokens/named_keys/ oidc_tokens/public_keys/
      oidc_tokens/roles/ oidc_provider/assignment/ oidc_provider/client/ oidc_provider/provider/
      oidc_provider/scope/`,
  },
  "secret/kubernetes": { records: "config roles/" },
  "secret/ldap": LDAP_SECRETS,
  "secret/nomad": {
    records: "config/access config/lease role/",
    fields: "address max_token_name_length",
  },
  "secret/openldap": LDAP_SECRETS,
  "secret/pki": {
    records: `config/key/ config/keys config/issuer/ config/issuers config/ca_bundle config/ca_bundle.bak
      config/legacyMigrationBundleLog config/crl config/cluster config/acme config/auto-tidy
      config/auto-tidy-last-run urls role/ cel/role/ certs/ revoked/ acme/ ca crl delta-crl crls/ delta-wal/
      unified-crls/`,
    fields: `ca_chain serial_number last_modified revocation_time revocation_time_utc private_key_type issuing_ca
      created issuer_id key_id migrationVersion key-id key-type account-max-cert-expiry account-revoked-date
      no_store_metadata disable_critical_extension_checks disable_path_length_checks disable_name_checks
      disable_name_constraint_checks`,
  },
  "secret/rabbitmq": { records: "config/connection config/lease role/" },
  "secret/ssh": {
    records: `config/ca_private_key config/ca_public_key config/issuer/ config/issuers config/migrationLog
      config/zeroaddress roles/ otp/ keys/`,
    fields: "created issuer_id migrationVersion",
  },
  "secret/totp": { records: "key/" },
  "secret/transit": { records: "policy/ archive/ import/ config/keys config/cache" },
};

/** These hold only their users' data, or are checked with the system records. */
const OPAQUE = new Set(["secret/kv", "secret/cubbyhole", "secret/system", "auth/token"]);

/** `undefined`: the mount's data needs no check. A plugin reads its own records. */
export function knownDataOf({
  kind,
  type,
  plugin,
}: Pick<MountEntry, "kind" | "type" | "plugin">): Required<KnownData> | undefined {
  if (plugin || OPAQUE.has(`${kind}/${type}`)) return undefined;
  const { records = "", fields = "" } = KNOWN[`${kind}/${type}`] ?? {};
  return { records: `${COMMON_RECORDS} ${records}`, fields: `${COMMON_FIELDS} ${fields}` };
}

/** Includes the fields of key types that Coffer skips. */
const TRANSIT_KEY_FIELDS =
  wordsOf(`name key key_size keys derived kdf convergent_encryption convergent_version
  exportable allow_plaintext_backup deletion_allowed soft_deleted min_decryption_version min_encryption_version
  min_available_version latest_version archive_version archive_min_version type backup_info restore_info
  version_template storage_prefix auto_rotate_period Imported AllowImportedKeyRotation public_key_imported
  managed_key_name ParameterSet parameter_set HybridConfig`);

interface RawMount {
  readonly old: { readonly backendUuid: string };
  readonly entry: MountEntry;
}

/** Checks the records with settings that an importer reads as bytes. */
export function checkRawRecord(report: ImportReport, mount: RawMount, name: string, bytes: Uint8Array): void {
  const { type, path, options, plugin } = mount.entry;
  if (plugin) return;
  if (type === "transit" && name.startsWith("policy/")) {
    for (const [field, value] of Object.entries(jsonOf(bytes)))
      if (!TRANSIT_KEY_FIELDS.has(field) && isInEffect(field, value))
        report.unknown(`the field ${field} of the transit key ${path}${name.slice("policy/".length)}`);
  } else if (type === "kv" && options?.version === "2") {
    const root = `${mount.old.backendUuid}/`;
    if (name === `${root}config`) checkMessage(report, bytes, KV_CONFIG, ` in ${path}`);
    else if (name.startsWith(`${root}metadata/`)) checkMessage(report, bytes, KV_METADATA, ` in ${path}`);
  }
}
