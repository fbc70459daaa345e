// Alternative names of a certificate's subject (RFC 5280 §4.2.1.6).
import { utf8 } from "#lib/base/bytes.ts";
import { type Extension, extensionValue } from "./certificate.ts";
import { derText, derValue, derValues, oidText } from "./der.ts";
import { addressText } from "./ip-address.ts";
import { explicit, implicit, objectId, sequence, utf8String, writeDer } from "./write-der.ts";

/** A name of a type that only some programs know, such as a user principal name. */
export interface OtherName {
  readonly oid: string;
  readonly value: string;
}

export interface SubjectNames {
  readonly dns: readonly string[];
  readonly emails: readonly string[];
  readonly uris: readonly string[];
  /** Four or sixteen bytes each. */
  readonly addresses: readonly Uint8Array[];
  readonly others: readonly OtherName[];
  /** Names of other types, which are only counted. */
  readonly unknown: number;
}

export const NO_NAMES: SubjectNames = {
  dns: [],
  emails: [],
  uris: [],
  addresses: [],
  others: [],
  unknown: 0,
};

const OTHER = 0xa0;
const EMAIL = 1;
const DNS = 2;
const URI = 6;
const ADDRESS = 7;

/** DER of the extension's value; `undefined`: there are no names. */
export function writeSubjectNames(names: SubjectNames): Uint8Array | undefined {
  const parts = [
    ...names.dns.map((name) => implicit(DNS, utf8(name))),
    ...names.emails.map((name) => implicit(EMAIL, utf8(name))),
    ...names.addresses.map((address) => implicit(ADDRESS, address)),
    ...names.uris.map((name) => implicit(URI, utf8(name))),
    ...names.others.map(({ oid, value }) => writeDer(OTHER, objectId(oid), explicit(0, utf8String(value)))),
  ];
  return parts.length === 0 ? undefined : sequence(...parts);
}

/** A URI name, for a distribution point or authority information access. */
export function writeUri(uri: string): Uint8Array {
  return implicit(URI, utf8(uri));
}

/** The names among the extensions of a certificate or request. @throws RangeError */
export function subjectNamesOf(extensions: readonly Extension[]): SubjectNames {
  const value = extensionValue(extensions, "subjectAltName");
  return value ? readSubjectNames(value) : NO_NAMES;
}

/** @param value of the extension. @throws RangeError */
export function readSubjectNames(value: Uint8Array): SubjectNames {
  const found = {
    dns: [] as string[],
    emails: [] as string[],
    uris: [] as string[],
    addresses: [] as Uint8Array[],
    others: [] as OtherName[],
    unknown: 0,
  };
  for (const { tag, content } of derValues(derValue(value).content)) {
    const text = () => Buffer.from(content).toString("latin1");
    if (tag === (0x80 | DNS)) found.dns.push(text());
    else if (tag === (0x80 | EMAIL)) found.emails.push(text());
    else if (tag === (0x80 | URI)) found.uris.push(text());
    else if (tag === (0x80 | ADDRESS) && addressText(content) !== undefined) found.addresses.push(content);
    else if (tag === OTHER) found.others.push(otherNameOf(content));
    else found.unknown++;
  }
  return found;
}

function otherNameOf(content: Uint8Array): OtherName {
  const [type, value] = derValues(content);
  if (!type || !value) throw new RangeError("another name lacks a field");
  return { oid: oidText(type.content), value: derText(derValue(value.content)) ?? "" };
}
