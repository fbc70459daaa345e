// The format of ciphertexts, signatures and authentication codes: `vault:v<version>:<base64>`. Parsing is
// strict and accepts only what `versionPrefix` writes.
import { decodeBase64, decodeBase64Url, utf8 } from "#lib/base/bytes.ts";
import { RawJson } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { decodeBase64Bytes } from "#sdk/framework/json/base64.ts";
import type { Field } from "#sdk/logical/fields/field.ts";
import { jsonOf } from "#sdk/logical/fields/scalars.ts";
import type { Parameter } from "#sdk/logical/request.ts";
import type { TransitKey } from "./keys/transit-key.ts";

export interface VersionedBytes {
  version: number;
  bytes: Uint8Array;
}

/** The text does not have this format. */
const MALFORMED = "malformed";
/** The parameter is absent. */
const MISSING = "missing";
export type VersionedText = VersionedBytes | typeof MALFORMED | typeof MISSING;

export function versionPrefix(version: number): string {
  return `vault:v${version}:`;
}

const PREFIX = utf8("vault:v");
const COLON = 0x3a;
const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const ZERO = 0x30;
const MAX_DIGITS = 9;

/** The caller rejects malformed ciphertexts, so that all invalid ones get the same response. */
export function versionedText(description: string): Field<VersionedText> {
  return { type: "string", description, expected: "a string", parse: parseParameter };
}

function parseParameter(parameter: Parameter): VersionedText {
  if (!(parameter instanceof RawJson)) return parseVersioned(parameter, decodeBase64);
  const { bytes } = parameter;
  const isPlain = bytes[0] === QUOTE && !bytes.includes(BACKSLASH);
  return isPlain ? parseBytes(bytes) : parseVersioned(jsonOf(parameter), decodeBase64);
}

/** A JSON string without escapes, including its quotes. */
function parseBytes(json: Uint8Array): VersionedText {
  if (json.length === 2) return MISSING;
  for (let at = 0; at < PREFIX.length; at++) if (json[at + 1] !== PREFIX[at]) return MALFORMED;
  const digitsAt = 1 + PREFIX.length;
  let at = digitsAt;
  let version = 0;
  for (; at - digitsAt < MAX_DIGITS; at++) {
    const digit = (json[at] ?? 0) - ZERO;
    if (digit < 0 || digit > 9) break;
    version = version * 10 + digit;
  }
  if (json[digitsAt] === ZERO || at === digitsAt || json[at] !== COLON) return MALFORMED;
  const bytes = decodeBase64Bytes(json, at + 1, json.length - 1);
  return bytes ? { version, bytes } : MALFORMED;
}

/** Parses a string, in standard or URL-safe base64. */
export function parseVersioned(
  text: unknown,
  decode: (base64: string) => Uint8Array | undefined,
): VersionedText {
  if (text === undefined || text === null || text === "") return MISSING;
  const [, digits, base64] = /^vault:v([1-9]\d{0,8}):([^:]*)$/.exec(String(text)) ?? [];
  const bytes = base64 === undefined ? undefined : decode(base64);
  return bytes ? { version: Number(digits), bytes } : MALFORMED;
}

export const decoders = { asn1: decodeBase64, jws: decodeBase64Url } as const;

/**
 * Checks the parsed value against the key's versions.
 * @throws VaultError invalid_request with the message `rejection` for malformed input or an unknown version
 */
export function requireReadable(key: TransitKey, text: VersionedText, rejection: string): VersionedBytes {
  if (typeof text === "string" || text.version > key.latest) throwInvalid(rejection);
  const { minDecryption, minAvailable } = key.settings;
  if (text.version >= Math.max(minDecryption, minAvailable)) return text;
  throwInvalid("ciphertext or signature version is disallowed by policy (too old)");
}
