// Parameters that are not read as they were written, and why. Secrets are marked in their declaration.
import type { AnyEngine } from "#sdk/logical/engine.ts";
import type { AnyPath } from "#sdk/logical/path.ts";

/** An engine, one of its paths, a parameter there, or a parameter of all paths. */
const EXCEPTIONS: Readonly<Record<string, readonly string[]>> = {
  "is used once, when something is made": [
    "secret totp keys/:name",
    "secret transit keys/:name",
    "secret ssh config/ca",
    "skip_import_rotation",
  ],
  "is an order, not a setting": [
    "secret kmip scope/:scope force",
    "secret kmip scope/:scope/role/:role operation_none",
  ],
  "is a document with versions, not a setting": ["secret config"],
  "has no effect without another setting": [
    "identity_token_ttl",
    "secret aws config/root role_arn",
    "secret ssh roles/:role allow_user_certificates",
  ],
  "is for roles of another key_type, or of old versions of Vault": [
    "cidr_list",
    "exclude_cidr_list",
    "port",
    "key",
    "key_bits",
    "admin_user",
    "install_script",
    "key_option_specs",
  ].map((name) => `secret ssh roles/:role ${name}`),
  "is shown in another form, as in Vault": [
    "auth azure config retry_delay",
    "auth azure config max_retry_delay",
    "auth cert crls/:name crl",
    "auth ldap users/:name* groups",
    "auth okta config production",
    "iam_metadata",
    "ec2_metadata",
    "gce_metadata",
    "secret alicloud role/:name remote_policies",
    "secret azure roles/:name azure_roles",
    "secret database config/:name root_rotation_statements",
    "secret pki config/auto-tidy tidy_revocation_list",
    "secret ssh config/issuers default",
    "auth token roles/:role_name allowed_entity_aliases",
    "secret identity mfa/method/totp/:method_id method_name",
    "secret identity oidc/provider/:name issuer",
    "secret sys config/ui/headers/:header values",
    "secret sys policies/acl/:name* ttl",
    "secret sys quotas/lease-count/:name path",
    "secret sys quotas/rate-limit/:name path",
  ],
  "is not shown, as in Vault": [
    "auth approle role/:role_name role_id",
    "auth jwt config skip_jwks_validation",
    "secret consul config/access",
    "secret ldap config rotation_url",
    "secret ldap config use_pre111_group_cn_behavior",
    "secret pki roles/:name backend",
    "secret sys quotas/lease-count/:name type",
    "secret sys quotas/rate-limit/:name type",
  ],
  "is taken only when a mount is made, as in Vault": ["force_no_cache"],
  "cannot be blank, as in Vault": [
    "secret identity mfa/method/totp/:method_id issuer",
    "secret identity mfa/method/totp/:method_id key_size",
    "secret identity mfa/method/totp/:method_id period",
    "secret sys config/cors allowed_origins",
    "secret sys quotas/lease-count/:name max_leases",
    "secret sys quotas/rate-limit/:name rate",
    "auth aws config/certificate/:cert_name aws_public_cert",
    "auth aws config/sts/:account_id sts_role",
    "auth cert config ocsp_cache_size",
    "secret database config/:name port",
    "secret kv metadata/:path* metadata_cas_required",
    "secret pki config/acme max_ttl",
    "secret pki config/auto-tidy safety_buffer",
    "secret pki config/auto-tidy issuer_safety_buffer",
  ],
};
/** A choice that is blank is its default, as in Vault. */
export const HAVE_DEFAULTS = new Set(
  `algorithm_signer alias_name_source bound_claims_type callback_mode client_id cn_validations credential_type dereference_aliases
  display_name group_by issuer_ref key key_type kubernetes_role_type not_after_bound not_before_bound pause_duration placeholder role_type schema
  serial_number_source tls_max_version tls_min_version token_type type userattr username_template`.split(
    /\s+/,
  ),
);

const ALL = new Set(Object.values(EXCEPTIONS).flat());

export function isReadDifferently(
  { kind, type }: AnyEngine,
  { pattern }: AnyPath<unknown>,
  name: string,
): boolean {
  const engine = `${kind} ${type}`;
  const path = `${engine} ${pattern}`;
  return [name, engine, path, `${path} ${name}`].some((one) => ALL.has(one));
}
