// Rules of a role for names that are neither hosts nor email addresses.
import { limitInternationalHosts } from "#lib/base/international-hosts.ts";
import { MatchBudget } from "#lib/base/match-budget.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { OtherName } from "#lib/crypto/x509/general-names.ts";
import { addressText } from "#lib/crypto/x509/ip-address.ts";
import { addressesIn, holdsAddress } from "#sdk/framework/bound-cidrs.ts";
import { filledList, type NameRules, rejectByRule } from "./name-rules.ts";

export function requireAddresses(request: NameRules, addresses: readonly Uint8Array[]): void {
  const { allow_ip_sans: areAllowed, allowed_ip_sans_cidr: networks } = request.role;
  const allowed = addresses.length > 0 && networks.length > 0 ? addressesIn(networks) : undefined;
  for (const address of addresses) {
    const text = addressText(address) ?? "";
    if (!areAllowed) rejectByRule(request, `IP address ${text}`, "allow_ip_sans = false");
    if (allowed && !holdsAddress(allowed, text))
      rejectByRule(request, `IP address ${text}`, `allowed_ip_sans_cidr = [${networks.join(", ")}]`);
  }
}

export function requireUris(request: NameRules, uris: readonly string[]): void {
  limitInternationalHosts(uris);
  const allowed = filledList(request, "allowed_uri_sans");
  const budget = new MatchBudget("the role's allowed_uri_sans");
  for (const [at, uri] of uris.entries()) {
    if (!isPlainUri(uri))
      throwInvalid("uri_sans must contain URIs like spiffe://example.org/web, without relative parts");
    if (allowed.some((pattern) => budget.matchesGlob(pattern, uri))) continue;
    rejectByRule(
      request,
      `URI ${at + 1}`,
      `allowed_uri_sans = [${request.role.allowed_uri_sans.join(", ")}]`,
    );
  }
}

const RELATIVE_PART = /(?:^|[/\\])(?:\.|%2e){1,2}(?:[/\\?#]|$)/i;

/** A client that resolves `..` would see a different URI than the one that matched the pattern. */
function isPlainUri(uri: string): boolean {
  return /^[!-~]+$/.test(uri) && URL.canParse(uri) && !RELATIVE_PART.test(uri);
}

export function requireOtherNames(request: NameRules, names: readonly OtherName[]): void {
  const { allowed_other_sans: rules } = request.role;
  if (names.length === 0 || rules.join() === "*") return;
  const allowed = Map.groupBy(parseOtherNames("allowed_other_sans", rules), ({ oid }) => oid);
  const budget = new MatchBudget("the role's allowed_other_sans");
  for (const { oid, value } of names) {
    const isAllowed = allowed.get(oid)?.some((rule) => budget.matchesGlob(rule.value, value));
    if (!isAllowed)
      rejectByRule(request, `other name of type ${oid}`, `allowed_other_sans = [${rules.join(", ")}]`);
  }
}

/** Attributes of the subject that a list of patterns allows. */
export function requireStrings(
  request: NameRules,
  rule: "allowed_serial_numbers" | "allowed_user_ids",
  values: readonly string[],
): void {
  const patterns = request.role[rule];
  const what = rule === "allowed_user_ids" ? "user id" : "serial_number";
  const budget = new MatchBudget(`the role's ${rule}`);
  for (const value of values) {
    if (patterns.some((pattern) => budget.matchesGlob(pattern, value))) continue;
    rejectByRule(request, `${what} of the subject`, `${rule} = [${patterns.join(", ")}]`);
  }
}

const OTHER_NAME = /^([0-2](?:\.\d{1,39}){1,64});(?:utf8|utf-8):([\s\S]*)$/i;

/** @throws VaultError invalid_request, naming the field */
export function parseOtherNames(field: string, texts: readonly string[]): OtherName[] {
  return texts.map((text) => {
    const [, oid, value] = OTHER_NAME.exec(text) ?? [];
    if (oid === undefined || value === undefined)
      return throwInvalid(`${field} must contain names like 1.3.6.1.4.1.311.20.2.3;UTF8:ann@example.org`);
    return { oid, value };
  });
}
