// Attributes of managed objects (KMIP 1.4 §3): a name, a value, and an index if the name repeats.
import { rejectKmip } from "#integrations/kmip/message/rejection.ts";
import { type Item, numberIn, retagged, sameValue, TYPE, textIn } from "#integrations/kmip/message/ttlv.ts";
import { find, findAll, item, need, numberOf, TAG } from "#integrations/kmip/message/vocabulary.ts";

export interface Attribute {
  readonly name: string;
  readonly index: number;
  /** Tagged as a value, whatever the attribute. */
  readonly value: Item;
}
export type Attributes = readonly Attribute[];

/** An object may have several of these, and of all custom ones. */
const REPEATED: ReadonlySet<string> = new Set([
  "Name",
  "Alternative Name",
  "Object Group",
  "Link",
  "Application Specific Information",
  "Cryptographic Parameters",
]);
/** The server alone sets these. */
const OF_SERVER: ReadonlySet<string> = new Set([
  "Unique Identifier",
  "Object Type",
  "State",
  "Initial Date",
  "Destroy Date",
  "Compromise Date",
  "Last Change Date",
]);
/** These record facts (KMIP 1.4 §3.17, §3.31). A client can set them only on an object that it supplies. */
const RECORDED: ReadonlySet<string> = new Set(["Digest", "Revocation Reason"]);
const MAX_NAME = 256;
const MAX_ATTRIBUTES = 1000;
/** Leaves room for those that the server adds. */
const MAX_OF_OBJECT = 900;
const MAX_OBJECT_KIB = 512;

/** These dates change what an object may do once they have passed. */
export const LIFECYCLE_DATES: ReadonlySet<string> = new Set([
  "Activation Date",
  "Deactivation Date",
  "Process Start Date",
  "Protect Stop Date",
]);
const NUMBERS: ReadonlySet<string> = new Set([
  ...LIFECYCLE_DATES,
  ...["Cryptographic Algorithm", "Cryptographic Length", "Cryptographic Usage Mask", "State", "Initial Date"],
]);

export function sizeOf(attributes: Attributes): number {
  return attributes.reduce((sum, { name, value }) => sum + name.length + value.value.length, 0);
}

/**
 * One object that cannot be evaluated would fail every search in its scope.
 * @param added those that the request sets @throws KmipRejection
 */
export function requireStorable(all: Attributes, added: Attributes = all): void {
  if (all.length > MAX_OF_OBJECT || sizeOf(all) > MAX_OBJECT_KIB * 1024)
    rejectKmip(
      "invalidField",
      `an object can have at most ${MAX_OF_OBJECT} attributes, of ${MAX_OBJECT_KIB} KiB in total`,
    );
  for (const { name, value } of added.filter((one) => NUMBERS.has(one.name)))
    if (!isNumber(value)) rejectKmip("invalidField", `${name} has the wrong type or is out of range`);
}

function isNumber(value: Item): boolean {
  // `numberIn` takes any four bytes, since stored objects may have them.
  if (value.type === TYPE.text || value.type === TYPE.bytes || value.type === TYPE.boolean) return false;
  try {
    numberIn(value);
    return true;
  } catch {
    return false;
  }
}

export function isCustom(name: string): boolean {
  return /^[xy]-/.test(name);
}

export function isRepeated(name: string): boolean {
  return REPEATED.has(name) || isCustom(name);
}

export function isSettable({ name }: Pick<Attribute, "name">): boolean {
  return !OF_SERVER.has(name);
}

/** @throws KmipRejection for an attribute that clients may not set */
export function requireSettable(attribute: Pick<Attribute, "name">): void {
  if (!isSettable(attribute) || RECORDED.has(attribute.name))
    rejectKmip("permissionDenied", `only the server can set ${attribute.name}`);
}

/** Parses a request's attributes. Missing indexes follow from the order. */
export function attributesIn(structure: Item | undefined): Attributes {
  if (findAll(structure, "attribute").length > MAX_ATTRIBUTES)
    rejectKmip("invalidField", `at most ${MAX_ATTRIBUTES} attributes`);
  return storedAttributesIn(structure);
}

export function storedAttributesIn(structure: Item | undefined): Attributes {
  const found = findAll(structure, "attribute");
  const counts = new Map<string, number>();
  return found.map((one) => {
    const name = textIn(need(one, "attributeName"));
    if (name === "" || name.length > MAX_NAME)
      rejectKmip("invalidField", "an attribute name is empty or longer than 256 characters");
    const count = counts.get(name) ?? 0;
    counts.set(name, count + 1);
    return { name, index: numberOf(one, "attributeIndex") ?? count, value: need(one, "attributeValue") };
  });
}

