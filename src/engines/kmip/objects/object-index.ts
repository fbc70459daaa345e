// Storage keys of a scope's objects, their index entries and their name claims.
import { encodeItem, TYPE } from "#integrations/kmip/message/ttlv.ts";
import { item } from "#integrations/kmip/message/vocabulary.ts";
import { concatBytes, utf8 } from "#lib/base/bytes.ts";
import { sha256Prefix } from "#lib/crypto/sha256.ts";
import { type Attribute, type Attributes, isCustom } from "./attributes.ts";
import type { ManagedObject } from "./managed-object.ts";

/** The attributes that clients search by. */
const INDEXED: ReadonlySet<string> = new Set(["Name", "Object Group", "Alternative Name"]);
const HASH_BYTES = 16;
const OBJECTS = "object/";

/** An imported object may have any id. */
export function objectKey(id: string): string {
  return OBJECTS + encodeURIComponent(id);
}

/** PyKMIP gives these names to every object that is registered without one. Others send "". */
const DEFAULT_NAME =
  /^(?:(?:Symmetric|Public|Private|Split) Key|Secret Data|Opaque Object|(?:X\.509 )?Certificate)?$/;

export function isDefaultName({ value }: Attribute): boolean {
  const text = value.items.find(({ type }) => type === TYPE.text);
  return DEFAULT_NAME.test(new TextDecoder().decode(text?.value));
}

/** The index has a name as its client encoded it, and the two fields may come in either order. */
export function spellingsOf(attribute: Attribute): Attributes {
  const { name, value } = attribute;
  if (isCustom(name) || value.items.length !== 2) return [attribute];
  return [attribute, { ...attribute, value: item.structure("attributeValue", ...value.items.toReversed()) }];
}

function isIndexed({ name }: Attribute): boolean {
  return INDEXED.has(name) || isCustom(name);
}

/** The index can find neither a range of dates nor a name without its type. */
function isExact({ name, value }: Attribute): boolean {
  return value.type !== TYPE.dateTime && (isCustom(name) || value.items.length !== 1);
}

function indexFolder({ name, value }: Attribute): string {
  const described = encodeItem(value);
  const hashed = concatBytes(utf8(`${name}\n`), described);
  return `index/${sha256Prefix(hashed, HASH_BYTES).toHex()}/`;
}

export function indexKey(attribute: Attribute, id: string): string {
  return indexFolder(attribute) + encodeURIComponent(id);
}

/** Written whenever an object takes the name. Only the index says who has it now. */
export function claimKey(name: Attribute): string {
  return `claim/${indexFolder(name)}last`;
}

/** Replaces more than `MAX_CLAIMS` claims, which could make a full batch too large for one log entry. */
export const CLAIM_OF_ALL_NAMES = "claim/all";
export const MAX_CLAIMS = 100;

export function indexKeys({ id, attributes }: ManagedObject): string[] {
  const keys = attributes.filter(isIndexed).map((one) => indexKey(one, id));
  return [...new Set(keys)];
}

/** The criterion whose index a search lists. A name has the fewest entries. */
export function indexedIn(criteria: Attributes): Attribute | undefined {
  const usable = criteria.filter((one) => isIndexed(one) && isExact(one));
  return usable.find((one) => one.name === "Name" && !isDefaultName(one)) ?? usable[0];
}

export function foldersOf(indexed: Attribute | undefined): string[] {
  return indexed ? spellingsOf(indexed).map(indexFolder) : [OBJECTS];
}
