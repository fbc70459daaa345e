// What saving a form may change although the user did not touch it, and why.
import type { AnyEngine } from "#sdk/logical/engine.ts";
import type { AnyPath } from "#sdk/logical/path.ts";

/**
 * A path, a field there, or a field of all paths. `a > b`: only when the user changes `a`; `*` is any field.
 */
const EXCEPTIONS: Readonly<Record<string, readonly string[]>> = {
  "records when or how often the object was written": [
    "last_update_time",
    "modify_index",
    "secret sys policies/acl/:name* version",
    "secret sys policies/acl/:name* modified",
    "secret kv metadata/:path* current_metadata_version",
    "secret database config/:name generation",
    "secret config items/:application/:cluster/:namespace/:item* revision",
    "secret config namespaces/:application/:namespace last",
    "secret config namespaces/:application/:namespace notification",
  ],
  "is derived from the field that the user changed": [
    "rotation_period > next_vault_rotation",
    "rotation_schedule > next_vault_rotation",
    ...["client_email", "client_id", "private_key_id", "project_id"].map(
      (name) => `auth gcp config credentials > ${name}`,
    ),
    "identity_token_audience > identity_token_ttl",
    "ttl > expiration",
    "credential_type > credential_config",
    "secret pki roles/:name key_type > key_bits",
    "secret transit keys/:name/config min_decryption_version > keys",
  ],
  "selects which other fields the object has": [
    "secret kmip scope/:scope/role/:role operation_all > *",
    "secret kmip scope/:scope/role/:role operation_none > *",
    "secret ssh roles/:role key_type > *",
  ],
  "is replaced by the field that the user changed": [
    "rotation_period > rotation_schedule",
    "rotation_period > rotation_window",
    "rotation_schedule > rotation_period",
  ],
  "is announced in the form": [
    "secret broker services/:name template > *",
    "secret gcp roleset/:name bindings > service_account_email",
  ],
  "renames the object, so that its path is gone": [
    "secret pki issuer/:issuer_ref issuer_name",
    "secret pki key/:key_ref key_name",
    "secret ssh issuer/:issuer_ref issuer_name",
  ],
  "is only the first password, which the engine rotates": [
    "secret database static-roles/:name password",
    "secret database static-roles/:name self_managed_password",
  ],
  "is stored as the password, which a save keeps": ["auth userpass users/:username password_hash"],
  "rejects every save without a version, which the secret's own screen sends": [
    "secret kv metadata/:path* metadata_cas_required",
  ],
  "can be created, but not changed: saving is rejected": [
    "auth cert crls/:name",
    "secret ssh config/ca",
    "secret totp keys/:name",
  ],
  "is one list of a role: saving it unchanged is rejected if it is empty": [
    "auth approle role/:role_name/bound-cidr-list",
    "auth approle role/:role_name/secret-id-bound-cidrs",
    "auth approle role/:role_name/token-bound-cidrs",
  ],
  "adds a version with each write, and has its own screen": [
    "secret kv data/:path*",
    "secret config draft/:application/:cluster/:namespace",
    "secret config releases/:application/:cluster/:namespace",
  ],
  "is an action or a protocol endpoint, not a setting": [
    "auth aws roletag-denylist/:role_tag*",
    "auth aws roletag-blacklist/:role_tag*",
    "secret broker approvals/:id",
    "secret config apollo/openapi/v1/envs/:env/apps/:application/clusters/:cluster/namespaces/:namespace/items",
    "secret config apollo/openapi/v1/envs/:env/apps/:application/clusters/:cluster/namespaces/:namespace/items/:key",
    "secret identity access/request/:id",
    "secret identity oidc/provider/:name/userinfo",
    "secret kmip message/:serial/:operations",
    "secret pki acme/directory",
    "secret pki acme/new-nonce",
    "secret pki acme/mgmt/account/keyid/:keyid",
    "secret sys verification",
    "secret totp code/:name",
  ],
};

const ALL = new Set(Object.values(EXCEPTIONS).flat());

/** @param name empty for the whole path */
export function isFormException(
  { kind, type }: AnyEngine,
  { pattern }: AnyPath<unknown>,
  name: string,
): boolean {
  return ALL.has(name) || ALL.has(`${kind} ${type} ${pattern} ${name}`.trim());
}
