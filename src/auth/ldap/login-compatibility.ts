// `login_compatibility`: how each version of Vault and OpenBao identifies an LDAP user. A login that names
// another alias gets a new entity, without the old one's policies, MFA enforcements or disabled state.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { hasChange, parseServerVersion } from "#sdk/logical/server-version.ts";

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

/** @param name such as `vault-1.20.2`. @throws VaultError if it is not such a name */
export function loginRulesOf(name: string): LoginRules {
  const server =
    parseServerVersion(name) ??
    throwInvalid("invalid login_compatibility: expected a version such as vault-1.20.2 or openbao-2.6.2");
  const older = hasChange(server, { vault: ["1.9.0"], openbao: "always" }) ? "search" : "login name";
  return {
    alias: hasChange(server, { vault: ["1.16.0"], openbao: "never" }) ? "entry" : older,
    // CVE-2025-6013.
    takesNameFromDn: hasChange(server, {
      vault: ["1.20.2", "1.19.8", "1.18.13", "1.16.24"],
      openbao: "never",
    }),
    normalizesName: hasChange(server, { vault: "never", openbao: ["2.3.2"] }),
    escapesNonAscii: hasChange(server, { vault: ["1.14.2", "1.13.6", "1.12.10"], openbao: "always" }),
  };
}