/** Storage omits index 0, so that instance must come first. A repeated single value is kept once. */
export function withUniqueIndexes(attributes: Attributes): Attributes {
  return [...Map.groupBy(attributes, ({ name }) => name)].flatMap(([name, all]) => {
    if (!isRepeated(name) && name !== "Digest") return all.slice(0, 1);
    const sorted = all.toSorted((a, b) => a.index - b.index);
    const isUnique = sorted.every(({ index }, at) => index > (sorted[at - 1]?.index ?? -1));
    return isUnique ? sorted : sorted.map((one, index) => ({ ...one, index }));
  });
}

export function attributeItem({ name, index, value }: Attribute): Item {
  return item.structure(
    "attribute",
    item.text("attributeName", name),
    index > 0 ? item.integer("attributeIndex", index) : undefined,
    value,
  );
}

export function firstValue(attributes: Attributes, name: string): Item | undefined {
  return attributes.find((one) => one.name === name)?.value;
}

export function numberValue(attributes: Attributes, name: string): number | undefined {
  const value = firstValue(attributes, name);
  return value && numberIn(value);
}

/** Replaces all values of this name. */
export function withValue(attributes: Attributes, name: string, value: Item): Attributes {
  const others = attributes.filter((one) => one.name !== name);
  return [...others, { name, index: 0, value: retagged(value, TAG.attributeValue) }];
}

export function withDate(attributes: Attributes, name: string, seconds: number): Attributes {
  return withValue(attributes, name, item.dateTime("attributeValue", seconds));
}

export function without(attributes: Attributes, name: string): Attributes {
  return attributes.filter((one) => one.name !== name);
}

/** @returns also the added attribute with its index. @throws KmipRejection if it cannot repeat */
export function withAdded(attributes: Attributes, added: Attribute): { all: Attributes; added: Attribute } {
  const indexes = attributes.filter(({ name }) => name === added.name).map(({ index }) => index);
  if (indexes.length > 0 && !isRepeated(added.name))
    rejectKmip(
      "illegalOperation",
      `the object already has the attribute ${added.name}: use Modify Attribute`,
    );
  const placed = { ...added, index: Math.max(-1, ...indexes) + 1 };
  return { all: [...attributes, placed], added: placed };
}

/** @param change `undefined` deletes. @throws KmipRejection when there is no such attribute */
export function withChanged(
  attributes: Attributes,
  { name, index }: Pick<Attribute, "name" | "index">,
  change: Item | undefined,
): { all: Attributes; before: Attribute } {
  const at = attributes.findIndex((one) => one.name === name && one.index === index);
  const before = attributes[at] ?? rejectKmip("itemNotFound", "the object has no such attribute");
  requireChangeable(before, change);
  return { all: attributes.toSpliced(at, 1, ...(change ? [{ name, index, value: change }] : [])), before };
}

/** The values with which these attributes keep an object on the server (KMIP 1.4 §3.48, §3.50). */
const PROTECTIONS: ReadonlyMap<string, boolean> = new Map([
  ["Extractable", false],
  ["Sensitive", true],
]);

/** Whether it forbids Get. A value of the wrong type counts as forbidding. */
export function isProtection({ name, value }: Attribute): boolean {
  if (!PROTECTIONS.has(name)) return false;
  return value.type !== TYPE.boolean || value.value.some((byte) => byte !== 0) === PROTECTIONS.get(name);
}

/** KMIP 1.4 lets no client modify or delete these (§3.4, §3.5, §3.19). Usage Limits denies Encrypt. */
const READ_ONLY: ReadonlySet<string> = new Set([
  "Cryptographic Algorithm",
  "Cryptographic Length",
  "Cryptographic Usage Mask",
  "Usage Limits",
]);

function requireChangeable(before: Attribute, change: Item | undefined): void {
  if (change && sameValue(before.value, change)) return;
  if (READ_ONLY.has(before.name) || isProtection(before))
    rejectKmip("permissionDenied", `the ${before.name} attribute of this object cannot be changed`);
}

/** The value of a linked object. @param type of the link, as the specification numbers them */
export function linkTo(type: number, id: string): Item {
  return item.structure(
    "attributeValue",
    item.enumeration("linkType", type),
    item.text("linkedObjectIdentifier", id),
  );
}

export function hasLink(value: Item, type: number): boolean {
  return numberOf(value, "linkType") === type && find(value, "linkedObjectIdentifier") !== undefined;
}
