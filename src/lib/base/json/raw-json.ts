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
    return JSON.parse(decoder.decode(this.bytes), keepNumberText);
  }
}

// JSON.rawJSON keeps a number's own digits through parse and stringify.
const rawJson = (JSON as unknown as { rawJSON(text: string): unknown }).rawJSON;

function keepNumberText(_name: string, value: unknown, context?: { source?: string }): unknown {
  return typeof value === "number" && context?.source !== undefined ? rawJson(context.source) : value;
}

/** Parses JSON so that `JSON.stringify` writes every number with its original digits. */
export function parseKeepingNumbers(bytes: Uint8Array): unknown {
  return JSON.parse(decoder.decode(bytes), keepNumberText);
}
