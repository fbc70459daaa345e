// Encodes large JSON values in time slices, for responses and their audit entries.
import { type JsonObject, type JsonValue, RawJson } from "#lib/base/json/raw-json.ts";
import { andThen, type MaybePromise } from "#lib/base/maybe-promise.ts";
import { Secret } from "#lib/base/secret.ts";
import type { Pause } from "../time-slices.ts";
import type { ByteChunks } from "./byte-chunks.ts";

/** JSON of this size holds at most 4,000 strings. */
export const SLICE_BYTES = 16 * 1024;
/** The size of the shortest string in a list. */
const VALUE_BYTES = 4;

/** Whether the values exceed about this size. It examines no more of them than that. */
export function isLarge(values: Iterable<JsonValue | undefined>, bytes = SLICE_BYTES): boolean {
  let left = bytes;
  for (const value of values) {
    left = remainingAfter(value, left);
    if (left < 0) return true;
  }
  return false;
}

/** The approximate size of a value. It stops measuring soon after `maxBytes`. */
export function sizeUpTo(value: JsonValue | undefined, maxBytes: number): number {
  return maxBytes - remainingAfter(value, maxBytes);
}

function remainingAfter(value: JsonValue | undefined, bytes: number): number {
  let left = bytes - VALUE_BYTES;
  if (typeof value === "string") return left - value.length;
  if (value instanceof RawJson) return left - value.bytes.length;
  if (Array.isArray(value)) {
    for (let at = 0; at < value.length && left >= 0; at++) left = remainingAfter(value[at], left);
  } else if (isObject(value)) {
    for (const name of Object.keys(value)) {
      left = remainingAfter(value[name], left - VALUE_BYTES - name.length);
      if (left < 0) break;
    }
  }
  return left;
}

/** Bytes are audited as one value, and must never be traversed. */
function isObject(value: unknown): value is JsonObject {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return false;
  return !(value instanceof RawJson || value instanceof Secret || ArrayBuffer.isView(value));
}

/** Writes a value that is small or cannot be split. @param name of the nearest member that contains it */
type WritePart = (value: JsonValue, name: string | undefined) => MaybePromise<void>;

export class LargeJson {
  readonly #output: ByteChunks;
  readonly #pause: Pause;
  readonly #writePart: WritePart;

  /** @param writePart adds to `output` */
  constructor(output: ByteChunks, pause: Pause, writePart: WritePart) {
    this.#output = output;
    this.#pause = pause;
    this.#writePart = writePart;
  }

  value(value: JsonValue, name?: string): MaybePromise<void> {
    if (Array.isArray(value) && isLarge(value)) return this.#list(value, name);
    if (!isObject(value)) return this.#writePart(value, name);
    // Listing 100,000 names takes tens of milliseconds, so they are listed only once.
    const names = Object.keys(value);
    if (!isLarge(names) && !isLarge([value])) return this.#writePart(value, name);
    return this.object(names, (member) => value[member]);
  }

  async object(names: Iterable<string>, read: (name: string) => JsonValue | undefined): Promise<void> {
    this.#output.add("{");
    await this.members(names, read, "");
    this.#output.add("}");
  }

  /** Adds to an open object. @param first precedes the first member */
  async members(
    names: Iterable<string>,
    read: (name: string) => JsonValue | undefined,
    first: "" | ",",
  ): Promise<void> {
    let separator = first;
    for (const name of names) {
      const value = read(name);
      if (value === undefined) continue;
      this.#output.add(`${separator}${JSON.stringify(name)}:`);
      separator = ",";
      const waiting = this.#valueThenPause(value, name);
      if (waiting) await waiting;
    }
  }

  /** An `await` for each small value would cost as much as writing it. */
  #valueThenPause(value: JsonValue, name: string | undefined): MaybePromise<void> {
    return andThen(this.value(value, name), this.#pause);
  }

  async #list(items: readonly JsonValue[], name: string | undefined): Promise<void> {
    let separator = "[";
    for (const item of items) {
      this.#output.add(separator);
      separator = ",";
      const waiting = this.#valueThenPause(item, name);
      if (waiting) await waiting;
    }
    this.#output.add("]");
  }
}
