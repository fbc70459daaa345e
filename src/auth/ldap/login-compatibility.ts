// `login_compatibility`: how each version of Vault and OpenBao identifies an LDAP user. A login that names
// another alias gets a new entity, without the old one's policies, MFA enforcements or disabled state.
import { throwInvalid } from "#lib/base/vault-error.ts";

export interface LoginRules {
  /**
   * The source of the entity alias without `username_as_alias`. "search": the only `userattr` value that the
   * user search returns, or the bind name without a search. "entry": the first `userattr` value of the entry.
   */
  readonly alias: "login name" | "search" | "entry";
  /** With `username_as_alias`, the `userattr` value in the user's DN replaces the login name. */
  readonly takesNameFromDn: boolean;
  /** The login name is trimmed and, unless names are case-sensitive, lowercased before any search. */
  readonly normalizesName: boolean;
  /** A bind name has `#` and non-ASCII characters escaped. */
  readonly escapesNonAscii: boolean;
}

type Version = readonly [major: number, minor: number, patch: number];

/** @param server such as `vault-1.20.2`. @throws VaultError if it is not such a name */
export function loginRulesOf(server: string): LoginRules {
  const [, product, major, minor, patch = 0] =
    /^(vault|openbao)-(\d+)\.(\d+)(?:\.(\d+))?$/.exec(server) ??
    throwInvalid("invalid login_compatibility: expected a version such as vault-1.20.2 or openbao-2.6.2");
  const version: Version = [Number(major), Number(minor), Number(patch)];
  const since = (first: Version, ...backports: readonly Version[]): boolean =>
    compare(version, first) >= 0 ||
    backports.some((one) => one[1] === version[1] && compare(version, one) >= 0);
  if (product === "openbao")
    return {
      alias: "search",
      takesNameFromDn: false,
      normalizesName: since([2, 3, 2]),
      escapesNonAscii: true,
    };
  const older = since([1, 9, 0]) ? "search" : "login name";
  return {
    alias: since([1, 16, 0]) ? "entry" : older,
    // CVE-2025-6013.
    takesNameFromDn: since([1, 20, 2], [1, 19, 8], [1, 18, 13], [1, 16, 24]),
    normalizesName: false,
    escapesNonAscii: since([1, 14, 2], [1, 13, 6], [1, 12, 10]),
  };
}

function compare(a: Version, b: Version): number {
  return a[0] - b[0] || a[1] - b[1] || a[2] - b[2];
}
