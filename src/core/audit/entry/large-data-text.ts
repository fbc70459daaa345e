// The same text as data-text.ts, built in time slices: hashing 100,000 strings takes half a second.
import { type JsonObject, type JsonValue, RawJson } from "#lib/base/json/raw-json.ts";
import { Secret } from "#lib/base/secret.ts";
import type { Pause } from "#sdk/framework/time-slices.ts";
import { valueText } from "./data-text.ts";
import { RawJsonText } from "./raw-json-text.ts";
import type { DataRules } from "./value-text.ts";

/** JSON of this size holds at most 4,000 strings. */
const SLICE_BYTES = 16 * 1024;
/** The size of the shortest string in a list. */
const VALUE_BYTES = 4;

type Member = readonly [name: string, value: JsonValue | undefined];

/** Whether the values are too large for one slice. It examines no more than one slice of them. */
export function isLarge(values: Iterable<JsonValue | undefined>): boolean {
  return remainingAfter(values, SLICE_BYTES) < 0;
}

function remainingAfter(values: Iterable<JsonValue | undefined>, bytes: number): number {
  let left = bytes;
  for (const value of values) {
    left -= VALUE_BYTES;
    if (typeof value === "string") left -= value.length;
    else if (value instanceof RawJson) left -= value.bytes.length;
    else if (Array.isArray(value)) left = remainingAfter(value, left);
    else if (isContainer(value))
      left = remainingAfter(Object.values(value), remainingAfter(Object.keys(value), left));
    if (left < 0) break;
  }
  return left;
}

/** Bytes are hashed as one value, and must never be traversed. */
function isContainer(value: unknown): value is JsonObject | readonly JsonValue[] {
  return (
    typeof value === "object" && value !== null && !(value instanceof Secret) && !ArrayBuffer.isView(value)
  );
}

export class LargeDataText {
  readonly #rules: DataRules;
  readonly #pause: Pause;

  constructor(rules: DataRules, pause: Pause) {
    this.#rules = rules;
    this.#pause = pause;
  }

  async ofMembers(members: Iterable<Member>): Promise<string> {
    const texts: string[] = [];
    for (const [name, value] of members) {
      if (value === undefined) continue;
      texts.push(`${JSON.stringify(name)}:${await this.of(value, this.#rules.clearKeys.has(name))}`);
    }
    return `{${texts.join(",")}}`;
  }

  async of(value: JsonValue, isClear: boolean): Promise<string> {
    await this.#pause();
    if (value instanceof RawJson) {
      const json = new RawJsonText(value, this.#rules, isClear);
      while (json.advance(SLICE_BYTES)) await this.#pause();
      return json.text();
    }
    if (!isContainer(value) || !isLarge([value])) return valueText(value, this.#rules, isClear);
    if (!Array.isArray(value)) return this.ofMembers(Object.entries(value));
    const texts: string[] = [];
    for (const item of value) texts.push(await this.of(item, isClear));
    return `[${texts.join(",")}]`;
  }
}
