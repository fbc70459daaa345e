// Realistic values for the form fields that accept none of the generic ones.
import { readFileSync } from "node:fs";
import type { JsonObject } from "#apps/ui/api/json.ts";

const file = (name: string): string =>
  readFileSync(new URL(`../../unit/config/testdata/${name}`, import.meta.url), "utf8");
const [CERTIFICATE, KEY] = [file("node.crt"), file("node.key")];
const AWS_ROLE = "arn:aws:iam::123456789012:role/web";
const SELECTOR = '{"matchLabels":{"team":"web"}}';

/** By field name. The first value that the path accepts is used. */
export const EXAMPLES: Readonly<Record<string, readonly unknown[]>> = {
  algorithm: ["SHA256", "ES256"],
  algorithm_signer: ["rsa-sha2-512"],
  allowed_issuers: [["main"]],
  allowed_kubernetes_namespace_selector: [SELECTOR],
  allowed_other_sans: [["1.3.6.1.4.1.311.20.2.3;UTF8:Doe, Jane"]],
  allowed_roles: [["*"]],
  allowed_user_key_lengths: [{ rsa: [2048, 4096], ed25519: 0 }],
  assignments: [["allow_all"]],
  auth_method_types: [["approle"]],
  bindings: ['resource "//cloudresourcemanager.googleapis.com/projects/shop" { roles = ["roles/viewer"] }'],
  bound_claims_type: ["glob"],
  bound_service_account_namespace_selector: [SELECTOR],
  callback_mode: ["direct"],
  cn_validations: [["hostname"]],
  credential_type: ["phrase", "password"],
  credentials: [
    JSON.stringify({ type: "service_account", client_email: "coffer@shop.example", private_key: KEY }),
  ],
  curve: ["P384"],
  custom_endpoint: [{ iam: "https://iam.example" }],
  default_directory_policy: ["forbid"],
  default_tls_client_key_bits: [384],
  default_tls_client_key_type: ["ec"],
  dereference_aliases: ["always"],
  digits: [8],
  dns_resolver: ["192.0.2.1:53"],
  eab_policy: ["always-required"],
  ec2_alias: ["instance_id"],
  ec2_metadata: [["ami_id", "region"]],
  entropy_source: ["platform"],
  environment: ["AzurePublicCloud"],
  expiration: ["2099-12-31T23:59:59Z"],
  ext_key_usage: [["TimeStamping"]],
  ext_key_usage_oids: [["1.3.6.1.5.5.7.3.1"]],
  gce_alias: ["instance_id"],
  gce_metadata: [["instance_id", "zone"]],
  group_by: ["entity_then_ip"],
  iam_metadata: [["canonical_arn"], ["project_id"]],
  id_token_ttl: [60],
  identity_token_key: ["sample"],
  interval: [172_800],
  jwt_supported_algs: [["RS256", "ES256"]],
  key_bits: [384],
  key_usage: [["DigitalSignature"]],
  key_type: ["ec"],
  kubernetes_role_type: ["ClusterRole"],
  leaf_not_after_behavior: ["truncate"],
  listen_addrs: [["127.0.0.1:5696"]],
  listing_visibility: ["unauth"],
  lock_on_revocation: ["never"],
  login_compatibility: ["vault-1.20.2"],
  manual_chain: [["self"]],
  max_operations: [2_000_000],
  not_after: ["2099-12-31T23:59:59Z"],
  not_after_bound: ["ttl-limited"],
  not_before: ["2020-01-01T00:00:00Z"],
  not_before_bound: ["forbid"],
  oidc_response_mode: ["form_post"],
  oidc_response_types: [["code"]],
  permissions_boundary_arn: ["arn:aws:iam::123456789012:policy/boundary"],
  persistence_mode: ["ACLFILE"],
  place_format: ["Token {credential}"],
  policy_identifiers: [['{"oid":"1.3.6.1.4.1.7.8","notice":"Internal, only"}']],
  provider_config: [{ provider: "azure" }],
  required_extensions: [["1.2.3.4:web, shop"]],
  revocation_signature_algorithm: ["PureEd25519"],
  rollback_ldif: ["dn: cn={{.Username}},dc=example\nchangetype: delete\n"],
  rotation_url: ["ldaps://ldap.example"],
  schema: ["openldap"],
  serial_number_source: ["json"],
  server_ips: [["192.0.2.1"]],
  signature_bits: [384],
  verification_ttl: [86_400],
  rotation_period: [86_400],
  tls_ca_key_bits: [256],
  tls_ca_key_type: ["ec"],
  tls_cipher_suites: [["TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256"]],
  tls_client_key_type: ["ec"],
  tls_max_version: ["tls13"],
  tls_min_version: ["tls12"],
  token_type: ["service"],
  url: ["ldaps://a.example,ldaps://b.example"],
  usage: [["read-only", "issuing-certificates"]],
  usages: [["sign", "verify"]],
  user_path: ["/teams/web/"],
  template: ["github"],
  variables: [["GITHUB_TOKEN"]],
  vhost_topics: ['{"/":{"amq.topic":{"write":".*","read":".*"}}}'],
  vhosts: ['{"/":{"configure":"","write":".*","read":".*"}}'],
};

