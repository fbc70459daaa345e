// A stored secret is sent only to the server it was set for; otherwise changing the address would reveal it.
import { throwInvalid } from "#lib/base/vault-error.ts";

/** @param isSamePlace the destination is unchanged. @returns "" if the secret must be supplied again */
export function kept<T extends string>(isSamePlace: boolean, secret: T | undefined): T | "" {
  return isSamePlace && secret !== undefined ? secret : "";
}

export interface MovedSecret {
  /** The parameter that the request omits. */
  readonly secret: string;
  /** Server addresses or names, as in the parameters. */
  readonly before: readonly string[];
  readonly after: readonly string[];
}

/** Changing ports and removing servers is allowed. */
export function requireKnownServers({ secret, before, after }: MovedSecret): void {
  if (areKnownServers(before, after)) return;
  throwInvalid(
    `${secret} is missing: a new server address was added, and a stored secret is sent only to the servers it was provided for`,
  );
}

export function areKnownServers(before: readonly string[], after: readonly string[]): boolean {
  const known = new Set(before.map(hostIn));
  return after.every((address) => known.has(hostIn(address)));
}

/** A Unix socket is identified by its full path. */
function hostIn(address: string): string {
  if (address.startsWith("/")) return address;
  const place = address
    .trim()
    .replace(/^[a-z][a-z0-9+.-]*:\/\//i, "")
    .replace(/\/.*$/s, "");
  return place.replace(/^([^:]*|\[.*\]):\d*$/, "$1").toLowerCase();
}

/**
 * The secret half of a credential pair after an update. It is cleared with the other half, because Terraform
 * removes both by blanking the one that it knows.
 */
export function secretHalf(
  { shown, secret }: { readonly shown: string | undefined; readonly secret: string | undefined },
  before = "",
): string {
  return secret ?? (shown === "" ? "" : before);
}
