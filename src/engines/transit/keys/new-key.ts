import { assert } from "#lib/base/assert.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";
import type { KeyType } from "../key-types/key-type.ts";
import { KEY_TYPE_NAMES, keyTypes } from "../key-types/key-types.ts";
import { type KeySettings, type KeyVersion, NEW_KEY_SETTINGS } from "./key-settings.ts";
import { findVersion, type NewVersion, withVersion, writeKey } from "./stored-keys.ts";
import { newestOf, type TransitKey } from "./transit-key.ts";

export function requireKeyType(name: string, parameterSet = ""): KeyType {
  const named = keyTypes().filter((type) => type.name === name);
  if (named.length === 0) throwInvalid(`unknown key type: expected one of ${KEY_TYPE_NAMES.join(", ")}`);
  const sets = named.flatMap((type) => type.parameterSet ?? []);
  const type = named.find((one) => (one.parameterSet ?? "") === parameterSet);
  if (type) return type;
  if (sets.length > 0) throwInvalid(`parameter_set must be one of ${sets.join(", ")} for key type ${name}`);
  // Vault ignores it for other types, but here it could contradict the name.
  if (named[0] && !named[0].isMlDsa) return named[0];
  throwInvalid(`parameter_set is not valid for key type ${name}, whose name includes the parameter set`);
}

export interface NewKeyRequest {
  name: string;
  type: KeyType;
  settings: Partial<KeySettings>;
}

/** Applies defaults. @throws VaultError for contradictory settings */
export function checkedNewKey({ name, type, settings }: NewKeyRequest): Omit<TransitKey, "recent"> {
  const whole = { ...NEW_KEY_SETTINGS, ...settings };
  requireDerivable(type, whole);
  requireSize(type, whole.keySize);
  requirePeriod(type, whole.autoRotateSeconds);
  return { name, type, settings: whole, latest: 0, archived: 0, backedUp: undefined, restored: undefined };
}

function requireDerivable(type: KeyType, { derived, convergent }: KeySettings): void {
  if (convergent && !derived) throwInvalid("convergent encryption requires derivation to be enabled");
  if (derived && !type.canDerive)
    throwInvalid(`key derivation and convergent encryption not supported for keys of type ${type.name}`);
  if (convergent && !type.cipher?.canConverge)
    throwInvalid(`convergent encryption not supported for keys of type ${type.name}`);
}

function requireSize({ name, sizes }: KeyType, size: number): void {
  if (!sizes) {
    if (size !== 0) throwInvalid(`key_size is not valid for algorithm ${name}`);
  } else if (size < sizes.min || size > sizes.max) {
    throwInvalid(`invalid key_size ${size}: expected ${sizes.min} to ${sizes.max} bytes`);
  }
}

const MIN_PERIOD_SECONDS = 3600;

export function requirePeriod(type: KeyType, seconds: number): number {
  if (seconds !== 0 && type.isManaged)
    throwInvalid(
      "auto_rotate_period is not supported for managed keys: rotate to another managed key manually",
    );
  if (seconds === 0 || seconds >= MIN_PERIOD_SECONDS) return seconds;
  return throwInvalid("auto rotate period must be 0 to disable or at least an hour");
}

export function createKey(cachedStorage: StorageView, request: NewKeyRequest, first: NewVersion): TransitKey {
  const key = withVersion(cachedStorage, { ...checkedNewKey(request), recent: [] }, first);
  writeKey(cachedStorage, key);
  return key;
}

/** Why the bounds on a key's versions are invalid; undefined: they are valid. */
export function versionsProblem(
  latest: number,
  { minDecryption, minEncryption, minAvailable }: KeySettings,
): string | undefined {
  if (minDecryption < 0) return "min decryption version cannot be negative";
  if (minEncryption < 0) return "min encryption version cannot be negative";
  if (minDecryption > latest)
    return `cannot set min decryption version of ${minDecryption}, latest key version is ${latest}`;
  if (minEncryption > latest)
    return `cannot set min encryption version of ${minEncryption}, latest key version is ${latest}`;
  if (minEncryption > 0 && minEncryption < minDecryption)
    return `cannot set min encryption/decryption values; min encryption version of ${minEncryption} must be greater than or equal to min decryption version of ${minDecryption}`;
  return minDecryption < minAvailable
    ? "min decryption version should not be less than min available version"
    : undefined;
}

/**
 * Selects the version of a key for a request.
 * @param asked 0: the newest
 * @param purpose "encryption" or "signing", for the error message
 * @throws VaultError invalid_request for a version that does not exist or may not be used for new data
 */
export function versionToUse(
  cachedStorage: ReadStorageView,
  key: TransitKey,
  asked: number,
  purpose: "encryption" | "signing",
): KeyVersion {
  if (asked === 0 || asked === key.latest) return newestOf(key);
  const { minEncryption, minDecryption } = key.settings;
  if (asked < 0) throwInvalid(`requested version for ${purpose} is negative`);
  if (asked > key.latest)
    throwInvalid(`requested version for ${purpose} is higher than the latest key version`);
  if (asked < Math.max(minEncryption, minDecryption))
    throwInvalid(`requested version for ${purpose} is less than the minimum encryption key version`);
  return existingVersion(cachedStorage, key, asked);
}

/** A version that must exist according to the key's settings. */
export function existingVersion(cachedStorage: ReadStorageView, key: TransitKey, number: number): KeyVersion {
  const version = findVersion(cachedStorage, key, number);
  assert(version, "a version between the minimum and the newest is stored");
  return version;
}
