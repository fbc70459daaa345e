// Extracts members of JSON responses as bytes, because they hold secrets that must not become strings.
import { utf8Text } from "#lib/base/bytes.ts";
import { DEFAULT_JSON_LIMITS, JsonError } from "#lib/base/json/json-limits.ts";
import { RawJson } from "#lib/base/json/raw-json.ts";
import { JsonScanner } from "#lib/base/json/scan-json.ts";
import { decodeBase64Bytes } from "#sdk/framework/json/base64.ts";
import { JsonBytes } from "#sdk/framework/json/json-bytes.ts";

const QUOTE = 0x22;

/** The response does not have the expected service's format. */
export class UnusableResponseError extends Error {
  constructor(message: string) {
    super(message);
    this.name = "UnusableResponseError";
  }
}

/** A view of the quoted string at `path`, if any. @throws UnusableResponseError unless a JSON object */
function quotedAt(response: Uint8Array, ...path: readonly string[]): Uint8Array | undefined {
  let value: Uint8Array | undefined = response;
  try {
    for (const name of path) value = value && memberOf(value, name);
  } catch (error) {
    if (error instanceof JsonError) throw new UnusableResponseError("the response is not a JSON object");
    throw error;
  }
  return value?.[0] === QUOTE ? value : undefined;
}

/** For text without escapes, such as base64 and names. @throws as `quotedAt` */
export function textAt(response: Uint8Array, ...path: readonly string[]): string | undefined {
  const quoted = quotedAt(response, ...path);
  return quoted && utf8Text(quoted.subarray(1, -1));
}

/** The bytes of a base64 string, which the caller must wipe. @throws as `quotedAt` */
export function base64At(response: Uint8Array, ...path: readonly string[]): Uint8Array | undefined {
  const quoted = quotedAt(response, ...path);
  return quoted && decodeBase64Bytes(quoted, 1, quoted.length - 1);
}

/** Like `base64At`, for base64url without padding. @throws as `quotedAt` */
export function base64UrlAt(response: Uint8Array, ...path: readonly string[]): Uint8Array | undefined {
  const text = quotedAt(response, ...path)?.slice(1, -1);
  if (!text) return undefined;
  const padded = new Uint8Array(Math.ceil(text.length / 4) * 4).fill(PAD);
  padded.set(text.map((letter) => FROM_URL.get(letter) ?? letter));
  text.fill(0);
  const bytes = decodeBase64Bytes(padded);
  padded.fill(0);
  return bytes;
}

/** A JSON string of the base64url of `bytes`. */
export function quotedBase64Url(bytes: Uint8Array): RawJson {
  const quoted = new JsonBytes().base64(bytes).finish().bytes;
  const length = quoted.findLastIndex((letter) => letter !== PAD && letter !== QUOTE) + 1;
  const out = new Uint8Array(length + 1).fill(QUOTE);
  out.set(quoted.subarray(0, length).map((letter) => TO_URL.get(letter) ?? letter));
  quoted.fill(0);
  return new RawJson(out);
}

const PAD = 0x3d;
/** `-` and `_` stand for `+` and `/` (RFC 4648 §5). */
const FROM_URL = new Map([
  [0x2d, 0x2b],
  [0x5f, 0x2f],
]);
const TO_URL = new Map([...FROM_URL].map(([url, plain]) => [plain, url]));

function memberOf(document: Uint8Array, name: string): Uint8Array | undefined {
  const span = new JsonScanner(document, DEFAULT_JSON_LIMITS)
    .members()
    .find((member) => member.name === name);
  return span && document.subarray(span.start, span.end);
}
