// Where the database engine, the login methods and identity may differ from OpenBao's, and why: see known-differences.ts.

/** Paths of steps/access.ts. */
const ACCESS =
  / (dbs?|sys\/(leases|policies\/password)|auth\/(approle|userpass|cert|jwt|kubernetes|cluster|ldap)|identity)\//;
const ENVELOPE =
  /^(status 20[04]|body ""|content-type|cache-control|\.(auth|data|lease_duration|lease_id|renewable|request_id|wrap_info|warnings\[\d\]) = )/;

export const ACCESS_DIFFERENCES: readonly { step?: RegExp; line?: RegExp; why: string }[] = [
  { step: ACCESS, line: /^\.errors\[0\] = /, why: "ours name the field, and what to do" },
  { step: ACCESS, line: /^status (4..|500|502)$/, why: "500 only for faults of our own" },
  {
    step: ACCESS,
    line: /^\.data\.[^=]* = (null|\[\]|\{\})$/,
    why: "an empty list or map is one, and not null",
  },
  {
    step: /^POST (dbs?\/(config|roles)|auth\/(kubernetes|ldap))\//,
    line: ENVELOPE,
    why: "what is passed over is warned of, which takes an answer with a body",
  },
  {
    step: /^GET (dbs?\/(config|static-roles)|auth\/cert\/certs)\//,
    line: /\.(disable_automated_rotation|rotation_period|skip_(static_role_)?import_rotation|verify_connection|ocsp_(max_retries|this_update_max_age)) = /,
    why: "settings that Vault has, and OpenBao has not",
  },
  {
    step: /^GET dbs?\/config\//,
    line: /connection_details\.(max_connection_lifetime|max_open_connections|port|unknown_field) = /,
    why: "always of the type that Terraform's provider expects, and nothing that means nothing",
  },
  { step: / (db\/reload|sys\/(renew|revoke)(\/|$| ))/, why: "Vault has these paths, OpenBao dropped them" },
  {
    step: /sys\/leases\/lookup /,
    line: /^\.data\.path = /,
    why: "OpenBao's own: the lease's id begins with it",
  },
  { step: /sys\/leases\?type/, line: /counts/, why: "counted by mount too" },
  { step: /static-roles\/robot/, why: "a static role can be changed without naming its account again" },
  { step: /auth\/approle\/role\/terraform/, line: /token_policies/, why: "sorted" },
  {
    step: /role\/single\/.*bound-cidr/,
    why: "bound_cidr_list is secret_id_bound_cidrs, and {} changes nothing",
  },
  { step: /secret-id \{"metadata":\{/, why: "metadata may be an object, not only its text" },
  { step: /secret-id-accessor\/lookup/, why: "a refusal stands in errors, where clients look for it" },
  { step: /tidy\/secret-id/, line: /warnings/, why: "nothing is printed" },
  { step: /auth\/token\/renew-self/, line: /errors/, why: "other words" },
  { line: /\.require_groups_claim = true/, why: "Vault always requires the claim, and has no such field" },
  { step: /auth\/cert\/config/, line: /ocsp_cache_size/, why: "the standard is shown" },
  {
    step: /"bound_claims":\{"a":\{|kubernetes_ca_cert":"x"|"url":"nonsense"|aliases":"x"/,
    why: "cannot work, so it is refused",
  },
  {
    step: /kubernetes\/role\/full/,
    line: /(num_uses|period) = 0/,
    why: "old names are shown as they were sent",
  },
  {
    step: /^(LIST|GET) identity\/.*(id|name)(\?list=true)? $/,
    line: /\.key(s|_info)/,
    why: "in order, with the names",
  },
  {
    step: / identity\//,
    line: /(modify_index|member_entity_ids|group_ids)/,
    why: "in order, and counted by changes",
  },
  {
    step: /identity\/lookup\/group|group\/name\/outer/,
    line: /\.alias\.local = /,
    why: "aliases look the same everywhere",
  },
  { step: /identity\/entity-alias\/id/, why: "custom_metadata that is not sent stays as it was" },
  { step: /auth\/token\/lookup-self/, line: /identity_policies\[/, why: "each once, in order" },
  { step: /identity\/entity\/merge/, line: /^\.data\[/, why: "the message names the aliases" },
  { step: /identity\/oidc\/(config|introspect)/, line: /warnings|\.error = /, why: "other words" },
];
