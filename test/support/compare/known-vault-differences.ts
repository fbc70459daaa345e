// Where answers may differ from those of HashiCorp's Vault 2.0, beside what known-differences.ts says of both servers.
import type { SeenResponse } from "./compared-server.ts";
import { type Known, matches } from "./known.ts";
import type { Step } from "./step.ts";

const OF_OTHER_EDITIONS = "settings of Vault's other editions, or of plugins that are programs";
const ROTATION = "Coffer rotates passwords of static roles alone automatically";
const OF_OPENBAO = "OpenBao's fields";

const KNOWN: readonly Known[] = [
  {
    step: /auth\/token\/create\/plain /,
    line: /policies\[\d\] = /,
    why: "a role that leaves out default has its way, with lists of policies or without",
  },
  {
    step: /GET auth\/token\/lookup-self $/,
    line: /errors\[0\] = .*permission denied/,
    why: "where the entity is gone a new login makes another, so Agents are told to log in",
  },
  { step: /sys\/policies\/password/, why: "a policy with keys that mean nothing is refused" },
  { line: /^\.removed_from_cluster = /, why: "told once a node was removed" },
  { line: /errors\[0\] = "EOF"/, why: "ours name the parameter" },
  {
    line: /errors\[0\] = .*(invalid configuration|expected a map, got|must be supplied|validating supplied role|parse policy document)/,
    why: "our words for the same",
  },
  { step: /POST sys\/unseal .*("0011"|abab)/, why: "no hint at what was wrong with the key" },
  { line: /default-ceiling|agent-registry\//, why: "Vault 2.0's registry of agents" },
  {
    step: /sys\/(policy|policies\/acl)(\?list=true)? $/,
    line: /\.(keys|policies)\[\d\] = /,
    why: "the same names, moved by the one before",
  },
  {
    step: /"scan\\?"|sys\/capabilities .*scanner|resultant-acl as scanner/,
    why: "the capability scan is OpenBao's",
  },
  { step: /GET sys\/policies\/acl\/p $/, line: /json\/\*/, why: "policies are shown as they were written" },
  {
    step: /resultant-acl/,
    line: /chroot_namespace|control-group|oidc\/provider|json\//,
    why: "Vault's default policy has paths that Coffer has not",
  },
  { line: /\.alias_metadata = \{\}/, why: "the metadata of aliases is written at identity/entity-alias" },
  { step: /GET kv2\/data\/(a\/)? $/, why: "a path that ends with a slash names no secret" },
  { line: /(created_by|deleted_by|last_updated_by)\.client_id = /, why: "of callers with an entity alone" },
  {
    step: /GET (kv2|few)\/metadata\//,
    line: /last_updated_by\.operation|versions\.1\.created_by\.operation/,
    why: "that of the last written or deleted version; a key with settings alone is no version yet",
  },
  { step: /few\/metadata\/(a|new) .*metadata_cas/, why: OF_OPENBAO },
  { step: /dbs\/config\/redis/, why: "Redis is a plugin of its own for Vault, and built in here" },
  { step: /auth\/ldap\/login|annEntity/, line: /metadata\./, why: "names of people are in small letters" },
  {
    step: /^POST identity\/entity/,
    line: /^(status 20[04]|body|\.\w+ = )/,
    why: "204 where there is nothing to tell, as Vault before 2.0",
  },
  {
    step: / identity\/oidc\/provider\/apps/,
    line: /^\.(error_description|state|warnings\[0\]) = |^\.groups = (null|\[\])$/,
    why: "our words for the same, the state in every refusal, and an empty list is one",
  },
  { step: /sys\/wrapping\/lookup/, line: /\.wrapped_by = /, why: "the page tells who shares something" },
  { line: /\.data\.(external_id|issuer) = ""/, why: OF_OTHER_EDITIONS },
  {
    line: /\.(rotation_(policy|schedule|window|period|url)|disable_automated_rotation|password_policy) = /,
    why: ROTATION,
  },
  {
    line: /\.(enable_metadata_on_failures|role_cache_size|enable_samaccountname_login|schema) = /,
    why: "settings without a counterpart",
  },
  {
    line: /unified_crl|cross_(cluster_)?revo|revocation_queue|cmpv2|cert_metadata|chroot_namespace/,
    why: OF_OTHER_EDITIONS,
  },
  { step: /GET pki\/(ca|crl|cert)/, line: /content-type: application\//, why: "of answers without a body" },
  {
    step: / pki\/(root|roles|issue|tidy|issuer|intermediate)/,
    why: "ours follows OpenBao where the two differ",
  },
  { step: / ssh\//, why: "an SSH mount has several issuers here, as in OpenBao" },
  { step: /POST totp\/code\/\w+ \{"code":"x"\}/, why: "a code that is none is refused" },
];

export function isKnownOfVault(step: Step, line: string): boolean {
  return matches(KNOWN, step, line);
}

/** Paths of OpenBao's that Vault lacks. */
export function isOnlyOurs(mine: SeenResponse, other: SeenResponse): boolean {
  return (
    other.status === 404 &&
    mine.status !== 404 &&
    /unsupported path|no handler for route|enterprise-only/.test(other.text)
  );
}
