// Distinguished names (RFC 5280 §4.1.2.4).
import { type DerValue, derText, derValue, derValues, oidText } from "./der.ts";
import { ia5String, objectId, sequence, setOf, TAGS, utf8String, writeDer } from "./write-der.ts";

export const ATTRIBUTES = {
  common_name: "2.5.4.3",
  serial_number: "2.5.4.5",
  country: "2.5.4.6",
  locality: "2.5.4.7",
  province: "2.5.4.8",
  street_address: "2.5.4.9",
  organization: "2.5.4.10",
  ou: "2.5.4.11",
  postal_code: "2.5.4.17",
  user_ids: "0.9.2342.19200300.100.1.1",
} as const;

export interface NameAttribute {
  /** Object identifier with dots. */
  readonly type: string;
  readonly value: string;
}

const EMAIL_ADDRESS = "1.2.840.113549.1.9.1";
const DOMAIN_COMPONENT = "0.9.2342.19200300.100.1.25";
const PRINTABLE = /^[A-Za-z0-9 '()+,\-./:=?]*$/;

/** DER of a name with one attribute after another. */
export function writeName(attributes: readonly NameAttribute[]): Uint8Array {
  return sequence(
    ...attributes.map(({ type, value }) => setOf(sequence(objectId(type), stringFor(type, value)))),
  );
}

function stringFor(type: string, value: string): Uint8Array {
  if (type === EMAIL_ADDRESS || type === DOMAIN_COMPONENT) return ia5String(value);
  return PRINTABLE.test(value)
    ? writeDer(TAGS.printableString, new TextEncoder().encode(value))
    : utf8String(value);
}

/** @param der of the name. @throws RangeError */
export function readName(der: Uint8Array): NameAttribute[] {
  return attributesIn(derValue(der).content);
}

/** @param content of the name's DER. @throws RangeError */
export function attributesIn(content: Uint8Array): NameAttribute[] {
  return [...derValues(content)]
    .flatMap((set) => [...derValues(set.content)])
    .map((attribute) => attributeOf([...derValues(attribute.content)]));
}

function attributeOf([type, value]: readonly DerValue[]): NameAttribute {
  if (!type || !value) throw new RangeError("an attribute of a name lacks a field");
  return { type: oidText(type.content), value: derText(value) ?? "" };
}

/** All values of one attribute. */
export function valuesOf(name: readonly NameAttribute[], attribute: keyof typeof ATTRIBUTES): string[] {
  return name.filter(({ type }) => type === ATTRIBUTES[attribute]).map(({ value }) => value);
}

const SHORT: Readonly<Record<string, string>> = {
  [ATTRIBUTES.common_name]: "CN",
  [ATTRIBUTES.serial_number]: "SERIALNUMBER",
  [ATTRIBUTES.country]: "C",
  [ATTRIBUTES.locality]: "L",
  [ATTRIBUTES.province]: "ST",
  [ATTRIBUTES.street_address]: "STREET",
  [ATTRIBUTES.organization]: "O",
  [ATTRIBUTES.ou]: "OU",
  [ATTRIBUTES.postal_code]: "POSTALCODE",
};

/** Formats a name with the last attribute first (RFC 4514 §2.1). */
export function nameText(name: readonly NameAttribute[]): string {
  const parts = name.map(
    ({ type, value }) => `${SHORT[type] ?? type}=${value.replaceAll(/[\\",+;<>]/g, "\\$&")}`,
  );
  return parts.reverse().join(",");
}
