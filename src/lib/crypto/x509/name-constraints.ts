// Name constraints (RFC 5280 §4.2.1.10).
import { sameBytes, utf8 } from "#lib/base/bytes.ts";
import { MatchBudget } from "#lib/base/match-budget.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { type Certificate, extensionValue } from "./certificate.ts";
import { type DerValue, derText, derValue, derValues, oidText } from "./der.ts";
import { addressText } from "./ip-address.ts";
import { nameText, readName } from "./name.ts";

/** Tags of general names. */
const EMAIL = 0x81;
const DNS = 0x82;
const DIRECTORY = 0xa4;
const URI = 0x86;
const ADDRESS = 0x87;
const PERMITTED = 0xa0;
const EMAIL_ATTRIBUTE = "1.2.840.113549.1.9.1";

/** The fixed cost of comparing a name with a constraint. */
const COMPARISON_STEPS = 128;
/** Directory names are parsed and normalized for each comparison. */
const DIRECTORY_STEPS_PER_BYTE = 64;

export function constraintBudget(): MatchBudget {
  return new MatchBudget("the CA's name constraints");
}

/**
 * Whether a CA's constraints, if it has any, allow every name of a certificate below it.
 * @param hosts more DNS names to check
 * @throws VaultError invalid_request above the budget
 */
export function allowsNames(
  ca: Certificate,
  below: Certificate,
  budget: MatchBudget = constraintBudget(),
  hosts: readonly string[] = [],
): boolean {
  const constraints = extensionValue(ca.extensions, "nameConstraints");
  if (!constraints) return true;
  try {
    const { permitted, excluded } = constraintsOf(constraints);
    const permittedByTag = Map.groupBy(permitted, ({ tag }) => tag);
    const excludedByTag = Map.groupBy(excluded, ({ tag }) => tag);
    const names = [...namesOf(below), ...hosts.map((host) => ({ tag: DNS, content: utf8(host) }))];
    return names.every((name) => {
      const [inside, outside] = [permittedByTag.get(name.tag) ?? [], excludedByTag.get(name.tag) ?? []];
      if (inside.length + outside.length === 0) return true;
      const matches = MATCHERS[name.tag];
      // An unsupported constraint or a malformed name fails the check.
      if (!matches || isMalformed(name)) return false;
      const stepsPerByte = name.tag === DIRECTORY ? DIRECTORY_STEPS_PER_BYTE : 1;
      const isIn = ({ content }: DerValue): boolean => {
        budget.spend(COMPARISON_STEPS + stepsPerByte * (name.content.length + content.length));
        return matches(name.content, content);
      };
      const isExcluded = outside.some((base) => isIn(base) || mayStandFor(name, base));
      return !isExcluded && (inside.length === 0 || inside.some(isIn));
    });
  } catch (error) {
    if (error instanceof VaultError) throw error;
    return false;
  }
}

/** Formats a CA's constraints, such as `permitted = [example.org, 10.0.0.0/8]`. */
export function describeConstraints({ extensions }: Certificate): string {
  const constraints = extensionValue(extensions, "nameConstraints");
  const lists = constraints ? Object.entries(constraintsOf(constraints)) : [];
  const shown = lists.filter(([, bases]) => bases.length > 0);
  return shown.map(([name, bases]) => `${name} = [${bases.map(describeBase).join(", ")}]`).join(", ");
}

const PARAMETERS: Readonly<Record<number, string>> = {
  [DNS]: "dns_domains",
  [EMAIL]: "email_addresses",
  [URI]: "uri_domains",
  [ADDRESS]: "ip_ranges",
};

/** The parameters of the API that give a new CA the same constraints. There are none for directory names. */
export function constraintParameters({
  extensions,
}: Certificate): Readonly<Record<string, readonly string[]>> {
  const constraints = extensionValue(extensions, "nameConstraints");
  const lists = constraints ? Object.entries(constraintsOf(constraints)) : [];
  return Object.fromEntries(
    lists.flatMap(([kind, bases]) =>
      Object.entries(PARAMETERS).map(([tag, name]) => [
        `${kind}_${name}`,
        bases.filter((base) => base.tag === Number(tag)).map(describeBase),
      ]),
    ),
  );
}

function describeBase({ tag, content }: DerValue): string {
  if (tag === DIRECTORY) return nameText(readName(content));
  if (tag !== ADDRESS) return textOf(content, "as written");
  const half = content.length / 2;
  const bits = content
    .subarray(half)
    .reduce((sum, byte) => sum + byte.toString(2).replaceAll("0", "").length, 0);
  return `${addressText(content.subarray(0, half)) ?? "?"}/${bits}`;
}

/** Clients may disagree on the host in a malformed name. */
function isMalformed({ tag, content }: DerValue): boolean {
  const text = textOf(content);
  if (tag === EMAIL) return text.split("@").length !== 2;
  return tag === DNS && (text.startsWith(".") || text.includes(".."));
}

function constraintsOf(value: Uint8Array): { permitted: DerValue[]; excluded: DerValue[] } {
  const permitted: DerValue[] = [];
  const excluded: DerValue[] = [];
  for (const { tag, content } of derValues(derValue(value).content)) {
    const bases = [...derValues(content)].map((subtree) => derValue(subtree.content));
    (tag === PERMITTED ? permitted : excluded).push(...bases);
  }
  return { permitted, excluded };
}

