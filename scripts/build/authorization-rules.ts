// The only source files that may go around core/model/authorize.ts, each with its reason. Adding one is a security
// decision: try `call.requests` or `call.subRequests()` first (docs/decisions/authorization.md).

export interface AuthorizationRule {
  readonly name: string;
  /** Matches code with its comments and string contents removed, except where `readsStrings` is set. */
  readonly pattern: RegExp;
  readonly readsStrings?: RegExp;
  /** Paths that the rule does not apply to. */
  readonly skips?: RegExp;
  /** Reasons by path below `src/`. A path that ends in `/` covers a folder. */
  readonly allowed: Readonly<Record<string, string>>;
}

const REQUEST = "apps/server/request/";

export const AUTHORIZATION_RULES: readonly AuthorizationRule[] = [
  {
    name: "creates a root token",
    pattern: /\b(issueRoot|rootToken|seedTokens|importPrincipal)\(/,
    allowed: {
      "core/tokens/token-issuer.ts": "defines root tokens",
      "core/tokens/tokens.ts": "defines root tokens",
      "core/tokens/token-identifier.ts": "defines the import principal",
      "apps/server/main/cluster/first-records.ts": "initialization",
      [`${REQUEST}system-paths.ts`]: "generate-root, after a quorum of keys",
      "backup/staging/staged-core.ts": "an import, on staged data that no client reaches",
    },
  },
  {
    name: "creates or chooses a principal",
    pattern:
      /\bnew Principal\(|\bas Principal\b|\bisFromNode(:| =) true|\b(pipeline(\(\))?|dispatcher)\s*\.dispatch\(/,
    allowed: {
      "core/model/principal.ts": "defines it",
      "apps/policy-test/evaluator.ts": "passes local policy files to authorize.ts; serves no request",
      "core/tokens/token-identifier.ts": "authenticates tokens",
      "core/pipeline/sub-requests.ts": "sub-requests as the caller",
      "core/pipeline/recover.ts": "sub-requests as the caller",
      [`${REQUEST}control-group-wiring.ts`]: "an approved request, as its requester",
      "backup/staging/staged-core.ts": "an import, on staged data that no client reaches",
      [`${REQUEST}requests-of-node.ts`]: "a node's own requests",
      "apps/server/self-init/send-request.ts": "declared requests, each authorized by its token",
      [`${REQUEST}listener-access.ts`]: "paths that a listener is configured to open",
      "cluster/forwarding/wire/forwarded-request.ts": "those two, forwarded by an authenticated member",
    },
  },
  {
    name: "queries an ACL",
    pattern: /(?<![\w/])(acl|ownAcl|aclOf|aclFor|aclIn)(?![\w/])/,
    // Layer rules keep them from importing the core. Their `acl` is that of an external system.
    skips: /^(engines|auth)\//,
    allowed: {
      "core/model/authorize.ts": "the authorization decision",
      "core/model/acl.ts": "defines it",
      "core/model/acl-of-other-namespace.ts": "defines it",
      "core/model/equivalent-paths.ts": "reports capabilities as the authorization decision applies them",
      "core/model/limited-acl.ts": "defines it",
      "core/policies/": "compiles policies, and serves sys/capabilities",
      "core/model/principal.ts": "holds it",
      "apps/policy-test/evaluator.ts": "passes local policy files to authorize.ts; serves no request",
      "apps/policy-test/handler-checks.ts": "repeats the checks of handlers offline; serves no request",
      "core/pipeline/handler-call.ts": "passes it to the handlers on this list",
      "core/model/system-path.ts": "passes it to the handlers on this list",
      "core/pipeline/sub-requests.ts": "whether the caller may know of a mount",
      "core/mounts/ui-mounts-paths.ts": "the same, for callers without a token too",
      "core/pipeline/audit-trail.ts": "records the granting policies",
      "core/tokens/": "computes the ACL of tokens and delegations; sudo on token creation",
      "core/sealing/quorum/rekey-paths.ts": "sudo for the first recovery keys",
      "core/model/delegation.ts": "what a giver may do now",
      "core/model/access-grant.ts": "what a giver may do now",
      "core/model/given-policies.ts": "users may delegate only their own permissions",
      "core/identity/access/": "users may delegate only their own permissions",
      "core/mounts/managed-key-rules.ts": "parameter rules for a field that is nested in `config`",
      "core/pipeline/recover.ts": "the same rules, for a recovered mount",
      "core/events/": "filters each event for each subscriber, too often for routing",
      [`${REQUEST}events/event-delivery.ts`]: "filters each event for each subscriber, too often for routing",
      "cluster/membership/lineage/missing-writes-view.ts": "filters lost writes, whose mounts may be gone",
      "cluster/membership/paths/failover-paths.ts": "filters lost writes, whose mounts may be gone",
      "vault-import/checks/policy-versions.ts": "analyzes the old server's policies; authorizes no request",
      "vault-import/checks/dormant-grants.ts": "analyzes the old server's policies; authorizes no request",
    },
  },
  {
    name: "accesses a mount's storage directly",
    pattern: /\bviewsOfMount\(|\bnew (TransactionView|CachedView)\(/,
    readsStrings: /\bstorageKey\(\s*"(logical|settings)"/,
    allowed: {
      "core/state/mount-view.ts": "defines the views",
      "core/pipeline/routed-request.ts": "the handler of an authorized request",
      "core/pipeline/recover.ts": "the source of an authorized recovery",
      "core/state/part-writer.ts": "a mount's own data",
      "core/effects/": "a mount's own rotations",
      "core/jobs/": "a mount's own background work",
      "core/leases/": "a mount's own leases",
      "core/pipeline/login-renewals.ts": "an auth method renews its own tokens",
      "core/model/login-records.ts": "the current policies of a giver's login",
      "core/router/lowercase-names.ts": "the stored spelling of a name, which policies then check",
      "core/quotas/rate-limits.ts": "the role of a login, to select a quota",
      "core/mounts/mount-upgrade.ts": "converts a mount",
      "core/mounts/mount-removal.ts": "deletes a disabled mount",
      "core/mounts/inspect-paths.ts": "returns storage prefixes, not data",
      "core/telemetry/usage-count.ts": "counts secrets for metrics",
      "core/mounts/secret-names-path.ts": "search; each name passes `requests.check`",
      "core/mounts/folder-summary-path.ts": "folder summary; each row passes `requests.check`",
      [`${REQUEST}rotated-secrets.ts`]: "rotation overview; each row passes `requests.check`",
      [`${REQUEST}access-lookup.ts`]: "holders; each row passes `requests.check`",
      [`${REQUEST}login-policies.ts`]: "holders; each record passes `requests.check`",
      [`${REQUEST}assemble.ts`]: "the cubbyhole prefix of a revoked token",
      [`${REQUEST}identity-tokens.ts`]: "signs workload identity tokens for a mount",
      [`${REQUEST}local-mount-data.ts`]: "the node's own listener settings",
      [`${REQUEST}kmip/`]: "the node's own listener settings",
      [`${REQUEST}plugins/hosted-services.ts`]: "a plugin's own storage",
      "vault-import/": "an import, on staged data that no client reaches",
    },
  },
];

const COMMENTS_AND_STRINGS = /^\s*(\/\*|\*).*|"(?:[^"\\\n]|\\.)*"|\/\/.*/gm;

/** @param sources text by path below `src/` @returns violations, and exemptions that no file needs */
export function authorizationProblems(
  sources: ReadonlyMap<string, string>,
  rules: readonly AuthorizationRule[] = AUTHORIZATION_RULES,
): string[] {
  const files = [...sources].map(([path, text]) => ({
    path,
    text,
    code: text.replace(COMMENTS_AND_STRINGS, ""),
  }));
  const covers = (entry: string, path: string): boolean =>
    entry.endsWith("/") ? path.startsWith(entry) : path === entry;
  return rules.flatMap(({ name, pattern, readsStrings, skips, allowed }) => {
    const entries = Object.keys(allowed);
    const users = files.filter(
      ({ path, text, code }) => !skips?.test(path) && (pattern.test(code) || readsStrings?.test(text)),
    );
    return [
      ...users
        .filter(({ path }) => !entries.some((entry) => covers(entry, path)))
        .map(({ path }) => `src/${path} ${name}, but scripts/build/authorization-rules.ts does not list it`),
      ...entries
        .filter((entry) => !users.some(({ path }) => covers(entry, path)))
        .map(
          (entry) => `src/${entry} no longer ${name}: remove it from scripts/build/authorization-rules.ts`,
        ),
    ];
  });
}
