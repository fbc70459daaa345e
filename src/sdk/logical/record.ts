// Stored records begin with their kind and format version: `kind/version`, a newline, then the content. A
// version that this program does not know stops the node.
import { ByteWriter } from "#lib/base/byte-writer.ts";
import { sameBytes, utf8, utf8Text } from "#lib/base/bytes.ts";

const NEWLINE = 0x0a;
const MAX_HEADER_BYTES = 64;
/** Records are assembled here, so that each becomes one allocation of its exact size. */
const scratch = new ByteWriter(4096);

/** Encodes and decodes one kind of record. */
export interface RecordKind<T> {
  readonly name: string;
  readonly version: number;
  /** See `shared`. */
  readonly isShared?: true;
  encode(value: T): Uint8Array;
  decode(bytes: Uint8Array): T;
}

/**
 * For settings that every login reads, but that are not in `cachedStorage`. While such a record is unchanged,
 * requests get the same object, which they must not modify.
 */
export function shared<T>(kind: RecordKind<T>): RecordKind<T> {
  return { ...kind, isShared: true };
}

/** A record in a format that this program does not know. */
export class UnknownRecordError extends Error {
  constructor(expected: string, found: string) {
    super(
      `expected a record "${expected}", found "${found}": upgrade this node, or restore the corrupt data`,
    );
    this.name = "UnknownRecordError";
  }
}

/** How a record's format may change. */
export interface JsonRecordOptions<T> {
  /**
   * Values for members missing from older records, including nested ones. A new member needs nothing else:
   * the version stays the same, and earlier releases ignore the member.
   */
  readonly defaults?: Defaults<T>;
  /** The oldest version that differs only by such members. Default: `version`. */
  readonly oldest?: number;
  /**
   * Raises the version of values that use a member no release may ignore, such as a restriction. Earlier
   * releases reject those values and still read all others. Default: `version`.
   */
  readonly versionOf?: (value: T) => number;
}

/** For a union, only members common to all its types, since a default is applied to every type. */
export type Defaults<T> = { readonly [Name in keyof T & string]?: T[Name] | Defaults<T[Name]> };

/** A record with JSON content. `T` must survive JSON. */
export function jsonRecord<T>(
  name: string,
  version: number,
  { defaults, oldest = version, versionOf }: JsonRecordOptions<T> = {},
): RecordKind<T> {
  if (defaults) defaultsByKind.set(name, defaults);
  const decode = (content: Uint8Array): T => {
    const value = JSON.parse(utf8Text(content));
    return defaults ? (addMissing(value, defaults) as T) : value;
  };
  const codec: ContentCodec<T> = { encode: (out, value) => out.text(JSON.stringify(value)), decode };
  const versions = Array.from({ length: version - oldest + 1 }, (_, at) => oldest + at);
  const kind = bytesCodec<T>(name, version, codec, Object.fromEntries(versions.map((one) => [one, decode])));
  if (!versionOf) return kind;
  const kinds = new Map(versions.map((one) => [one, bytesCodec<T>(name, one, codec)]));
  return {
    ...kind,
    encode(value) {
      const needed = kinds.get(versionOf(value));
      if (!needed)
        throw new RangeError(`${name}: versionOf gives ${versionOf(value)}, but version is ${version}`);
      return needed.encode(value);
    },
  };
}

type Members = Record<string, unknown>;

const defaultsByKind = new Map<string, Members>();

/** The content of a JSON record of any kind, with the defaults that its readers add. @throws SyntaxError */
export function completedJson(record: Uint8Array): unknown {
  const [kind = ""] = headerText(record).split("/");
  const value = JSON.parse(utf8Text(record.subarray(record.indexOf(NEWLINE) + 1)));
  return addMissing(value, defaultsByKind.get(kind) ?? {});
}

/** @param value the parsed record, completed in place */
function addMissing(value: Members, defaults: Members): Members {
  for (const [name, standard] of Object.entries(defaults)) {
    const found = value[name];
    if (found === undefined) value[name] = standard;
    else if (isObject(found) && isObject(standard)) addMissing(found, standard);
  }
  return value;
}

function isObject(value: unknown): value is Members {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** A record whose content is plain bytes. */
export function bytesRecord(name: string, version: number): RecordKind<Uint8Array> {
  return bytesCodec<Uint8Array>(name, version, {
    encode: (out, value) => out.raw(value),
    decode: (content) => content,
  });
}

interface ContentCodec<T> {
  encode(out: ByteWriter, value: T): void;
  /** The content shares memory with the record. */
  decode(content: Uint8Array): T;
}

/** Decoders of earlier format versions. */
type EarlierVersions<T> = Readonly<Record<number, (content: Uint8Array) => T>>;

/** A record with its own content codec. */
export function bytesCodec<T>(
  name: string,
  version: number,
  codec: ContentCodec<T>,
  earlier: EarlierVersions<T> = {},
): RecordKind<T> {
  const header = utf8(`${name}/${version}\n`);
  if (header.length > MAX_HEADER_BYTES) throw new RangeError("a record's name is short");
  return {
    name,
    version,
    encode(value) {
      scratch.cutTo(0);
      codec.encode(scratch.raw(header), value);
      return scratch.take();
    },
    decode(bytes) {
      if (sameBytes(bytes.subarray(0, header.length), header))
        return codec.decode(bytes.subarray(header.length));
      const found = headerText(bytes);
      const decode = found.startsWith(`${name}/`) ? earlier[Number(found.slice(name.length + 1))] : undefined;
      if (!decode) throw new UnknownRecordError(`${name}/${version}`, found);
      return decode(bytes.subarray(found.length + 1));
    },
  };
}

/** Repeats only a well-formed header, since other bytes might be secret content. */
function headerText(bytes: Uint8Array): string {
  const end = bytes.subarray(0, MAX_HEADER_BYTES).indexOf(NEWLINE);
  const text = end < 0 ? "" : String.fromCharCode(...bytes.subarray(0, end));
  return /^[a-z0-9.-]+\/\d+$/.test(text) ? text : "something else";
}
