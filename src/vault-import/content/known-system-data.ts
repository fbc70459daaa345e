// What the old server stores outside its mounts. Anything else may be a restriction and stops the import.

/** Converted, or internal to the old cluster. A name that ends in a slash is a prefix. */
export const SYSTEM_RECORDS = `core/mounts core/mounts/ core/local-mounts core/local-mounts/ core/auth core/auth/
  core/local-auth core/local-auth/ core/audit core/audit/ core/local-audit core/local-audit/ core/namespaces/
  core/login/lockedUsers/ core/plugin-catalog/ core/plugin-runtime-catalog/ core/wrapping/ core/raft/
  core/keyring core/canary-keyring core/master core/root-key core/shamir-kek core/hsm/ core/upgrade/
  core/seal-config core/seal-gen-info core/seal-initialization-flag core/recovery-config core/recovery-key
  core/recovery-seal-config core/recovery-keys-backup core/unseal-keys-backup core/cluster/ core/leader/ core/lock
  core/lock/ core/initialize-lock core/migration core/status/ core/versions/ core/index-header-hmac-key
  core/sscGenCounter/ core/autoloaded-license core/license core/replication/
  sys/token/ sys/expire/ sys/policy/ sys/policy-egp/ sys/policy-rgp/ sys/password_policy/ sys/login-mfa/method/
  sys/login-mfa/enforcement/ sys/mfa/totpkeys/ sys/quotas/config sys/quotas/rate-limit/ sys/quotas/lease-count/
  sys/quotas/default_rate_limit_exempt_paths_toggle sys/config/cors sys/audited-headers-config/ sys/uiconfig
  sys/uiconfig_plaintext sys/config/ui/ sys/sys/config/ui/ sys/activation-flags sys/activation-flags/
  sys/billing/ sys/counters/`;

/** All fields of the JSON records below each prefix. Token roles are checked when they are written. */
export const SYSTEM_FIELDS: Readonly<Record<string, string>> = {
  "sys/token/id/": `type id accessor parent policies inline_policy no_identity_policies path meta internal_meta
    display_name num_uses creation_time ttl explicit_max_ttl role period entity_id bound_cidrs namespace_id
    cubbyhole_id external_id Parent DisplayName NumUses CreationTime ExplicitMaxTTL Period`,
  "sys/expire/id/": `lease_id client_token token_type path data secret auth issue_time expire_time
    last_renewal_time login_role version revokeErr`,
  "sys/quotas/rate-limit/": `id type name namespace_path mount_path path_suffix role rate interval block_interval
    inheritable group_by secondary_rate burst`,
  "sys/quotas/lease-count/":
    "id type name namespace_path mount_path path_suffix role inheritable max_leases counter",
  "core/namespaces/": "id uuid path tainted manually_sealed unlock_key custom_metadata",
};

export const POLICY_FIELDS: Readonly<Record<string, string>> = {
  "sys/policy/": `Raw Version DataVersion Type Templated Modified Expiration CASRequired
    AllowSlashesInIdentityTemplates AllowWildcardsInIdentityTemplates`,
};

/** By prefix in the identity mount. */
export const IDENTITY_FIELDS: Readonly<Record<string, string>> = {
  "oidc_provider/assignment/": "entity_ids group_ids",
  "oidc_provider/client/": `name namespace_id type client_id client_secret key redirect_uris assignments
    id_token_ttl access_token_ttl authorization_code client_credentials`,
  "oidc_provider/provider/": "issuer allowed_client_ids scopes_supported",
  "oidc_provider/scope/": "description template",
  "oidc_tokens/named_keys/": `signing_algorithm verification_ttl rotation_period key_ring signing_key
    next_signing_key next_rotation allowed_client_ids`,
  "oidc_tokens/roles/": "key template client_id token_ttl",
};

export const MOUNT_FIELDS = `table type path description uuid backend_aware_uuid accessor config options local
  seal_wrap external_entropy_access tainted mount_state namespace_id plugin_version running_plugin_version
  running_sha256 needs_seal_rewrap reload`;

export const TUNING_FIELDS = `default_lease_ttl max_lease_ttl force_no_cache audit_non_hmac_request_keys
  audit_non_hmac_response_keys listing_visibility passthrough_request_headers allowed_response_headers token_type
  user_lockout_config identity_token_key plugin_name allowed_managed_keys delegated_auth_accessors
  trim_request_trailing_slashes override_pinned_version case_sensitive_alias`;
