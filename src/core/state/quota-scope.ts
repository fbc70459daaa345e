// The requests or leases that a quota covers.

export interface QuotaScope {
  readonly name: string;
  /** Path of the mount, with its slash; "": the whole server. */
  readonly mount: string;
  /** The path below the mount, or a prefix and "*"; "": the whole mount. */
  readonly below: string;
  /** For an auth mount: only logins with this role are counted. */
  readonly role?: string;
  readonly inheritable: boolean;
  /** `mount` is the path of a namespace. */
  readonly isOfNamespace?: true;
}

/** Of each type. Limited, since a request is compared with all of them. */
export const MAX_QUOTAS = 300;

export function covers(rule: string, path: string): boolean {
  return rule.endsWith("*") ? path.startsWith(rule.slice(0, -1)) : path === rule;
}

/** Less than 1, the weight of a mount. Deeper namespaces weigh more. -1: it is not covered. */
export function weightOfNamespace({ mount, inheritable }: QuotaScope, namespacePath: string): number {
  const isCovered = inheritable ? namespacePath.startsWith(mount) : namespacePath === mount;
  return isCovered ? 1 - 1 / mount.length : -1;
}
