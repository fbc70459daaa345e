// Names the imported objects that allow more in Coffer than on the old server.
import type { StoredJson } from "#vault-import/reader/stored-vault.ts";
import type { CopiedMount } from "../content/copy-mounts.ts";
import type { ImportPart } from "../content/import-part.ts";

interface Difference {
  /** `kind/type` of the mounts. */
  readonly mounts: readonly string[];
  /** A record, or a folder with a trailing slash, in the old storage. */
  readonly stored: string;
  /** Its API path, if that differs. */
  readonly shown?: string;
  readonly affects: (record: StoredJson) => unknown;
  readonly effect: string;
}

/** Vault's number for `leaf_not_after_behavior=permit`. The only higher one is `always_enforce_err`. */
const PERMIT = 2;
const NAMES_PER_WARNING = 50;

const DIFFERENCES: readonly Difference[] = [
  {
    mounts: ["auth/jwt", "auth/oidc"],
    stored: "config",
    affects: (config) => config.oidc_client_id && !config.jwt_supported_algs?.length,
    effect: "browser logins accept every asymmetric algorithm. Set jwt_supported_algs=RS256",
  },
  {
    mounts: ["auth/ldap"],
    stored: "config",
    affects: (config) => config.username_as_alias || !config.binddn,
    effect:
      "another case of a non-ASCII login name can get a separate entity. Enforce MFA on the auth method",
  },
  {
    mounts: ["auth/azure"],
    stored: "role/",
    affects: (role) => role.bound_locations?.length,
    effect: "a login with resource_id can satisfy bound_locations. Set bound_service_principal_ids",
  },
  {
    mounts: ["auth/azure", "secret/azure"],
    stored: "config",
    affects: () => true,
    effect: "the old server's AZURE_ variables no longer override it. Write the effective values",
  },
  {
    mounts: ["auth/gcp", "secret/gcp"],
    stored: "config",
    affects: (config) => !(config.credentials || config.CredentialsRaw || config.identity_token_audience),
    effect: "without credentials, it uses the identity of this cluster's nodes",
  },
  {
    mounts: ["auth/alicloud"],
    stored: "role/",
    affects: () => true,
    effect: "arn matches in any case. Delete the roles that do not work on the old server",
  },
  {
    mounts: ["auth/radius"],
    stored: "user/",
    shown: "users/",
    affects: () => true,
    effect: "a login in any case gets these policies. Avoid accounts that differ only in case",
  },
  {
    mounts: ["secret/pki"],
    stored: "config/issuer/",
    shown: "issuer/",
    affects: (issuer) => issuer.key_id && (issuer.not_after_behavior ?? 0) < PERMIT,
    effect: "an intermediate CA can outlive this issuer. Set leaf_not_after_behavior=always_enforce_err",
  },
  {
    mounts: ["secret/pki"],
    stored: "role/",
    shown: "roles/",
    affects: (role) => role.allowed_uri_sans_template,
    effect:
      "an identity value with a slash matches in allowed_uri_sans. Use only values that users cannot choose",
  },
  {
    mounts: ["secret/pki"],
    stored: "config/acme",
    affects: (acme) => acme.enabled,
    effect:
      "an order's notAfter can exceed the role's ttl, and VAULT_DISABLE_PUBLIC_ACME no longer applies. Check max_ttl and eab_policy",
  },
];

export async function warnOfWiderAccess(
  { core, vault, report }: ImportPart,
  { old, entry, presentData }: CopiedMount,
): Promise<void> {
  if (presentData === "keep" || entry.plugin) return;
  for (const { mounts, stored, shown = stored, affects, effect } of DIFFERENCES) {
    if (!mounts.includes(`${entry.kind}/${entry.type}`)) continue;
    const paths: string[] = [];
    for await (const { name, isGone } of vault.changes(old.prefix + stored)) {
      if (isGone || (name !== "" && !stored.endsWith("/"))) continue;
      if (affects(vault.json(old.prefix + stored + name) ?? {}))
        paths.push(core.namespacePath + entry.path + shown + name);
    }
    for (let at = 0; at < paths.length; at += NAMES_PER_WARNING)
      report.warning(
        `${paths.slice(at, at + NAMES_PER_WARNING).join(", ")} may allow more in Coffer: ${effect}`,
      );
  }
}
