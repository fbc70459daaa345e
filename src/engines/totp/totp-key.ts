// A stored key: the secret that an authenticator shares, how its codes are made, and which of them were used.
import { decodeBase64, encodeBase64 } from "#lib/base/bytes.ts";
import type { Random } from "#lib/base/random.ts";
import { throwInvalidRequest } from "#lib/base/vault-error.ts";
import { equalSecrets } from "#lib/crypto/equal.ts";
import { StoredFolder } from "#sdk/framework/stored-folder.ts";
import {
  type CodeSettings,
  codeOf,
  stepAt,
  stepsOfCode,
  withUsed,
} from "#sdk/framework/totp/one-time-code.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";

export interface TotpKey extends CodeSettings {
  /** In base64. */
  secret: string;
  issuer: string;
  accountName: string;
  /** How many periods before and after the current one a code may come from. */
  skew: 0 | 1;
  /** Periods whose codes were accepted, the latest first. */
  usedSteps: readonly number[];
}

export const storedKeys = new StoredFolder("key/", jsonRecord<TotpKey>("totp-key", 1));

/** @throws VaultError invalid_request when there is none */
export function requireKey(storage: ReadStorageView, name: string): TotpKey {
  return storedKeys.find(storage, name) ?? throwInvalidRequest("unknown key");
}

/** Replaces the key of that name. A code that was used with the same secret stays used. */
export function writeKey(storage: StorageView, name: string, key: Omit<TotpKey, "usedSteps">): void {
  const before = storedKeys.find(storage, name);
  const isSame = before?.periodSeconds === key.periodSeconds && equalSecrets(before.secret, key.secret);
  storedKeys.write(storage, name, { ...key, usedSteps: isSame ? before.usedSteps : [] });
}

export function secretToText(secret: Uint8Array): string {
  return encodeBase64(secret);
}

export function currentCode(key: TotpKey, timeMs: number): string {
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
export function useCode(storage: StorageView, key: TotpKey, { name, code, timeMs }: CodeUse): boolean {
  const matching = stepsOfCode(secretOf(key), code, key, timeMs);
  if (matching.some((step) => key.usedSteps.includes(step)))
    throwInvalidRequest("code already used; wait until the next time period");
  if (matching.length === 0) return false;
  storedKeys.write(storage, name, { ...key, usedSteps: withUsed(key.usedSteps, matching) });
  return true;
}

function secretOf({ secret }: TotpKey): Uint8Array {
  return decodeBase64(secret) ?? throwInvalidRequest("the stored key is corrupt: write it again");
}

export interface TotpMount {
  random: Random;
  /** Phones compute codes by the real time of day. */
  wallMs: () => number;
}
