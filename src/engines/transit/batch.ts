// Parses batch items with the fields of a single request. A wrong type rejects the whole request, since its
// item cannot get a result; other errors are reported per item.
import { utf8 } from "#lib/base/bytes.ts";
import { RawJson } from "#lib/base/json/raw-json.ts";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { nextSlice } from "#sdk/framework/time-slices.ts";
import type { Field, Fields, FieldValues } from "#sdk/logical/fields/field.ts";
import { json } from "#sdk/logical/fields/scalars.ts";

export const batchField = json("List of items, each with its own parameters.");

export interface BatchItem<F extends Fields> {
  readonly values: FieldValues<F>;
  readonly problem: string | undefined;
  /** The client's label for the item, echoed in its result. */
  readonly reference: RawJson | undefined;
}

const QUOTE = 0x22;
const BYTES_PER_TURN = 512 * 1024;
/** A larger batch waits for its first slice too, because hundreds can arrive in one turn. */
const SMALL_BATCH_BYTES = 16 * 1024;

export class BatchReader<F extends Fields> {
  readonly #fields: readonly (readonly [string, Field<unknown>])[];
  readonly #reader: ObjectListReader<string>;

  constructor(fields: F) {
    this.#fields = Object.entries(fields);
    this.#reader = new ObjectListReader([...Object.keys(fields), "reference"]);
  }

  /** Decodes a large batch in slices. */
  read(batch: RawJson): MaybePromise<BatchItem<F>[]> {
    if (batch.bytes[0] !== OPEN_LIST) throw rejection("expected a list of objects");
    const items: BatchItem<F>[] = [];
    const readFrom = (start: number): MaybePromise<BatchItem<F>[]> => {
      const next = this.#reader.read(batch, start, (members) => {
        if (!members) throw rejection(`expected an object in [${items.length}]`);
        items.push(this.#item(members, items.length));
      });
      if (next !== undefined) return nextSlice().then(() => readFrom(next));
      return items.length > 0 ? items : throwInvalid("missing batch input to process");
    };
    return batch.bytes.length > SMALL_BATCH_BYTES ? nextSlice().then(() => readFrom(1)) : readFrom(1);
  }

  #item(members: ObjectMembers<string>, at: number): BatchItem<F> {
    const values: Record<string, unknown> = {};
    let problem: string | undefined;
    for (const [name, field] of this.#fields) {
      const member = members[name];
      if (!member) continue;
      const value = field.parse(member);
      if (value !== undefined) values[name] = value;
      else if (isText(member)) problem ??= `${name}: expected ${field.expected}`;
      else throw rejection(`expected ${field.expected} in [${at}].${name}`);
    }
    return { values: values as FieldValues<F>, problem, reference: referenceOf(members, at) };
  }
}

/** Invalid base64 in a string is an error of the item, not of the request. */
function isText({ bytes }: RawJson): boolean {
  return bytes[0] === QUOTE;
}

function referenceOf({ reference }: ObjectMembers<string>, at: number): RawJson | undefined {
  if (!reference || reference.isNull) return undefined;
  if (reference.bytes[0] !== QUOTE) throw rejection(`expected a string in [${at}].reference`);
  return reference;
}

function rejection(what: string): VaultError {
  return new VaultError("invalid_request", `failed to parse batch input: ${what}`);
}

const COMMA = 0x2c;
const COLON = 0x3a;
const OPEN_LIST = 0x5b;
const BACKSLASH = 0x5c;
const CLOSE_LIST = 0x5d;
const OPEN_OBJECT = 0x7b;
const CLOSE_OBJECT = 0x7d;
const SPACE = 0x20;

/** Members by name. Of duplicates the last one counts. */
type ObjectMembers<Name extends string> = { [N in Name]?: RawJson };

/** Reads lists of objects. Members with other names are skipped. */
class ObjectListReader<Name extends string> {
  readonly #names: readonly { name: Name; bytes: Uint8Array }[];

  constructor(names: readonly Name[]) {
    this.#names = names.map((name) => ({ name, bytes: utf8(name) }));
  }

  /**
   * Reads one slice of a list.
   * @param take gets `undefined` for an element that is not an object, and must throw then
   * @returns the offset of the next slice; `undefined`: the list has ended
   */
  read(
    { bytes }: RawJson,
    start: number,
    take: (members: ObjectMembers<Name> | undefined) => void,
  ): number | undefined {
    let at = skipSpace(bytes, start);
    while (at < bytes.length && bytes[at] !== CLOSE_LIST) {
      if (at - start > BYTES_PER_TURN) return at;
      if (bytes[at] !== OPEN_OBJECT) take(undefined);
      const members: ObjectMembers<Name> = {};
      at = skipSpace(bytes, this.#readObject(bytes, at, members));
      take(members);
      if (bytes[at] === COMMA) at = skipSpace(bytes, at + 1);
    }
    return undefined;
  }

  /** @returns the offset after the object */
  #readObject(bytes: Uint8Array, start: number, into: ObjectMembers<Name>): number {
    let at = skipSpace(bytes, start + 1);
    while (at < bytes.length && bytes[at] !== CLOSE_OBJECT) {
      const nameEnd = skipString(bytes, at);
      const name = this.#nameAt(bytes, at + 1, nameEnd - 1);
      at = skipSpace(bytes, nameEnd);
      const from = skipSpace(bytes, bytes[at] === COLON ? at + 1 : at);
      at = skipValue(bytes, from);
      if (name !== undefined) into[name] = new RawJson(bytes.subarray(from, at));
      at = skipSpace(bytes, at);
      if (bytes[at] === COMMA) at = skipSpace(bytes, at + 1);
    }
    return at + 1;
  }

  #nameAt(bytes: Uint8Array, start: number, end: number): Name | undefined {
    for (const { name, bytes: wanted } of this.#names) {
      if (wanted.length !== end - start) continue;
      let i = 0;
      while (i < wanted.length && wanted[i] === bytes[start + i]) i++;
      if (i === wanted.length) return name;
    }
    return undefined;
  }
}

function skipSpace(bytes: Uint8Array, start: number): number {
  let at = start;
  while ((bytes[at] ?? QUOTE) <= SPACE) at++;
  return at;
}

function skipString(bytes: Uint8Array, start: number): number {
  let at = start + 1;
  while (at < bytes.length && bytes[at] !== QUOTE) at += bytes[at] === BACKSLASH ? 2 : 1;
  return at + 1;
}

function skipValue(bytes: Uint8Array, start: number): number {
  if (bytes[start] === QUOTE) return skipString(bytes, start);
  let depth = 0;
  let at = start;
  while (at < bytes.length) {
    const byte = bytes[at];
    if (byte === QUOTE) {
      at = skipString(bytes, at);
      continue;
    }
    if (byte === OPEN_OBJECT || byte === OPEN_LIST) depth++;
    else if (depth === 0 && (byte === COMMA || byte === CLOSE_OBJECT || byte === CLOSE_LIST)) return at;
    else if (byte === CLOSE_OBJECT || byte === CLOSE_LIST) depth--;
    else if (depth === 0 && byte !== undefined && byte <= SPACE) return at;
    at++;
  }
  return at;
}
