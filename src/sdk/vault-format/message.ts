// Reads protobuf messages by field number, since the import needs only a few fields of Vault's schemas.
import "#proto/without-long.js";
import protobuf from "protobufjs/minimal.js";
import { EMPTY_BYTES, utf8Text } from "#lib/base/bytes.ts";

type Value = Uint8Array | number;

const VARINT = 0;
const LENGTH_DELIMITED = 2;

export class Message {
  readonly #fields = new Map<number, Value[]>();

  /** @throws Error for a malformed message */
  constructor(bytes: Uint8Array) {
    const reader = protobuf.Reader.create(bytes);
    while (reader.pos < reader.len) {
      const tag = reader.uint32();
      const number = tag >>> 3;
      const value = readValue(reader, tag & 7);
      const known = this.#fields.get(number);
      if (known) known.push(value);
      else this.#fields.set(number, [value]);
    }
  }

  get fieldNumbers(): number[] {
    return [...this.#fields.keys()];
  }

  /** Empty when the field is absent. */
  bytes(number: number): Uint8Array {
    const value = this.#fields.get(number)?.at(-1);
    return value instanceof Uint8Array ? value : EMPTY_BYTES;
  }

  text(number: number): string {
    return utf8Text(this.bytes(number));
  }

  texts(number: number): string[] {
    return this.allBytes(number).map(utf8Text);
  }

  /** 0 when the field is absent. */
  number(number: number): number {
    const value = this.#fields.get(number)?.at(-1);
    return typeof value === "number" ? value : 0;
  }

  isSet(number: number): boolean {
    return this.number(number) !== 0;
  }

  has(number: number): boolean {
    return this.#fields.has(number);
  }

  message(number: number): Message | undefined {
    return this.has(number) ? new Message(this.bytes(number)) : undefined;
  }

  messages(number: number): Message[] {
    return this.allBytes(number).map((bytes) => new Message(bytes));
  }

  textMap(number: number): Record<string, string> {
    return Object.fromEntries(this.messages(number).map((pair) => [pair.text(1), pair.text(2)]));
  }

  /** A timestamp in milliseconds since the Unix epoch; 0 for none, which Go writes as the year 1. */
  timeMs(number: number): number {
    const time = this.message(number);
    return Math.max(0, time ? time.number(1) * 1000 + Math.floor(time.number(2) / 1e6) : 0);
  }

  /** A duration in whole seconds. */
  seconds(number: number): number {
    return this.message(number)?.number(1) ?? 0;
  }

  /** The values of a repeated field. */
  allBytes(number: number): Uint8Array[] {
    return (this.#fields.get(number) ?? []).filter((value) => value instanceof Uint8Array);
  }
}

function readValue(reader: protobuf.Reader, type: number): Value {
  if (type === VARINT) return Number(reader.int64());
  if (type === LENGTH_DELIMITED) return reader.bytes();
  reader.skipType(type);
  return 0;
}
