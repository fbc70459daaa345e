// Normalizes policy names before they are compared or stored. "ROOT", " root" and look-alike letters have
// given root access in similar software (CVE-2025-5999, CVE-2025-54996, CVE-2025-64761, CVE-2024-9180), so
// the types below are the only way to assign a policy to a token, role, user, group or entity.
import { goLowercase } from "#lib/base/go-lowercase.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";

export const ROOT_POLICY = "root";
export const DEFAULT_POLICY = "default";
/** Policies of the server's internal tokens. They cannot be assigned, changed or listed. */
export const INTERNAL_POLICIES: readonly string[] = ["response-wrapping", "control-group"];

const MAX_NAME_LENGTH = 256;
const MAX_NAMES = 1024;

declare const normalised: unique symbol;
/** Lower-case, trimmed, valid, sorted, without duplicates. */
export type PolicyNames = readonly string[] & { readonly [normalised]: true };
declare const withoutRoot: unique symbol;
/** Names that users may assign: neither `root` nor an internal policy. */
export type GrantablePolicyNames = PolicyNames & { readonly [withoutRoot]: true };

/** The lookbehind avoids quadratic time on a long inner run of blanks. */
const BLANKS_AROUND = /^[ \t\r\n]+|(?<![ \t\r\n])[ \t\r\n]+$/g;
// Controls, formatting, unassigned and private characters, blanks but the space, and invisible ones.
const UNSEEN = /[\p{C}\p{Z}\p{Default_Ignorable_Code_Point}]/u;
// A program that decodes a URL once more would read another name.
const ESCAPES = /[%\\]/;

/** The normalized name; "" if nothing is left. @throws VaultError invalid_request */
export function normalizePolicyName(name: string): string {
  const trimmed = name.replace(BLANKS_AROUND, "");
  if (trimmed.length > MAX_NAME_LENGTH) rejectName(`is longer than ${MAX_NAME_LENGTH} characters`);
  if (UNSEEN.test(trimmed.replaceAll(" ", ""))) rejectName("contains an invisible character");
  if (ESCAPES.test(trimmed)) rejectName("contains a percent sign or a backslash");
  // Rejects full-width and other compatibility forms, which look like another name.
  if (trimmed.normalize("NFKC") !== trimmed) rejectName("is not in Unicode's normal form NFKC");
  const segments = trimmed === "" ? [] : trimmed.split("/");
  if (segments.some((segment) => segment === "" || segment === "." || segment === "..")) {
    rejectName("has an empty or relative path segment");
  }
  return trimmed.toLowerCase();
}

/** The policy that Vault finds under a name that it stored as entered. */
export function resolvePolicyName(stored: string): string {
  return goLowercase(stored.trim());
}

/** Empty names are dropped. @throws VaultError invalid_request */
export function normalizePolicyNames(names: readonly string[]): PolicyNames {
  if (names.length > MAX_NAMES) throwInvalid(`more than ${MAX_NAMES} policies`);
  const unique = new Set(names.map(normalizePolicyName));
  unique.delete("");
  return [...unique].sort() as readonly string[] as PolicyNames;
}

export function holdsRoot(names: PolicyNames): boolean {
  return names.includes(ROOT_POLICY);
}

/** @throws VaultError invalid_request when `root` or an internal policy is among them */
export function rejectRoot(names: PolicyNames): GrantablePolicyNames {
  for (const name of [ROOT_POLICY, ...INTERNAL_POLICIES]) {
    if (names.includes(name)) throwInvalid(`cannot assign policy "${name}"`);
  }
  return names as GrantablePolicyNames;
}

/**
 * Normalizes user input for storage. Rejects `root`, or anyone who may write a user or role could become root
 * (CVE-2025-5999). @throws VaultError invalid_request
 */
export function grantablePolicies(names: readonly string[]): GrantablePolicyNames {
  return rejectRoot(normalizePolicyNames(names));
}

function rejectName(reason: string): never {
  throwInvalid(`policy name ${reason}`);
}
