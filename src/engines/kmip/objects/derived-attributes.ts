// Attributes that follow from an object's content, and so are not stored (KMIP 1.4 §3.8, §3.17).
import type { Version } from "#integrations/kmip/message/messages.ts";
import { rejectKmip } from "#integrations/kmip/message/rejection.ts";
import { type Item, sameValue } from "#integrations/kmip/message/ttlv.ts";
import { find, item, KEY_FORMAT, numberOf, TAG } from "#integrations/kmip/message/vocabulary.ts";
import { sha256 } from "#lib/crypto/sha256.ts";
import { type Attributes, firstValue, isProtection, withValue } from "./attributes.ts";
import { embeddedIn, type ManagedObject } from "./managed-object.ts";
import { DEFAULT_POLICY } from "./supported-attributes.ts";

const DEFAULTS: Readonly<Record<string, Item>> = {
  Extractable: item.boolean("attributeValue", true),
  Sensitive: item.boolean("attributeValue", false),
  "Operation Policy Name": DEFAULT_POLICY,
};
export const DERIVED: readonly string[] = ["Certificate Type", "Digest", ...Object.keys(DEFAULTS)];

const SHA_256 = 6;
/** In 1.0 a Digest has no Key Format Type, and PyKMIP cannot parse a response with such a Digest. */
const DIGEST_SINCE = 1;
/** Not Secret Data: the digest of a password would let a client without Get guess it. */
const KEYS: readonly number[] = [TAG.symmetricKey, TAG.privateKey, TAG.publicKey];

/** A value that a client has stored takes precedence. */
export function withDerived({ attributes, body }: ManagedObject, version: Version): Attributes {
  const derived = {
    "Certificate Type": find(body, "certificateType"),
    Digest: body && version >= DIGEST_SINCE ? digestOf(body) : undefined,
  };
  return withMissing(attributes, derived);
}

/** Defaults are only searched, not returned: older clients cannot parse these attributes. */
export function searchedAttributes(object: ManagedObject): Attributes {
  const protections = new Map(
    embeddedIn(object.body)
      .filter(isProtection)
      .map(({ name, value }) => [name, value]),
  );
  const all = [...protections].reduce(
    (known, [name, value]) => withValue(known, name, value),
    withDerived(object, 4),
  );
  return withMissing(all, DEFAULTS);
}

function withMissing(attributes: Attributes, values: Readonly<Record<string, Item | undefined>>): Attributes {
  return Object.entries(values).reduce(
    (all, [name, value]) => (value && !firstValue(all, name) ? withValue(all, name, value) : all),
    attributes,
  );
}

/** A Digest with another hash or key format, or of a wrapped key, cannot be checked. @throws KmipRejection */
export function requireTrueDigest(attributes: Attributes, body: Item): void {
  const given = attributes.filter(({ name }) => name === "Digest");
  if (given.length === 0 || find(find(body, "keyBlock"), "keyWrappingData")) return;
  const own = digestOf(body);
  const expected = find(own, "digestValue");
  if (!expected) return;
  const format = numberOf(own, "keyFormatType");
  for (const { value } of given) {
    const isComparable =
      numberOf(value, "hashingAlgorithm") === SHA_256 &&
      (numberOf(value, "keyFormatType") ?? format) === format;
    if (isComparable && !sameValue(find(value, "digestValue") ?? expected, expected))
      rejectKmip("invalidField", "Digest does not match the object");
  }
}

function digestOf(body: Item): Item | undefined {
  const block = KEYS.includes(body.tag) ? find(body, "keyBlock") : undefined;
  const content = find(find(block, "keyValue"), "keyMaterial") ?? find(body, "certificateValue");
  // Only byte strings: a transparent key is a structure.
  if (!content || content.items.length > 0) return undefined;
  return item.structure(
    "attributeValue",
    item.enumeration("hashingAlgorithm", SHA_256),
    item.bytes("digestValue", sha256(content.value)),
    find(block, "keyFormatType") ?? item.enumeration("keyFormatType", KEY_FORMAT.raw),
  );
}
