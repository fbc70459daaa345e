// An import never widens access. These rules decide which parts of a mount may be skipped, and find
// restrictions in stored records that an engine's importer does not know.
import { isEmpty, mayRestrict } from "#core/model/unknown-parameter.ts";
import type { MountEntry } from "#core/state/mount-entry.ts";
import type { VaultRecord } from "#sdk/logical/vault-import.ts";

/** Roles only grant access, so skipping one is safe. */
const ROLES = /^(?:static-|cel\/)?roles?\//;

/** Further paths whose absence denies more, by kind and type of mount. Any other failure stops the import. */
const ONLY_GRANTING: Readonly<Record<string, RegExp>> = {
  "auth/aws": /^config\/(?:certificate|tidy)\//,
  "auth/azure": /^config$/,
  "auth/cert": /^certs\//,
  "auth/github": /^config$/,
  "auth/jwt": /^config$/,
  "auth/ldap": /^config$/,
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

/** Records that decide who gets access, by their prefix in the old storage. */
export const ACCESS_RECORDS = /^(?:(?:static-)?roles?|user|group|cert)\/$/;

/** A stored record that notes which of its members the importer reads. */
export class WatchedRecord {
  readonly record: VaultRecord;
  readonly #stored: VaultRecord;
  readonly #read = new Set<string | symbol>();

  constructor(stored: VaultRecord) {
    this.#stored = stored;
    this.record = new Proxy(stored, {
      get: (target, name) => {
        this.#read.add(name);
        return target[name];
      },
    });
  }

  /** Names of the members that are set, look like restrictions, and were never read. */
  dropped(): string[] {
    return Object.entries(this.#stored).flatMap(([name, value]) => {
      const words = name.replaceAll(/([a-z\d])([A-Z])/g, "$1_$2").toLowerCase();
      const isSet = Boolean(value) && !isEmpty(value);
      const isPermission = value === true && words.startsWith("allow_");
      return isSet && !isPermission && mayRestrict(words) && !this.#read.has(name) ? [name] : [];
    });
  }
}
