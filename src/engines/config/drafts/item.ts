// A namespace's items, in written order. Formats other than properties have a single item.
import { utf8Text } from "#lib/base/bytes.ts";
import { RawJson } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { textMap } from "#sdk/logical/fields/collections.ts";
import type { Field } from "#sdk/logical/fields/field.ts";
import { CONTENT, type Format, requireFormat } from "../namespaces/format.ts";

export interface Item {
  readonly key: string;
  readonly value: string;
  readonly comment?: string;
}

const MAX_ITEMS = 10_000;
const MAX_KEY_LETTERS = 256;
/** Includes comments. A release must fit into one log entry. */
const MAX_BYTES = 512 * 1024;
// biome-ignore lint/suspicious/noControlCharactersInRegex: they are what is refused
const UNUSABLE = /[\u0000-\u001f\u007f]|^\s|\s$/u;

/** @throws VaultError invalid_request naming the limit, never a value */
export async function requireItems(format: Format, items: readonly Item[]): Promise<void> {
  if (items.length > MAX_ITEMS) throwInvalid(`items: at most ${MAX_ITEMS} in a namespace`);
  let bytes = 0;
  for (const { key, value, comment = "" } of items) {
    if (key === "") throwInvalid("items: a name is empty");
    if (key.length > MAX_KEY_LETTERS) throwInvalid(`items: a name has at most ${MAX_KEY_LETTERS} characters`);
    if (UNUSABLE.test(key))
      throwInvalid("items: a name contains control characters, or leading or trailing whitespace");
    bytes += Buffer.byteLength(key) + Buffer.byteLength(value) + Buffer.byteLength(comment);
  }
  if (bytes > MAX_BYTES)
    throwInvalid(`items: a namespace has at most ${MAX_BYTES / 1024} KiB, and these have more`);
  if (format === "properties") return;
  const [content] = items;
  if (items.length > 1 || (content && content.key !== CONTENT))
    throwInvalid(`items: a namespace of the format ${format} has one item, ${CONTENT}, with its whole text`);
  if (content) await requireFormat(format, content.value);
}

export function valuesOf(items: readonly Item[]): Record<string, string> {
  return Object.fromEntries(items.map(({ key, value }) => [key, value]));
}

/** Null removes an item. */
export type ItemChanges = ReadonlyMap<string, string | null>;

/** @returns the items in order, new ones last */
export function withChanges(items: readonly Item[], changes: ItemChanges): readonly Item[] {
  const known = new Set(items.map(({ key }) => key));
  const kept = items.flatMap((item) => {
    const value = changes.get(item.key);
    return value === null ? [] : [value === undefined ? item : { ...item, value }];
  });
  const added = [...changes].flatMap(([key, value]) =>
    known.has(key) || value === null ? [] : [{ key, value }],
  );
  return [...kept, ...added];
}

export interface ItemDifference {
  readonly added: Readonly<Record<string, string>>;
  readonly changed: Readonly<Record<string, { readonly before: string; readonly after: string }>>;
  readonly removed: Readonly<Record<string, string>>;
}

export function compareItems(before: readonly Item[], after: readonly Item[]): ItemDifference {
  const old = new Map(before.map(({ key, value }) => [key, value]));
  const now = new Map(after.map(({ key, value }) => [key, value]));
  const changed = [...now].flatMap(([key, value]) => {
    const earlier = old.get(key);
    return earlier === undefined || earlier === value
      ? []
      : [[key, { before: earlier, after: value }] as const];
  });
  return {
    added: Object.fromEntries([...now].filter(([key]) => !old.has(key))),
    changed: Object.fromEntries(changed),
    removed: Object.fromEntries([...old].filter(([key]) => !now.has(key))),
  };
}

/** Comments and order count too. */
export function areSame(a: readonly Item[], b: readonly Item[]): boolean {
  return (
    a.length === b.length &&
    a.every(({ key, value, comment }, at) => {
      const other = b[at];
      return key === other?.key && value === other.value && comment === other.comment;
    })
  );
}

/** Values by name, from an object or a list of `name=value`. Numbers keep their digits; null removes. */
export function itemChanges(description: string): Field<ItemChanges> {
  const pairs = textMap(description);
  return {
    type: "object",
    description,
    expected: "a map of strings, numbers and booleans; use dots in names instead of nested maps: db.url",
    parse(parameter) {
      const isObject = parameter instanceof RawJson && utf8Text(parameter.bytes.subarray(0, 1)) === "{";
      if (isObject) return changesIn(JSON.parse(utf8Text(parameter.bytes), numbersAsWritten));
      const values = pairs.parse(parameter);
      return values && new Map(Object.entries(values));
    },
  };
}

/** `1.10` and numbers of many digits stay as they are. */
function numbersAsWritten(_name: string, value: unknown, context?: { source?: string }): unknown {
  return typeof value === "number" ? (context?.source ?? value) : value;
}

function changesIn(object: Readonly<Record<string, unknown>>): ItemChanges | undefined {
  const changes = new Map<string, string | null>();
  for (const [key, value] of Object.entries(object)) {
    if (typeof value === "object" && value !== null) return undefined;
    changes.set(key, value === null ? null : String(value));
  }
  return changes;
}
