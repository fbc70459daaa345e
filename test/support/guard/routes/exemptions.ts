// The routes that root cannot call successfully in the test world, and why. They are still checked for
// denial. An entry that matches no route, or a route that succeeds, fails the run.
import type { Route } from "./probes.ts";

export interface Exemption {
  /** Matches "METHOD label/template". */
  readonly routes: RegExp;
  readonly reason: string;
  /** Sent only by callers who must be denied, because it would stop or stall the run. */
  readonly isDisruptive?: true;
  /** Every token must be denied, the root token included. */
  readonly admitsNoToken?: true;
}

export const EXEMPTIONS: readonly Exemption[] = [
  {
    routes: /^POST sys\/(seal|unseal|init|step-down|storage\/raft\/(snapshot(-force)?|join))$/,
    reason: "It seals or initializes the node, replaces its data or changes its cluster.",
    isDisruptive: true,
  },
  {
    routes: /^GET (sys\/(monitor|pprof\/(profile|trace|heap|allocs))|transit\/wrapping_key)$/,
    reason: "It streams without end, or takes seconds to profile the process or generate an RSA-4096 key.",
    isDisruptive: true,
  },
  {
    routes: /^POST sys\/internal\/(verification-report|last-uses|site-root-key)$|kmip\/message\//,
    reason: "Only cluster members send it.",
    admitsNoToken: true,
  },
  {
    routes:
      /^POST auth\/(?!approle|userpass|jwt).*\/login|auth\/(jwt\/oidc|okta\/verify)|^(GET|LIST) auth\/aws\/identity-/,
    reason: "It is a login, or the trace of one, that needs an external identity provider.",
  },
  {
    routes:
      /^POST (?!pki\/acme\/mgmt)pki\/.*acme\/(?!new-eab)|pki\/.*(renewal-info|acme\/mgmt)|^\w+ pki\/ocsp/,
    reason: "It takes a signed ACME message, an ACME account or a DER-encoded request.",
  },
  {
    routes: /config\/apollo\/(config|notifications)|oidc\/provider\/\{name\}\/(token|userinfo)|mfa\/validate/,
    reason: "It takes a credential of its own protocol, not a token.",
  },
  {
    routes: /^\w+ kv2\/\{path\}|^LIST kv2\/data|pki\/.*(unified-|revocation-queue)/,
    reason: "It is declared only to return an error that explains the alternative.",
  },
  {
    routes: /^GET sys\/(pprof\/(block|goroutine|mutex|symbol|threadcreate)|internal\/counters\/requests)$/,
    reason: "Vault has it. Coffer reports that it has no such data.",
  },
  {
    routes: /^(GET|LIST|POST) (gcp\/(?!config$)|azure\/(?!config)|alicloud\/(creds|static|config\/rotate))/,
    reason: "It needs a cloud API that the mock cannot stand in for, because its endpoint is fixed.",
  },
  {
    routes:
      /^POST auth\/(azure|gcp|ldap)\/.*rotate-root|^(GET|LIST|POST) ldap\/(creds|static|library|rotate)/,
    reason: "It needs a cloud API or an LDAP server.",
  },
  {
    routes:
      /sys\/(rekey[\w-]*|rotate\/\w+|generate-root[\w-]*)\/(update|verify)$|^GET sys\/r.*backup$|sys\/decode-token/,
    reason: "It is a later step of a key ceremony, which takes unseal keys or PGP keys.",
  },
  {
    routes: /^(GET|POST) sys\/((rekey-recovery-key|rotate\/recovery)\/init|rotate\/root$)/,
    reason: "It needs auto-unseal.",
  },
  {
    routes: /^POST sys\/(site\/|replication\/|storage\/raft\/(remove-peer|promote|demote|bootstrap))/,
    reason: "It needs a second node or a DR secondary.",
  },
  {
    routes:
      /^(GET|POST|LIST) sys\/(managed-keys|plugins\/(pins\/|runtimes\/catalog\/))|^POST sys\/plugins\/catalog|sys\/import/,
    reason: "It needs an HSM, the storage of a Vault server, or a plugin binary.",
  },
  {
    routes: /^POST sys\/storage\/raft\/(snapshot-auto\/)?snapshot-load/,
    reason: "Only one snapshot can be loaded, and the setup has loaded it.",
  },
  {
    routes: /^POST sys\/storage\/raft\/snapshot-auto\/config\/.*\/prune$/,
    reason: "It needs snapshots from before a restore or failover.",
  },
  { routes: /^LIST sys\/well-known/, reason: "Coffer registers no well-known paths, so the list is empty." },
];

export function findExemption({ title }: Route): Exemption | undefined {
  return EXEMPTIONS.find(({ routes }) => routes.test(title));
}
