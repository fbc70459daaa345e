// Bounds whose outsiders stand in a test of their own: files, the titles of their tests, and the fields.

type Fields = string;
export const TESTED_ELSEWHERE: Readonly<Record<string, Readonly<Record<string, Fields>>>> = {
  "unit/auth/approle/login.test.ts": {
    "addresses bind the role, the secret id and its tokens": "auth/approle cidr_list token_bound_cidrs",
    "of fifty logins at once with one use left, one gets a token": "auth/approle num_uses",
  },
  "unit/core/control-groups/control-groups.test.ts": { "max_ttl caps the wait": "sys max_ttl" },
  "unit/core/quotas/lease-quotas.test.ts": { "a full quota responds with Vault's error": "sys max_leases" },
  "unit/auth/aws/ec2-login.test.ts": {
    "an instance that the role is not bound to stays outside":
      "auth/aws bound_account_id bound_ec2_instance_id bound_iam_instance_profile_arn bound_iam_role_arn bound_region bound_subnet_id bound_vpc_id",
    "an empty nonce, or the role, makes the first login the only one": "auth/aws disallow_reauthentication",
    "a role tag gives a part of the role, to its instance, until it is denied": "auth/aws max_ttl",
  },
  "unit/auth/aws/login.test.ts": {
    "a role for instances lets in those that it names, and no other session": "auth/aws bound_ami_id",
    "a user logs in with the role that is bound to him, and with no other":
      "auth/aws bound_iam_principal_arn",
  },
  "unit/auth/azure/azure-login.test.ts": {
    "an identity gets what its role says, by its object id or a group": "auth/azure bound_group_ids",
    "tokens of others, for others, or of another time are refused": "auth/azure bound_service_principal_ids",
    "a role that is bound to a place admits the identities of machines there":
      "auth/azure bound_resource_groups bound_locations bound_scale_sets bound_subscription_ids",
  },
  "unit/auth/cert/login.test.ts": {
    "require_cn denies a certificate without a common name": "auth/cert require_cn",
    "${field} decides who may log in, and the audit log says so":
      "auth/cert allowed_names allowed_common_names allowed_dns_sans allowed_email_sans allowed_uri_sans allowed_organizations allowed_organizational_units required_extensions",
  },
  "unit/auth/cert/revocation.test.ts": {
    "an OCSP server decides, and is asked again when its answer ends (CVE-2024-2660)":
      "auth/cert ocsp_enabled",
    "an answer is good until its end, and no longer than the role wants":
      "auth/cert ocsp_this_update_max_age",
  },
  "unit/auth/gcp/gcp-login.test.ts": {
    "a role says for how long an account may sign a token": "auth/gcp max_jwt_exp",
    "a machine logs in while it exists, by its place, labels and groups":
      "auth/gcp bound_instance_groups bound_labels bound_projects bound_regions bound_zones",
    "tokens that are not for this role, too long or signed by others are refused":
      "auth/gcp bound_service_accounts",
  },
  "unit/auth/github/login.test.ts": {
    "strangers, wrong tokens and foreign addresses are refused": "auth/github organization token_bound_cidrs",
  },
  "unit/auth/jwt/browser-login.test.ts": {
    "who gave a password at the provider too long ago does not get in": "auth/jwt max_age",
    "the browser is sent only where the role allows it": "auth/jwt allowed_redirect_uris",
  },
  "unit/engines/pki/vault-import.test.ts": { "a Vault role for any key type only signs": "pki require_csr" },
  "unit/auth/okta/login.test.ts": {
    "require_mfa_on_renewal sends a push at each renewal": "auth/okta require_mfa_on_renewal",
  },
  "unit/auth/jwt/login.test.ts": {
    "require_groups_claim denies a token without the claim": "auth/jwt require_groups_claim",
    "a token with ${what} is refused": "auth/jwt bound_issuer",
  },
  "unit/auth/kubernetes/login.test.ts": {
    "a role's audience is demanded of the token": "auth/kubernetes audience",
    "a role that is bound to ${what} refuses as Vault does, and the log says how to mend it":
      "auth/kubernetes bound_service_account_names bound_service_account_namespaces",
  },
  "unit/auth/ldap/login.test.ts": {
    "no password is no way in (CVE-2025-13357)": "auth/ldap deny_null_bind",
  },
  "unit/auth/radius/access-request.test.ts": {
    "CVE-2024-3596: a reject that became an accept on its way is ignored":
      "auth/radius require_message_authenticator",
  },
  "unit/auth/radius/login.test.ts": {
    "wrong passwords and foreign addresses are refused": "auth/radius token_bound_cidrs",
  },
  "unit/engines/broker/use.test.ts": {
    "a request that the service does not allow gets no credential":
      "broker hosts methods paths allowed_addresses",
  },
  "unit/engines/broker/approvals.test.ts": {
    "what a person has to allow waits for him, and his word counts for minutes":
      "broker approve approval_ttl",
  },
  "integration/cluster/keys-in-hardware.test.ts": {
    "a mount uses the managed keys that it is allowed to, and no others": "sys allowed_managed_keys",
  },
  "unit/core/managed-keys/managed-keys.test.ts": {
    "a missing key is made only where its settings allow that": "sys allow_generate_key",
  },
  "unit/core/identity/login.test.ts": {
    "a disabled entity cannot log in and its tokens are rejected; enabled again they go on":
      "identity disabled",
  },
  "unit/core/identity/second-factors.test.ts": {
    "a method says how many wrong codes there may be": "identity max_validation_attempts",
  },
  "unit/core/identity/oidc-provider.test.ts": {
    "authorize returns ${error} for": "identity redirect_uris",
    "only users whom an assignment names log in, themselves or by a group above theirs":
      "identity assignments",
  },
  "unit/core/identity/oidc.test.ts": {
    "a token without an entity, a foreign client and a key in use are rejected":
      "identity allowed_client_ids",
  },
  "unit/vault-import/service-exact-matching.test.ts": {
    "deny empty values, combinations and other spellings": "sys exact_allowed_parameters",
  },
  "unit/core/policies/paths/policy-change.test.ts": {
    "makes a policy unreadable, unlisted and new": "sys expiration",
    "once required it must be given, until a write says otherwise": "sys cas_required",
  },
  "unit/core/quotas/request-counters.test.ts": {
    "a client may ask as often as its rate says, on all threads together, and again in the next interval":
      "sys rate",
  },
  "unit/core/tokens/role-tokens.test.ts": {
    "a role makes tokens for the entity aliases that it allows, always the same entity for one alias":
      "auth/token allowed_entity_aliases",
    "which policies a token of a role gets": "auth/token allowed_policies_glob",
  },
  "unit/core/tokens/login.test.ts": {
    "time to live: the user's, within mount and maxima": "sys max_lease_ttl",
  },
  "unit/core/tokens/renew.test.ts": {
    "an explicit maximum counts from issuance, and limits renewals": "auth/token explicit_max_ttl",
  },
  "unit/core/tokens/uses.test.ts": {
    "of a hundred parallel uses of ten, exactly ten succeed": "auth/token num_uses",
  },
  "unit/engines/alicloud/alicloud.test.ts": {
    "a role with an ARN gives sessions": "alicloud max_ttl",
  },
  "unit/engines/aws/aws.test.ts": {
    "a role of AWS is assumed for as long as was asked, and no other one": "aws max_sts_ttl",
  },
  "unit/engines/gcp/gcp.test.ts": {
    "a key of an account that exists lives as long as its lease": "gcp max_ttl",
  },
  "unit/engines/consul/consul.test.ts": {
    "a token has its role's permissions until its lease expires": "consul max_ttl",
  },
  "unit/engines/ldap/ldap.test.ts": {
    "a borrower may ask for a shorter time, also where the library has none": "ldap max_ttl",
  },
  "unit/engines/nomad/nomad.test.ts": {
    "a token has its role's permissions until its lease expires": "nomad max_ttl",
  },
  "unit/engines/rabbitmq/rabbitmq.test.ts": {
    "a user has the role's permissions, and is deleted with the lease": "rabbitmq max_ttl",
  },
  "unit/engines/azure/azure.test.ts": {
    "no credentials live longer than their role and Azure allow": "azure explicit_max_ttl max_ttl",
  },
  "unit/engines/config/apollo.test.ts": {
    "a request that is unsigned, or signed with another secret or time, gets nothing": "config disabled",
  },
  "unit/engines/database/accounts.test.ts": {
    "a renewal follows the role as it is now": "database max_ttl",
  },
  "unit/engines/database/passwords.test.ts": {
    "a static role changes passwords only where its connection allows it, however it got there":
      "database allowed_roles",
  },
  "unit/engines/kubernetes/kubernetes-secrets.test.ts": {
    "a role serves the namespaces that it names or selects by their labels":
      "kubernetes allowed_kubernetes_namespaces",
    "tokens of an account that exists last as long as wanted, and as the role allows":
      "kubernetes token_max_ttl",
  },
  "unit/engines/kv/kv-v2-data.test.ts": {
    "cas_required in ${where} is demanded of every write and patch": "kv cas_required",
  },
  "unit/engines/kv/kv-v2-metadata.test.ts": {
    "metadata's own check-and-set, asked for by the mount or the key": "kv metadata_cas_required",
  },
  "unit/engines/kv/kv-v2-versions.test.ts": {
    "a version is deleted when its time has come; undeleted it has the same time once more":
      "kv delete_version_after",
  },
  "unit/engines/pki/acme.test.ts": {
    "clients get certificates of the allowed issuers alone, and for servers alone unless the role may say more":
      "pki allowed_issuers allow_role_ext_key_usage",
    "wildcards need a record in the DNS, and roles limit what can be ordered": "pki allowed_roles",
    "hosts in excluded networks are not called": "pki challenge_excluded_ip_ranges",
    "CVE-2026-5052: a host on this machine is not called unless the configuration permits it":
      "pki challenge_permitted_ip_ranges",
  },
  "unit/engines/pki/authorities.test.ts": {
    "constraints of a CA hold for those below it, and it signs nothing that clients would refuse":
      "pki max_path_length",
  },
  "unit/engines/ssh/certificates.test.ts": {
    "a role limits the types and sizes of keys": "ssh allowed_user_key_lengths",
  },
  "unit/engines/transit/bad-inputs.test.ts": {
    "X2: a version below the minimum is rejected, until the minimum is lowered again":
      "transit min_decryption_version",
    "X10: what is not exportable stays, whatever it is asked as": "transit exportable",
  },
  "unit/engines/transit/encryption.test.ts": {
    "a key is made by its first use, for callers who may create, unless that is switched off":
      "transit disable_upsert",
    "rotated keys read all their versions, rewrap to the newest and encrypt under the one that was asked for":
      "transit min_available_version",
  },
};
