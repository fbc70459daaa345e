// Which users or hosts a certificate is for, as far as the role allows.
import { MatchBudget } from "#lib/base/match-budget.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { DomainSet } from "#sdk/framework/domain-set.ts";
import { filledTemplate } from "#sdk/framework/identity-template.ts";
import { itemsIn } from "#sdk/logical/fields/collections.ts";
import type { Caller } from "#sdk/logical/request.ts";
import type { CaRole } from "../roles/role.ts";
import type { CertificateType } from "./certificate.ts";

// biome-ignore lint/suspicious/noControlCharactersInRegex: these are what is refused
const CONTROL_CHARACTER = /[\x00-\x1f\x7f]/;

/** @throws VaultError invalid_request, naming the parameter */
export function requireOneLine(field: string, value: string): string {
  return CONTROL_CHARACTER.test(value) ? throwInvalid(`${field} must not contain control characters`) : value;
}

/** OpenSSH cannot read a certificate with more principals (SSHKEY_CERT_MAX_PRINCIPALS). */
const MAX_PRINCIPALS = 256;

/**
 * Fills in the caller's identity values. `undefined`: one is missing or empty.
 * @throws VaultError invalid_request if one has a wildcard, or is missing although the role requires it
 */
export function filledSetting(
  { requiresValues }: CaRole,
  setting: string,
  text: string,
  caller: Caller | undefined,
): string | undefined {
  if (!caller?.entityId) return filledTemplate(text, caller);
  const identityValue = (expression: string): string | undefined => {
    const value = caller.identityValue(expression);
    if (value === undefined && requiresValues)
      throwInvalid(`your identity has no value for the role's ${setting}`);
    if (value?.includes("*")) throwInvalid(`your identity's value for the role's ${setting} has a wildcard`);
    // Coffer would split the value there, unlike Vault.
    if (requiresValues && /[\r\n]/.test(value?.trim() ?? ""))
      throwInvalid(`your identity's value for the role's ${setting} has a line break`);
    return value;
  };
  return filledTemplate(text, { identityValue });
}

interface NamesRequest {
  type: CertificateType;
  /** Empty: the role's default. */
  names: readonly string[];
  caller: Caller | undefined;
  warn(warning: string): void;
}

/**
 * Before OpenSSH 10.3 a host certificate without principals was good for every host (CVE-2024-7594).
 * @throws VaultError invalid_request, naming the role's rule
 */
export function principalsFor(role: CaRole, wanted: NamesRequest): string[] {
  const { type, names: requested, caller, warn } = wanted;
  const defaults = type === "user" ? namesIn(role, "default_user", caller) : [];
  const names = [...new Set(requested.length > 0 ? requested : defaults)];
  if (names.length === 0) {
    const lacksDefault = type === "user" && role.default_user_template && role.default_user !== "";
    if (!role.allow_empty_principals || lacksDefault) rejectNoNames(role, type);
    warn(`valid_principals: the certificate names no ${type}, so OpenSSH will not accept it`);
    return [];
  }
  if (names.length > MAX_PRINCIPALS)
    throwInvalid(`valid_principals: OpenSSH reads at most ${MAX_PRINCIPALS} principals from a certificate`);
  const rule = type === "user" ? "allowed_users" : "allowed_domains";
  const isAllowed = ruleOf(role, type, isForDefault(role, type) ? defaults : namesIn(role, rule, caller));
  for (const [at, name] of names.entries()) {
    requireOneLine("valid_principals", name);
    if (role[rule].trim() === "*" || isAllowed(name)) continue;
    // Anything but a name might be a secret that was pasted by mistake.
    const shown = /^[\w.@-]{1,64}$/.test(name) ? ` (${name})` : "";
    const what =
      requested.length > 0 ? `name ${at + 1} of valid_principals${shown}` : "the role's own default_user";
    throwInvalid(
      `${what} is not allowed by the role: ${rule} = [${itemsIn(role[rule]).join(", ")}]${hostRules(role, type)}`,
    );
  }
  return names;
}

function rejectNoNames({ default_user: user }: CaRole, type: CertificateType): never {
  if (type === "host") throwInvalid("missing valid_principals: name the hosts that the certificate is for");
  const way =
    user === ""
      ? "or give the role a default_user"
      : "since your identity has no value for the role's default_user, or a list without allow_commas_in_identity_templates";
  throwInvalid(`missing valid_principals: name the users, ${way}`);
}

/** A role with only a default user allows that user, or none if its template yields no name. */
function isForDefault({ allowed_users: allowed }: CaRole, type: CertificateType): boolean {
  return type === "user" && itemsIn(allowed).length === 0;
}

function ruleOf(
  { allow_bare_domains: bare, allow_subdomains: below }: CaRole,
  type: CertificateType,
  allowed: readonly string[],
): (name: string) => boolean {
  const names = new DomainSet(allowed);
  if (type === "user") return (name) => names.has(name);
  const budget = new MatchBudget("the role's allowed_domains");
  return (name) => (bare && names.has(name)) || (below && names.hasParentOf(name, budget));
}

function hostRules(
  { allow_bare_domains: bare, allow_subdomains: below }: CaRole,
  type: CertificateType,
): string {
  return type === "host" ? `, allow_bare_domains = ${bare}, allow_subdomains = ${below}` : "";
}

/**
 * Expands a role's list. A templated value with a comma is dropped unless the role allows lists: users may
 * control their identity values, and could inject names.
 */
function namesIn(
  role: CaRole,
  list: "allowed_users" | "allowed_domains" | "default_user",
  caller: Caller | undefined,
): readonly string[] {
  const items = itemsIn(role[list]);
  if (!role[`${list}_template`]) return items;
  return items.flatMap((item) => {
    const name = filledSetting(role, list, item, caller);
    if (name === undefined) return [];
    const names = itemsIn(name);
    if (names.length === 1) return names;
    return role.allow_commas_in_identity_templates ? names : [];
  });
}
