// A base64 field, decoded from the request's bytes. Only input with escapes becomes a string.
import { decodeBase64, EMPTY_BYTES } from "#lib/base/bytes.ts";
import { type JsonValue, RawJson } from "#lib/base/json/raw-json.ts";
import type { Field } from "#sdk/logical/fields/field.ts";
import type { Parameter } from "#sdk/logical/request.ts";
import { decodeBase64Bytes } from "./base64.ts";

const QUOTE = 0x22;
const BACKSLASH = 0x5c;

/** null means empty. Numbers and booleans are converted to text, as in other fields. */
export function base64(description: string): Field<Uint8Array> {
  return { type: "string", description, expected: "standard base64", parse: decodeParameter };
}

/** Never part of a message. */
export function secretBase64(description: string): Field<Uint8Array> {
  return { ...base64(description), sensitive: true };
}

function decodeParameter(parameter: Parameter): Uint8Array | undefined {
  if (!(parameter instanceof RawJson)) return decodeText(parameter as string | readonly string[]);
  const { bytes } = parameter;
  const isPlain = bytes[0] === QUOTE && !bytes.includes(BACKSLASH);
  return isPlain ? decodeBase64Bytes(bytes, 1, bytes.length - 1) : decodeText(parameter.parse());
}

/** Some serializers escape "/" or "+", and Go's decoder ignores line breaks. */
function decodeText(value: JsonValue): Uint8Array | undefined {
  if (value === null) return EMPTY_BYTES;
  return typeof value === "object" ? undefined : decodeBase64(String(value));
}
