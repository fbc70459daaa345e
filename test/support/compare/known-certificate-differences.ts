// Where certificates, SSH and one-time codes may differ, and why.
import type { Known } from "./known.ts";

const SILENT = "what OpenBao passes over in silence is refused, and the message says what is wrong";
const EMPTY = "an empty list is a list, not null";
const KEPT_204 = "a deletion without anything to tell is answered 204";
const VAULTS = "settings of Vault that OpenBao lacks";

export const CERTIFICATE_DIFFERENCES: readonly Known[] = [
  {
    step: / (pki|ssh|totp)/,
    line: /^\.(errors|warnings)/,
    why: "our own words, with the field and the rule",
  },
  {
    step: / pki/,
    line: / (subject|issuer) .*O=/,
    why: "the order of a name's parts changed between versions of Go: ours is that of Vault",
  },
  {
    step: / pki/,
    line: / 2\.5\.29\.(15|37) /,
    why: "usages that a key of its type is not capable of are left out, and none is there twice",
  },
  { step: / pki/, line: / 2\.5\.29\.30 /, why: "name constraints of all kinds, as in Vault" },
  {
    step: / pki\S*\/(issuer|set-signed|import|config\/ca)|intermediate\/set-signed/,
    line: /\.(manual_chain|\w+_distribution_points|(existing|imported)_(keys|issuers)) = (null|\[\])/,
    why: EMPTY,
  },
  {
    step: / pki/,
    line: /\.ca_chain = \[\]|\.enable_aia_url_templating = false/,
    why: "shown though it is empty",
  },
  {
    step: / pki/,
    line: /revocation_signature_algorithm = |signature_bits = /,
    why: "empty, or 0: what suits the issuer's key, also after it was replaced",
  },
  {
    step: / pki/,
    line: /\.(max_crl_entries|serial_number_source|(min|max)_startup_backoff_duration|challenge_\w+_ip_ranges|renewalInfo|subject_key_id)\b/,
    why: VAULTS,
  },
  { step: / pki\/config\/acme/, line: /\.max_ttl = /, why: VAULTS },
  {
    step: / pki\S*\/(crl|cert)\/?\S*delta|crl\/delta/,
    why: "there are no delta lists unless they are enabled",
  },
  {
    step: / pki\/(cert|issuer\/default)\/crl /,
    why: "without an issuer there is no list: 204 as for pki/crl",
  },
  { step: / pki\/cert\/crl\/raw/, why: "all forms of a certificate are there for lists too" },
  {
    step: /generate\/internal (\{\}|.*(private_key_format":"x|signature_bits":100))|issue\/web .*private_key_format":"x/,
    why: SILENT,
  },
  {
    step: /roles\/wrong .*not_after"|alt_names":"a_b|interval_duration":0|"resign-crls|resign-crls \{\}/,
    why: SILENT,
  },
  { step: /auto-tidy/, line: /interval_duration = /, why: "follows from the one before" },
  {
    step: /pem_bundle","private_key_format":"pkcs8/,
    line: /PRIVATE KEY/,
    why: "the bundle's key has the form, too",
  },
  { step: / pki\S*\/issuers/, line: /\.(not_after|revoked) = /, why: "the web UI lists expiring issuers" },
  { line: /\.not_before_bound = /, why: "requests cannot backdate certificates by default" },
  { step: /"no_store":true,"generate_lease":true/, why: "a lease that would not be created is rejected" },
  { step: /(issue|sign-intermediate)\S* .*"not_after":"20[3-9]/, why: "not_after obeys the mount's limit" },
  { step: /With URLs/, why: "a root needs no addresses of its own, so a wrong template does not stop it" },
  { step: /config\/issuers \{"default":"default"/, why: "the default issuer stays the default" },
  { step: /^DELETE (pki|ssh)/, why: KEPT_204 },
  {
    step: /acme\/(directory|new-nonce|new-order|new-eab)/,
    why: "RFC 8555: problem documents, and 404 for what is not there",
  },
  { step: /^PATCH pki\/(cel\/)?roles\/none/, line: /status/, why: "404 for what is not there" },
  {
    step: / pki\/cel\/(issue|sign)/,
    line: /\.(ca_chain|private_key)/,
    why: "the chain comes with the certificate, and a key only where one was made",
  },
  { step: / pki\/issue/, line: /lease_duration/, why: "a part of a second has passed" },
  { step: /pki\/tidy /, line: /request_id/, why: "each answer has the id of its request" },
  { step: /policy_identifiers":\[\{/, why: "objects are taken as well as their text" },
  { step: /alt_names":\[|"format":""/, why: "lists and empty texts are taken too" },
  { step: /kube-apiserver/, line: / 2\.5\.29\.17 /, why: "blanks around names do not matter" },
  { step: /unified-/, line: /status/, why: "we say that it needs clusters that replicate each other" },
  {
    step: /tidy-status/,
    line: /internal_backend_uuid|last_auto_tidy_finished|total_acme_account_count/,
    why: "null: never",
  },
  {
    step: /pki\/tidy .*pause_duration":"x/,
    why: "pauses have no effect, since the work is done in small parts",
  },
  { step: /detailed\?limit=1/, why: "serial numbers are random, so each server's first is another" },
  { step: /ssh\/config\/ca \{"private_key":[^,]*\}$/, why: "the public key may be left out" },
  {
    step: /ssh\/issuers\/import |ssh\/config\/issuers \{"default":"/,
    line: /issuer_name|\.data/,
    why: "OpenBao forgets the name, and the answer",
  },
  { step: /ssh\/issuer\/renamed \{"issuer_name":"second/, why: "names are unique" },
  { step: /tidy-status/, line: /\.(state|message|time_finished) = /, why: "either may be done first" },
  {
    step: /ssh\/sign\/star (?!.*valid_principals)/,
    why: "CVE-2024-7594: a certificate without names is good for everybody, and needs allow_empty_principals",
  },
  {
    step: /ssh\/issue\/full/,
    why: "a new key is measured as one that is signed, and 0 allows the usual size",
  },
  { step: /ssh\/lookup/, line: /\.roles = /, why: EMPTY },
  { step: /totp\/keys\/wrong .*hotp/, why: SILENT },
];
