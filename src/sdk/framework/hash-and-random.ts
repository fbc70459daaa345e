// The hash and random paths of sys/tools and the transit engine.
import type { RawJson } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { digestOf, HASH_NAMES, type HashName, isHashName } from "#lib/crypto/hash-function.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
import type { FieldValues } from "#sdk/logical/fields/field.ts";
import { choice, withDefault } from "#sdk/logical/fields/form.ts";
import { integer, text } from "#sdk/logical/fields/scalars.ts";
import type { Response } from "#sdk/logical/response.ts";
import { secretBase64 } from "./json/base64-field.ts";
import { JsonBytes } from "./json/json-bytes.ts";

function encodeAs(format: string, bytes: Uint8Array): string | RawJson {
  if (format === "hex") return bytes.toHex();
  if (format === "base64") return new JsonBytes(bytes.length * 2 + 16).base64(bytes).finish();
  throwInvalid('unsupported encoding format; must be "hex" or "base64"');
}

const DEFAULT_HASH = "sha2-256";
/** Like Vault, does not offer SHA-1 for new uses. */
const OFFERED: readonly HashName[] = HASH_NAMES.filter((name) => name !== "sha1");

const hashFields = {
  algorithm: text(`Hash function; default ${DEFAULT_HASH}.`),
  input: secretBase64("Base64-encoded input to hash."),
  format: choice(["hex", "base64"], '"hex" (default) or "base64".'),
  urlalgorithm: text("Hash function, in the path. Overrides the parameter."),
};

export const hashTool = {
  suffixes: ["hash", "hash/:urlalgorithm"],
  fields: hashFields,
  summary: "A cryptographic hash of data.",
  run: hash,
} as const;

function hash({ fields: values }: { fields: FieldValues<typeof hashFields> }): Response {
  const { input, urlalgorithm, algorithm, format = "hex" } = values;
  if (!input) throwInvalid("input missing");
  const digest = digestOf(requireHash(urlalgorithm ?? algorithm ?? DEFAULT_HASH), input);
  return { data: { sum: encodeAs(format, digest) } };
}

function requireHash(name: string): HashName {
  if (isHashName(name) && OFFERED.includes(name)) return name;
  throwInvalid(`unsupported algorithm: expected one of ${OFFERED.join(", ")}`);
}

const DEFAULT_BYTES = 32;
const MAX_BYTES = 128 * 1024;
const SOURCES = ["platform", "seal", "all"];

const randomFields = {
  source: choice(
    ["platform", "seal", "all"],
    'Entropy source: "platform" (default), "seal" or "all". In the path, this can be a number of bytes ' +
      "instead.",
  ),
  bytes: withDefault(DEFAULT_BYTES, integer(`Number of bytes, at most ${MAX_BYTES}.`)),
  format: choice(["base64", "hex"], '"base64" (default) or "hex".'),
  urlbytes: text("Number of bytes, in the path. Overrides the parameter."),
};

export const randomTool = {
  /** The second segment is a source or a number of bytes. */
  suffixes: ["random", "random/:source", "random/:source/:urlbytes"],
  fields: randomFields,
  summary: "Random bytes.",
  run: random,
} as const;

interface RandomCall {
  fields: FieldValues<typeof randomFields>;
  warn(warning: string): void;
}

function random(call: RandomCall): Response {
  const { source = "", urlbytes, bytes = DEFAULT_BYTES, format = "base64" } = call.fields;
  const isCount = urlbytes === undefined && /^\d/.test(source);
  if (!isCount) requireSource(source, call);
  const counted = isCount ? source : urlbytes;
  const count = counted === undefined ? bytes : countOf(counted);
  if (count < 1) throwInvalid("'bytes' cannot be less than 1");
  if (count > MAX_BYTES) throwInvalid(`'bytes' should be less than ${MAX_BYTES}`);
  return { data: { random_bytes: encodeAs(format, randomBytes(count)) } };
}

function countOf(text: string): number {
  return /^\d{1,10}$/.test(text)
    ? Number(text)
    : throwInvalid("error parsing url-set byte count: expected a number");
}

function requireSource(source: string, { warn }: RandomCall): void {
  if (source === "") return;
  if (!SOURCES.includes(source))
    throwInvalid('unsupported entropy source; must be "platform" or "seal", or "all"');
  if (source === "seal") warn("no seal/entropy augmentation available, using platform entropy source");
}
