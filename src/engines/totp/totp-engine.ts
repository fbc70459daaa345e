// totp: time-based one-time passwords (RFC 6238), generated as an authenticator or validated as a service.
import { decodeBase32 } from "#lib/base/base32.ts";
import { decodeBase64, encodeBase64 } from "#lib/base/bytes.ts";
import { formatDuration } from "#lib/base/duration.ts";
import type { Random } from "#lib/base/random.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { equalSecrets } from "#lib/crypto/equal.ts";
import { namesPath } from "#sdk/framework/list-names.ts";
import { StoredFolder } from "#sdk/framework/stored-folder.ts";
import {
  type Algorithm,
  type CodeSettings,
  codeOf,
  isAlgorithm,
  stepAt,
  stepsOfCode,
  withUsed,
} from "#sdk/framework/totp/one-time-code.ts";
import { formatOtpauthUrl, type OtpauthUrl, parseOtpauthUrl } from "#sdk/framework/totp/otpauth-url.ts";
import { qrPng } from "#sdk/framework/totp/qr-png.ts";
import { defineEngine } from "#sdk/logical/engine.ts";
import type { FieldValues } from "#sdk/logical/fields/field.ts";
import { choice, withDefault } from "#sdk/logical/fields/form.ts";
import { boolean, defaultTrue, integer, seconds, secretText, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";
import type { VaultImport } from "#sdk/logical/vault-import.ts";
import { secondsOf } from "#sdk/vault-format/values.ts";

interface TotpKey extends CodeSettings {
  /** In base64. */
  secret: string;
  issuer: string;
  accountName: string;
  /** How many periods before and after the current one a code may come from. */
  skew: 0 | 1;
  /** Periods whose codes were accepted, the latest first. */
  usedSteps: readonly number[];
}

const storedKeys = new StoredFolder("key/", jsonRecord<TotpKey>("totp-key", 1));

/** @throws VaultError invalid_request when there is none */
function requireKey(storage: ReadStorageView, name: string): TotpKey {
  return storedKeys.find(storage, name) ?? throwInvalid("unknown key");
}

/** Replaces the key of that name. A code that was used with the same secret stays used. */
function writeKey(storage: StorageView, name: string, key: Omit<TotpKey, "usedSteps">): void {
  const before = storedKeys.find(storage, name);
  const isSame = before?.periodSeconds === key.periodSeconds && equalSecrets(before.secret, key.secret);
  storedKeys.write(storage, name, { ...key, usedSteps: isSame ? before.usedSteps : [] });
}

function secretToText(secret: Uint8Array): string {
  return encodeBase64(secret);
}

function currentCode(key: TotpKey, timeMs: number): string {
  return codeOf(secretOf(key), stepAt(timeMs, key), key);
}

interface CodeUse {
  name: string;
  code: string;
  timeMs: number;
}

/**
 * Accepts a valid code once. @returns whether the code is valid
 * @throws VaultError invalid_request when the code was accepted before
 */
function useCode(storage: StorageView, key: TotpKey, { name, code, timeMs }: CodeUse): boolean {
  const matching = stepsOfCode(secretOf(key), code, key, timeMs);
  if (matching.some((step) => key.usedSteps.includes(step)))
    throwInvalid("code already used; wait until the next time period");
  if (matching.length === 0) return false;
  storedKeys.write(storage, name, { ...key, usedSteps: withUsed(key.usedSteps, matching) });
  return true;
}

function secretOf({ secret }: TotpKey): Uint8Array {
  return decodeBase64(secret) ?? throwInvalid("the stored key is corrupt: write it again");
}

interface TotpMount {
  random: Random;
  /** Authenticators use wall-clock time. */
  wallMs: () => number;
}

const codeFields = { name: text("Name of the key."), code: secretText("The code to validate.") };

const codePath = definePath<TotpMount>()(codeFields, {
  pattern: "code/:name",
  summary: "Codes of a key.",
  operations: {
    read: reads(showCode, { summary: "Generate the current code.", usesKey: true }),
    update: writes(validateCode, { summary: "Validate a code, which is accepted once." }),
  },
});

const ALGORITHMS = ["SHA1", "SHA256", "SHA512"];

const vaultImport: VaultImport = {
  async fill(mount) {
    for await (const [name, record] of mount.data.records("key/")) {
      const period = Number(record.period ?? 0);
      await mount.write(`keys/${name}`, {
        key: record.key,
        issuer: record.issuer ?? "",
        account_name: record.account_name ?? "",
        algorithm: ALGORITHMS[Number(record.algorithm ?? 0)] ?? "SHA1",
        digits: Number(record.digits ?? 6),
        period: period >= 1e9 ? secondsOf(period) : period || 30,
        skew: record.skew ?? 1,
      });
      mount.imported("TOTP keys");
    }
  },
};

const DEFAULT_QR_PIXELS = 200;
const MAX_QR_PIXELS = 2048;

const keysPath = namesPath<TotpMount>({
  pattern: "keys",
  summary: "The names of all keys.",
  list: ({ storage, fields }) => storedKeys.list(storage, fields),
});

type KeyCall = ReadCall<typeof newKeyFields>;

const DEFAULT_KEY_BYTES = 20;
const MAX_KEY_BYTES = 512;
const MAX_PERIOD_SECONDS = 86_400 * 365;

const newKeyFields = {
  name: text("Name of the key."),
  generate: boolean("Generate a new key. Otherwise `key` or `url` sets the key of another service."),
  exported: defaultTrue("Return the URL and QR code of the new key; default true."),
  key_size: withDefault(DEFAULT_KEY_BYTES, integer(`Size of a new key in bytes, at most ${MAX_KEY_BYTES}.`)),
  key: secretText("The key of another service, in base32."),
  url: secretText("The otpauth:// URL from another service. Its values override the other parameters."),
  issuer: text("Organization that issued the key; required for a new one."),
  account_name: text("Account that the key belongs to; required for a new one."),
  period: withDefault("30s", seconds("How long a code is valid.")),
  algorithm: choice(["SHA1", "SHA256", "SHA512"], "SHA1 (default), SHA256 or SHA512."),
  digits: withDefault(6, integer("Number of digits in a code: 6 or 8.")),
  skew: withDefault(1, integer("Periods before and after the current one whose codes are accepted: 0 or 1.")),
  qr_size: withDefault(200, integer("Width and height of the QR code in pixels, or 0 for no QR code.")),
};

interface NewKey extends CodeSettings {
  /** The provided secret, or how many bytes to generate. */
  secret: Uint8Array | { generatedBytes: number };
  issuer: string;
  accountName: string;
  skew: 0 | 1;
}

type Values = FieldValues<typeof newKeyFields>;

const keyPath = definePath<TotpMount>()(newKeyFields, {
  pattern: "keys/:name",
  summary: "Manage a TOTP key.",
  exists: (_mount, { storage, fields }) => storedKeys.has(storage, fields.name ?? ""),
  createsWithUpdate: true,
  operations: {
    read: reads(showKey, { summary: "Read the settings of a key, without the key itself." }),
    update: writes(makeKey, { summary: "Generate a key, or import one from another service." }),
    delete: writes(removeKey, { summary: "Delete a key with its secret." }),
  },
});

export const totpEngine = defineEngine<TotpMount>({
  type: "totp",
  kind: "secret",
  isTransactional: true,
  paths: [keysPath, keyPath, codePath],
  vaultImport,
  open: ({ random, wallMs }) => ({ random, wallMs }),
});

function showCode({ wallMs }: TotpMount, { storage, fields }: ReadCall<typeof codeFields>): Response {
  const key = requireKey(storage, fields.name ?? "");
  const nowMs = wallMs();
  return {
    data: {
      code: currentCode(key, nowMs),
      generated: Math.floor(nowMs / 1000),
      expire_time: (stepAt(nowMs, key) + 1) * key.periodSeconds,
      period: formatDuration(key.periodSeconds * 1000),
    },
  };
}

function validateCode({ wallMs }: TotpMount, { storage, fields }: WriteCall<typeof codeFields>): Response {
  const { name = "", code = "" } = fields;
  const key = requireKey(storage, name);
  if (code === "") throwInvalid("the code value is required");
  // Digits only: with whitespace, a used code would count as a new one (CVE-2025-6014).
  if (!/^[0-9]+$/.test(code) || code.length !== key.digits)
    throwInvalid("invalid number of digits for the code");
  return { data: { valid: useCode(storage, key, { name, code, timeMs: wallMs() }) } };
}

function showKey(_mount: TotpMount, { storage, fields }: KeyCall): Response | undefined {
  const key = storedKeys.find(storage, fields.name ?? "");
  if (!key) return undefined;
  const { issuer, accountName, periodSeconds, algorithm, digits } = key;
  return { data: { issuer, account_name: accountName, period: periodSeconds, algorithm, digits } };
}

function makeKey(mount: TotpMount, call: WriteCall<typeof newKeyFields>): Response | undefined {
  const { fields, storage, warn } = call;
  const request = checkedNewKey(fields);
  const isKnown = storedKeys.has(storage, fields.name ?? "");
  const qrPixels = qrPixelsOf(fields);
  const secret = secretFor(mount, request);
  const key = { ...request, secret: secretToText(secret), usedSteps: [] };
  writeKey(storage, fields.name ?? "", key);
  if (!fields.generate || fields.exported === false) return undefined;
  if (isKnown) warn("The previous key was replaced: devices that use it now generate wrong codes");
  return { data: exported(key, secret, qrPixels) };
}

function removeKey(_mount: TotpMount, { storage, fields }: WriteCall<typeof newKeyFields>): undefined {
  storedKeys.delete(storage, fields.name ?? "");
}

function secretFor({ random }: TotpMount, { secret }: NewKey): Uint8Array {
  return "generatedBytes" in secret ? random.bytes(secret.generatedBytes) : secret;
}

function qrPixelsOf({ qr_size: pixels = DEFAULT_QR_PIXELS }: { qr_size?: number }): number {
  if (pixels >= 0 && pixels <= MAX_QR_PIXELS) return pixels;
  return throwInvalid(`the qr_size value must be from 0 (no QR code) to ${MAX_QR_PIXELS}`);
}

function exported(key: TotpKey, secret: Uint8Array, qrPixels: number): { url: string; barcode?: string } {
  const url = formatOtpauthUrl(key, secret);
  if (qrPixels === 0) return { url };
  const picture = qrPng(url, qrPixels);
  if (picture === "text too long")
    throwInvalid(
      "the key does not fit into a QR code: shorten issuer, account_name or key_size, or set qr_size=0",
    );
  if ("smallestPixels" in picture) {
    throwInvalid(
      `the qr_size value is too small for this key: it must be at least ${picture.smallestPixels}, or 0`,
    );
  }
  return { url, barcode: encodeBase64(picture) };
}

function checkedNewKey(fields: Values): NewKey {
  const { generate = false } = fields;
  if (generate && fields.key) throwInvalid("a key should not be passed if generate is true");
  if (generate && fields.url) throwInvalid("a url should not be passed if generate is true");
  const url = fields.url ? parseOtpauthUrl(fields.url) : undefined;
  const { issuer = fields.issuer ?? "" } = url ?? {};
  const accountName = url?.accountName ?? fields.account_name ?? "";
  if (generate && accountName === "") throwInvalid("the account_name value is required for generated keys");
  if (generate && issuer === "") throwInvalid("the issuer value is required for generated keys");
  return {
    secret: generate ? { generatedBytes: keyBytesOf(fields) } : providedSecret(url?.secret ?? fields.key),
    issuer,
    accountName,
    skew: skewOf(fields),
    ...settingsOf(fields, url),
  };
}

function keyBytesOf({ key_size: size = DEFAULT_KEY_BYTES }: Values): number {
  if (size < 1 || size > MAX_KEY_BYTES) throwInvalid(`the key_size value must be from 1 to ${MAX_KEY_BYTES}`);
  return size;
}

function providedSecret(text: string | undefined): Uint8Array {
  if (!text) throwInvalid("the key value is required: pass key or url, or generate=true for a new key");
  const secret = decodeBase32(text);
  if (!secret || secret.length === 0)
    throwInvalid("invalid key value: it must be base32 (letters and the digits 2 to 7)");
  return secret;
}

function skewOf({ skew = 1 }: Values): 0 | 1 {
  return skew === 0 || skew === 1 ? skew : throwInvalid("the skew value must be 0 or 1");
}

function settingsOf(fields: Values, url: OtpauthUrl | undefined): CodeSettings {
  const digits = url?.digits === undefined ? (fields.digits ?? 6) : Number(url.digits);
  if (digits !== 6 && digits !== 8) throwInvalid("the digits value can only be 6 or 8");
  const periodSeconds = url?.period === undefined ? (fields.period ?? 30) : Number(url.period);
  if (!Number.isInteger(periodSeconds) || periodSeconds <= 0 || periodSeconds > MAX_PERIOD_SECONDS)
    throwInvalid("the period value must be a whole number of seconds, greater than zero and at most a year");
  return { algorithm: algorithmOf(url?.algorithm ?? fields.algorithm), digits, periodSeconds };
}

function algorithmOf(name = "SHA1"): Algorithm {
  const algorithm = name.toUpperCase().replace("SHA-", "SHA");
  return isAlgorithm(algorithm)
    ? algorithm
    : throwInvalid("the algorithm value must be SHA1, SHA256 or SHA512");
}