/** The alternative names, and those in the subject: its own, and an email address in older certificates. */
function namesOf({ extensions, subject }: Certificate): DerValue[] {
  const alternatives = extensionValue(extensions, "subjectAltName");
  const names = alternatives ? [...derValues(derValue(alternatives).content)] : [];
  if (subject.length > 0) names.push({ tag: DIRECTORY, content: wrapped(subject) });
  if (names.some(({ tag }) => tag === EMAIL)) return names;
  const attributes = [...derValues(subject)].flatMap(({ content }) => [...derValues(content)]);
  for (const { content } of attributes) {
    const [type, address] = derValues(content);
    if (type && address && oidText(type.content) === EMAIL_ATTRIBUTE) {
      names.push({ tag: EMAIL, content: address.content });
    }
  }
  return names;
}

/** Encodes a directory name as a general name, with its sequence tag. */
function wrapped(subject: Uint8Array): Uint8Array {
  const length = subject.length;
  return Uint8Array.from([0x30, 0x84, length >>> 24, length >>> 16, length >>> 8, length, ...subject]);
}

type Matcher = (name: Uint8Array, base: Uint8Array) => boolean;

const MATCHERS: Readonly<Record<number, Matcher>> = {
  [DNS]: (name, base) => isDomainWithin(textOf(name), textOf(base)),
  [EMAIL]: (name, base) => isMailboxWithin(textOf(name, "as written"), textOf(base, "as written")),
  [URI]: (name, base) => isHostWithin(hostOf(textOf(name, "as written")), textOf(base)),
  [ADDRESS]: isAddressWithin,
  [DIRECTORY]: isNameWithin,
};

/** A wildcard such as `*.example.com` may cover an excluded name. */
function mayStandFor({ tag, content }: DerValue, base: DerValue): boolean {
  const name = textOf(content);
  return tag === DNS && name.startsWith("*.") && isDomainWithin(textOf(base.content), name.slice(2));
}

function textOf(content: Uint8Array, letters: "lower case" | "as written" = "lower case"): string {
  const text = Buffer.from(content).toString("latin1");
  return letters === "lower case" ? text.toLowerCase() : text;
}

/** Matches the domain and its subdomains, or with a leading dot only subdomains. */
function isDomainWithin(name: string, base: string): boolean {
  if (base === "") return true;
  return name === base || name.endsWith(base.startsWith(".") ? base : `.${base}`);
}

/** Hosts of URIs and mailboxes: one host, or, after a dot, all below a domain. */
function isHostWithin(host: string | undefined, base: string): boolean {
  if (host === undefined) return false;
  return base.startsWith(".") ? host.endsWith(base) : host === base;
}

function isMailboxWithin(mailbox: string, base: string): boolean {
  const at = mailbox.lastIndexOf("@");
  const baseAt = base.lastIndexOf("@");
  const host = mailbox.slice(at + 1).toLowerCase();
  if (baseAt < 0) return at > 0 && isHostWithin(host, base.toLowerCase());
  const isSameUser = mailbox.slice(0, at) === base.slice(0, baseAt);
  return isSameUser && host === base.slice(baseAt + 1).toLowerCase();
}

/** `undefined`: the URI names no host, or an address instead of one. */
function hostOf(uri: string): string | undefined {
  const [, authority = ""] = /^[a-z][a-z\d+.-]*:\/\/([^/?#]*)/i.exec(uri) ?? [];
  const host = authority.replace(/^.*@/, "").replace(/:\d*$/, "").toLowerCase();
  return host === "" || host.startsWith("[") || /^[\d.]+$/.test(host) ? undefined : host;
}

/** @param base an address and its mask */
function isAddressWithin(address: Uint8Array, base: Uint8Array): boolean {
  const { length } = address;
  if (base.length !== 2 * length) return false;
  return address.every((byte, at) => {
    const mask = base[length + at] ?? 0xff;
    return (byte & mask) === ((base[at] ?? 0) & mask);
  });
}

/** Whether the name begins as the base does, attribute by attribute. */
function isNameWithin(name: Uint8Array, base: Uint8Array): boolean {
  const parts = (der: Uint8Array) => [...derValues(derValue(der).content)].map(({ content }) => content);
  const own = parts(name);
  return parts(base).every((wanted, at) => {
    const part = own[at];
    return part !== undefined && (sameBytes(part, wanted) || comparable(part) === comparable(wanted));
  });
}

/** Equal for all encodings of a subject. */
export function canonicalSubject({ subject }: Certificate): string {
  return JSON.stringify([...derValues(subject)].map(({ content }) => comparable(content)));
}

/** Strings are compared ignoring case and repeated spaces (§7.1). */
function comparable(part: Uint8Array): string {
  return [...derValues(part)]
    .map(({ content }) => {
      const [type, value] = derValues(content);
      if (!type || !value) throw new RangeError("an attribute of a name lacks a field");
      const text = derText(value)?.trim().replaceAll(/\s+/g, " ").toLowerCase();
      return `${oidText(type.content)}=${text ?? value.content.toHex()}`;
    })
    .sort()
    .join("+");
}
