// JSON kept as the received bytes: big numbers survive, and a secret never becomes a string.

export type JsonValue = null | boolean | number | string | readonly JsonValue[] | JsonObject | RawJson;
export interface JsonObject {
  readonly [name: string]: JsonValue | undefined;
}

const decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

export class RawJson {
  readonly bytes: Uint8Array;

  /** @param bytes must have been validated */
  constructor(bytes: Uint8Array) {
    this.bytes = bytes;
  }

  get isNull(): boolean {
    return this.bytes[0] === 0x6e;
  }

  /** The parsed value; numbers lose digits that a double cannot hold. */
  parse(): JsonValue {
    return JSON.parse(decoder.decode(this.bytes)) as JsonValue;
  }

  toJSON(): unknown {
    return parseKeepingNumbers(this.bytes);
  }
}

/**
 * JSON whose numbers are settings, versions or counts. Audit devices hash the numbers of any other `RawJson`.
 */
export class MetadataJson extends RawJson {}

// JSON.rawJSON keeps a number's own digits through parse and stringify.
const rawJson = (JSON as unknown as { rawJSON(text: string): unknown }).rawJSON;

/**
 * Parses JSON so that `JSON.stringify` writes every number with its original digits. A reviver would block
 * the thread several times as long, so numbers are parsed as indexes into a table of their texts.
 */
export function parseKeepingNumbers(bytes: Uint8Array): unknown {
  const text = decoder.decode(bytes);
  const indexes = new Map<string, number>();
  const parts: (string | number)[] = [];
  let copied = 0;
  for (let at = 0; at < text.length; at++) {
    const letter = text.charAt(at);
    if (letter === '"') at = closingQuote(text, at);
    else if (letter === "-" || (letter >= "0" && letter <= "9")) {
      NUMBER.lastIndex = at;
      NUMBER.test(text);
      const number = text.slice(at, NUMBER.lastIndex);
      const index = indexes.get(number) ?? indexes.size;
      indexes.set(number, index);
      parts.push(text.slice(copied, at), index);
      copied = NUMBER.lastIndex;
      at = copied - 1;
    }
  }
  const parsed: unknown = JSON.parse(parts.join("") + text.slice(copied));
  return indexes.size === 0
    ? parsed
    : withNumbers(
        parsed,
        [...indexes.keys()].map((one) => rawJson(one)),
      );
}

/** `rawJson` checks the syntax. */
const NUMBER = /[-+.\deE]+/y;

export function closingQuote(text: string, open: number): number {
  let at = open + 1;
  while (at < text.length && text[at] !== '"') at += text[at] === "\\" ? 2 : 1;
  return at;
}

function withNumbers(value: unknown, numbers: readonly unknown[]): unknown {
  if (typeof value === "number") return numbers[value];
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map((item) => withNumbers(item, numbers));
  const members = value as Record<string, unknown>;
  for (const name of Object.keys(members)) members[name] = withNumbers(members[name], numbers);
  return members;
}
