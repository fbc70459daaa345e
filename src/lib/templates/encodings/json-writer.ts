// Values to JSON as Go's encoding/json writes them: with sorted keys, and HTML characters escaped by default.
import { FunctionError, SafeError } from "../function-error.ts";
import { fromBytes, isUtf8, runesOf, toBytes } from "../text/byte-text.ts";
import { Instant } from "../values/instant.ts";
import { typeName } from "../values/kinds.ts";
import { compareTexts } from "../values/order.ts";
import { Count, Dict, Integer, JsonNumber, List, type Struct, type Value } from "../values/value.ts";

export interface JsonStyle {
  /** With line breaks and an indentation of two spaces. */
  isPretty?: boolean;
  /** `<`, `>` and `&` stay as they are. */
  keepsHtml?: boolean;
}

const HTML = /[<>&\u2028\u2029]/g;
const LINE_SEPARATORS = /[\u2028\u2029]/g;

/** @returns a byte text. @throws FunctionError for values that JSON does not support */
export function writeJson(value: Value, style: JsonStyle = {}): string {
  return new JsonWriter(style).value(value, "\n");
}

class JsonWriter {
  readonly #style: JsonStyle;

  constructor(style: JsonStyle) {
    this.#style = style;
  }

  /** @param lineEnd with the spaces of this level */
  value(value: Value, lineEnd: string): string {
    if (value === undefined || value === null) return "null";
    if (typeof value === "string") return this.#text(value);
    if (typeof value === "number") return numberText(value);
    if (typeof value !== "object") return String(value);
    if (value instanceof Integer) return String(value.value);
    if (value instanceof JsonNumber) return value.text || "0";
    if (value instanceof List) return this.#list(value, lineEnd);
    if (value instanceof Dict) return this.#dict(value, lineEnd);
    if (value instanceof Instant) return this.#text(value.rfc3339);
    if (value instanceof Count) throw new SafeError(`json: unsupported type: ${typeName(value)}`);
    return this.#struct(value, lineEnd);
  }

  #list(list: List, lineEnd: string): string {
    if (list.isNil) return "null";
    if (list.itemType === "uint8") {
      return `"${Buffer.from(list.items.map((byte) => Number((byte as Integer).value))).toString("base64")}"`;
    }
    const inner = `${lineEnd}  `;
    return this.#wrapped(
      "[]",
      lineEnd,
      list.items.map((item) => this.value(item, inner)),
    );
  }

  #dict(dict: Dict, lineEnd: string): string {
    if (dict.keyType !== "string" && dict.keyType !== "int") {
      throw new SafeError(`json: unsupported type: ${typeName(dict)}`);
    }
    if (dict.isNil) return "null";
    const members = [...dict.entries].map(([key, item]) => [String(key), item] as const);
    return this.#members(
      members.sort(([a], [b]) => compareTexts(a, b)),
      lineEnd,
    );
  }

  #struct(struct: Struct, lineEnd: string): string {
    if (struct.isNil) return "null";
    return struct.text === undefined ? this.#members([...struct.fields], lineEnd) : this.#text(struct.text);
  }

  #members(members: readonly (readonly [string, Value])[], lineEnd: string): string {
    const colon = this.#style.isPretty ? ": " : ":";
    const inner = `${lineEnd}  `;
    const texts = members.map(([name, item]) => this.#text(name) + colon + this.value(item, inner));
    return this.#wrapped("{}", lineEnd, texts);
  }

  #wrapped(brackets: "[]" | "{}", lineEnd: string, parts: readonly string[]): string {
    if (parts.length === 0) return brackets;
    if (!this.#style.isPretty) return brackets.charAt(0) + parts.join(",") + brackets.charAt(1);
    return `${brackets.charAt(0)}${lineEnd}  ${parts.join(`,${lineEnd}  `)}${lineEnd}${brackets.charAt(1)}`;
  }

  #text(bytes: string): string {
    const quoted = isUtf8(bytes) ? JSON.stringify(fromBytes(bytes)) : quoteInvalid(bytes);
    return toBytes(
      quoted.replace(
        this.#style.keepsHtml ? LINE_SEPARATORS : HTML,
        (sign) => `\\u${sign.charCodeAt(0).toString(16).padStart(4, "0")}`,
      ),
    );
  }
}

function numberText(value: number): string {
  if (Object.is(value, -0)) return "-0";
  if (Number.isFinite(value)) return String(value);
  const name = Number.isNaN(value) ? "NaN" : value > 0 ? "+Inf" : "-Inf";
  throw new FunctionError(`json: unsupported value: ${name}`);
}

/** Invalid UTF-8 becomes an escaped U+FFFD. */
function quoteInvalid(bytes: string): string {
  let quoted = "";
  for (const { code, bytes: length } of runesOf(bytes)) {
    const isInvalid = code === 0xfffd && length === 1;
    quoted += isInvalid ? "\\ufffd" : JSON.stringify(String.fromCodePoint(code)).slice(1, -1);
  }
  return `"${quoted}"`;
}
