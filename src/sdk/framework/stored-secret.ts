// A stored secret only goes to the server that it was set for: whoever may change an address would learn it.
import { throwInvalidRequest } from "#lib/base/vault-error.ts";

/** @param isSamePlace it still goes where it went before. @returns "" if it has to be given again */
export function kept<T extends string>(isSamePlace: boolean, secret: T | undefined): T | "" {
  return isSamePlace && secret !== undefined ? secret : "";
}

export interface MovedSecret {
  /** The parameter that the request lacks. */
  readonly secret: string;
  /** Addresses or names of the servers, as the parameters have them. */
  readonly before: readonly string[];
  readonly after: readonly string[];
}

/** Ports may change, and servers may go. */
export function requireKnownServers({ secret, before, after }: MovedSecret): void {
  const known = new Set(before.map(hostIn));
  if (after.every((address) => known.has(hostIn(address)))) return;
  throwInvalidRequest(
    `${secret} is missing: a new server address was added, and a stored secret is sent only to the servers it was provided for`,
  );
}

/** A socket in the file system is named by its whole path. */
function hostIn(address: string): string {
  if (address.startsWith("/")) return address;
  const place = address
    .trim()
    .replace(/^[a-z][a-z0-9+.-]*:\/\//i, "")
    .replace(/\/.*$/s, "");
  return place.replace(/^([^:]*|\[.*\]):\d*$/, "$1").toLowerCase();
}

/**
 * The secret one after a request. Without the other it is of no use, so they go together: Terraform takes
 * both out by a blank for the one that it knows.
 */
export function secretHalf(
  { shown, secret }: { readonly shown: string | undefined; readonly secret: string | undefined },
  before = "",
): string {
  return secret ?? (shown === "" ? "" : before);
}
