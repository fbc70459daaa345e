// An import never widens access. These rules decide which parts of a mount may be skipped.
import type { MountEntry } from "#core/state/mount-entry.ts";

/** Roles only grant access, so skipping one is safe. */
const ROLES = /^(?:static-)?roles?\//;

/** Further paths whose absence denies more, by kind and type of mount. Any other failure stops the import. */
const ONLY_GRANTING: Readonly<Record<string, RegExp>> = {
  "auth/aws": /^config\/(?:certificate|tidy)\//,
  "auth/azure": /^config$/,
  "auth/cert": /^certs\//,
  "auth/github": /^config$/,
  "auth/jwt": /^config$/,
  "auth/oidc": /^config$/,
  "auth/okta": /^config$/,
  "auth/radius": /^config$/,
  "auth/userpass": /^users\//,
  "secret/alicloud": /^config$/,
  "secret/consul": /^config\/access$/,
  "secret/database": /^config\//,
  "secret/ldap": /^config$/,
  "secret/nomad": /^config\/access$/,
  "secret/openldap": /^config$/,
  "secret/pki": /^config\/(?:acme|auto-tidy|ca|cluster)$/,
  "secret/rabbitmq": /^config\/connection$/,
  "secret/ssh": /^config\/(?:ca|zeroaddress)$/,
  "secret/totp": /^keys\//,
  "secret/transit": /^(?:restore\/|cache-config$)/,
};

/** @param path below the mount */
export function onlyGrants({ kind, type }: Pick<MountEntry, "kind" | "type">, path: string): boolean {
  return ROLES.test(path) || ONLY_GRANTING[`${kind}/${type}`]?.test(path) === true;
}
