// TTLV, the encoding of KMIP: each item is a tag, a type, a length and a value, padded to eight bytes
// (KMIP 1.4 §9.1). A structure's value is the items in it.
import { setUint32At, uint32At, utf8, utf8Text } from "#lib/base/bytes.ts";
import { rejectKmip } from "./rejection.ts";

export const TYPE = {
  structure: 1,
  integer: 2,
  longInteger: 3,
  bigInteger: 4,
  enumeration: 5,
  boolean: 6,
  text: 7,
  bytes: 8,
  dateTime: 9,
  interval: 10,
} as const;

/** Lengths of the fixed-size types. */
const LENGTHS: Readonly<Record<number, number>> = {
  [TYPE.integer]: 4,
  [TYPE.longInteger]: 8,
  [TYPE.enumeration]: 4,
  [TYPE.boolean]: 8,
  [TYPE.dateTime]: 8,
  [TYPE.interval]: 4,
};

export interface Item {
  readonly tag: number;
  readonly type: number;
  /** Without padding. That of a structure is the encoding of `items`. */
  readonly value: Uint8Array;
  /** Of a structure; empty for all others. */
  readonly items: readonly Item[];
}

export const HEADER_BYTES = 8;
/** Far above any message of the specification. */
const MAX_DEPTH = 16;
const MAX_ITEMS = 20_000;
const NO_ITEMS: readonly Item[] = [];

/** An item's length with header and padding, read from its header. */
export function encodedLength(header: Uint8Array): number {
  return HEADER_BYTES + padded(uint32At(header, 4));
}

/** With headers and padding. */
export function encodedSize(content: Content): number {
  return content.reduce((sum, item) => sum + (item ? HEADER_BYTES + padded(item.value.length) : 0), 0);
}

function padded(length: number): number {
  return Math.ceil(length / 8) * 8;
}

/** @param bytes of one item; its values share their memory. @throws KmipRejection for anything else */
export function decodeItem(bytes: Uint8Array, maxItems = MAX_ITEMS): Item {
  const budget = { items: maxItems };
  const [item, ...others] = decodeItems(bytes, 0, budget);
  if (!item || others.length > 0) rejectKmip("invalidMessage", "the message is not a single TTLV item");
  return item;
}

function decodeItems(bytes: Uint8Array, depth: number, budget: { items: number }): Item[] {
  if (depth > MAX_DEPTH) rejectKmip("invalidMessage", `items are nested deeper than ${MAX_DEPTH}`);
  const items: Item[] = [];
  for (let at = 0; at < bytes.length;) {
    if (--budget.items < 0) rejectKmip("invalidMessage", `the message has more than ${MAX_ITEMS} items`);
    if (bytes.length - at < HEADER_BYTES) rejectKmip("invalidMessage", "an item is truncated");
    const tagAndType = uint32At(bytes, at);
    const [tag, type] = [Math.floor(tagAndType / 256), tagAndType % 256];
    const length = uint32At(bytes, at + 4);
    const begin = at + HEADER_BYTES;
    const end = begin + length;
    if (end > bytes.length) rejectKmip("invalidMessage", "an item is longer than its enclosing structure");
    if (type < TYPE.structure || type > TYPE.interval || (LENGTHS[type] ?? length) !== length)
      rejectKmip("invalidMessage", `an item of type ${type} cannot be ${length} bytes long`);
    const value = bytes.subarray(begin, end);
    const inner = type === TYPE.structure ? decodeItems(value, depth + 1, budget) : NO_ITEMS;
    items.push({ tag, type, value, items: inner });
    at = begin + padded(length);
  }
  return items;
}

export function encodeItem(item: Item): Uint8Array {
  return encodeItems([item]);
}

function encodeItems(items: readonly Item[]): Uint8Array {
  const bytes = new Uint8Array(encodedSize(items));
  let at = 0;
  for (const { tag, type, value } of items) {
    setUint32At(bytes, at, tag * 256 + type);
    setUint32At(bytes, at + 4, value.length);
    bytes.set(value, at + HEADER_BYTES);
    at += HEADER_BYTES + padded(value.length);
  }
  return bytes;
}

/** What a structure holds. `undefined` stands for an optional item that is absent. */
export type Content = readonly (Item | undefined)[];

/** Creates items by the names of their tags. */
export function itemMaker<Tags extends Readonly<Record<string, number>>>(tags: Tags) {
  type Tag = keyof Tags & string;
  const make = (tag: Tag, type: number, value: Uint8Array, items = NO_ITEMS): Item => ({
    tag: tags[tag] as number,
    type,
    value,
    items,
  });
  return {
    structure(tag: Tag, ...content: Content): Item {
      const items = content.filter((item) => item !== undefined);
      return make(tag, TYPE.structure, encodeItems(items), items);
    },
    integer: (tag: Tag, value: number) => make(tag, TYPE.integer, uint32(value)),
    enumeration: (tag: Tag, value: number) => make(tag, TYPE.enumeration, uint32(value)),
    interval: (tag: Tag, seconds: number) => make(tag, TYPE.interval, uint32(seconds)),
    boolean: (tag: Tag, value: boolean) => make(tag, TYPE.boolean, int64(value ? 1 : 0)),
    text: (tag: Tag, value: string) => make(tag, TYPE.text, utf8(value)),
    bytes: (tag: Tag, value: Uint8Array) => make(tag, TYPE.bytes, value),
    /** @param seconds since the epoch */
    dateTime: (tag: Tag, seconds: number) => make(tag, TYPE.dateTime, int64(seconds)),
  };
}

function uint32(value: number): Uint8Array {
  const bytes = new Uint8Array(4);
  setUint32At(bytes, 0, value);
  return bytes;
}

function int64(value: number): Uint8Array {
  const bytes = new Uint8Array(8);
  new DataView(bytes.buffer).setBigInt64(0, BigInt(value));
  return bytes;
}

/** The same value under another tag. */
export function retagged(item: Item, tag: number): Item {
  return { ...item, tag };
}

export function sameValue(a: Item, b: Item): boolean {
  // A search can compare 50 MB with one object, which blocks too long in a loop.
  return a.type === b.type && a.value.length === b.value.length && Buffer.compare(a.value, b.value) === 0;
}

/** An integer, enumeration, interval, boolean or date. @throws KmipRejection for anything else */
export function numberIn({ type, value }: Item): number {
  if (type === TYPE.integer) return uint32At(value, 0) | 0;
  if (value.length === 4) return uint32At(value, 0);
  if (LENGTHS[type] !== 8) rejectKmip("invalidField", "expected a number, but got another type");
  const number = Number(new DataView(value.buffer, value.byteOffset, 8).getBigInt64(0));
  return Number.isSafeInteger(number) ? number : rejectKmip("invalidField", "a number is out of range");
}

/** @throws KmipRejection for anything but text */
export function textIn({ type, value }: Item): string {
  if (type !== TYPE.text) rejectKmip("invalidField", "expected a text string, but got another type");
  try {
    return utf8Text(value);
  } catch {
    return rejectKmip("invalidField", "a text string is not valid UTF-8");
  }
}