const EC2_BOUNDS = {
  bound_account_id: ["123456789012"],
  bound_ami_id: ["ami-12345678"],
  bound_ec2_instance_id: ["i-12345678"],
  bound_subnet_id: ["subnet-12345678"],
  bound_vpc_id: ["vpc-12345678"],
  bound_iam_instance_profile_arn: ["arn:aws:iam::123456789012:instance-profile/web"],
  bound_iam_role_arn: [AWS_ROLE],
};
const FEDERATED = { identity_token_audience: "coffer", identity_token_ttl: 600 };
const WITHOUT_KEYS = { jwt_validation_pubkeys: undefined, skip_jwks_validation: true };
const WITHOUT_RULES = { kubernetes_role_name: undefined, service_account_name: undefined };

/**
 * Fields that need each other or exclude others. Each group is added to the samples in a record of its own;
 * `undefined` removes a sample.
 */
export const VARIANTS: readonly JsonObject[] = [
  { rotation_schedule: "0 3 * * SAT", rotation_window: 7200, rotation_period: undefined },
  { rotation_period: 86_400 },
  { ttl: 60 },
  { lease: "30m", lease_max: "1h" },
  { groups: ["ops"] },
  { place: "query", place_name: "api_key" },
  { client_type: "public" },
  { client_tls_cert: CERTIFICATE, client_tls_key: KEY },
  { tls_certificate: CERTIFICATE, private_key: KEY },
  { client_cert: CERTIFICATE, client_key: KEY },
  { tls_certificate_key: CERTIFICATE + KEY },
  { ...FEDERATED, role_arn: AWS_ROLE, access_key: undefined, secret_key: undefined },
  { ...FEDERATED, service_account_email: "coffer@shop.iam.gserviceaccount.com", credentials: undefined },
  { ...FEDERATED, client_id: "coffer", client_secret: undefined },
  { sts_fallback_endpoints: ["https://sts.example"], sts_fallback_regions: ["us-west-2"] },
  {
    ...EC2_BOUNDS,
    auth_type: "ec2",
    bound_region: ["us-east-1"],
    role_tag: "Role",
    bound_iam_principal_arn: undefined,
    resolve_aws_unique_ids: undefined,
  },
  { ...EC2_BOUNDS, inferred_entity_type: "ec2_instance", inferred_aws_region: "us-east-1" },
  { type: "identity" },
  { type: "management", policies: undefined },
  {
    type: "gce",
    bound_zones: ["us-east1-b"],
    bound_instance_groups: ["web"],
    bound_labels: ["team:web", "env:prod"],
  },
  { type: "gce", bound_regions: ["us-east1"] },
  { ...WITHOUT_KEYS, jwks_url: "https://a.example/keys" },
  { ...WITHOUT_KEYS, jwks_pairs: [{ jwks_url: "https://a.example/keys", jwks_ca_pem: CERTIFICATE }] },
  {
    ...WITHOUT_KEYS,
    oidc_discovery_url: "https://a.example",
    oidc_client_id: "coffer",
    oidc_client_secret: "stored-client-secret",
  },
  { role_arn: "acs:ram::1234567890:role/web", remote_policies: undefined, inline_policies: undefined },
  {
    credential_type: "assumed_role",
    role_arns: [AWS_ROLE],
    external_id: "shop",
    session_tags: { team: "web" },
    default_sts_ttl: 900,
    max_sts_ttl: 3600,
  },
  { ...WITHOUT_RULES, service_account_name: "web" },
  {
    ...WITHOUT_RULES,
    generated_role_rules: '{"rules":[{"apiGroups":[""],"resources":["pods"],"verbs":["list"]}]}',
  },
  { length: 20 },
];

/** Fields that no form test fills, and why: a field of all paths, or `kind type pattern field`. */
export const UNFILLED: Readonly<Record<string, readonly string[]>> = {
  "is a check-and-set condition, which is not stored": ["cas", "metadata_cas"],
  "only selects the object, or what a read returns": [
    "secret identity entity/name/:name* id",
    "secret identity group/name/:name* id",
    "secret transit keys/:name context",
  ],
  "is fixed once the object exists": [
    "secret identity group/id/:id type",
    "secret identity group/name/:name* type",
  ],
  "accepts only its default": ["secret consul roles/:name token_type", "secret consul roles/:name policy"],
  "needs a second namespace, and is a plain name": [
    "secret config namespaces/:application/:namespace inherits",
  ],
  "applies only to access tokens, and the sample issues keys": ["secret gcp roleset/:name token_scopes"],
  "needs an external plugin": ["plugin_version"],
  "applies only to auth methods, and the sample is a secrets engine": [
    "secret sys mounts/:path*/tune token_type",
    "secret sys mounts/:path*/tune user_lockout_config",
  ],
};
