// Rotation of the barrier's key: new records use the new key, and older keys still decrypt. Keys rotate on
// request, by age, and before random nonces risk repeating (NIST SP 800-38D §8.3: 2^32 encryptions).
import { MAX_TERMS } from "#core/barrier/key-memory.ts";
import { KEYRING_KEY, Keyring } from "#core/barrier/keyring.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
import { jsonRecord, type RecordKind } from "#sdk/logical/record.ts";
import { clusterKey } from "#storage/key-areas.ts";
import type { Transaction } from "../state/transaction.ts";

/** 90% of 2^32, as in Vault. */
export const MAX_OPERATIONS = 3_865_470_566;
export const MIN_OPERATIONS = 1_000_000;
export const MIN_INTERVAL_SECONDS = 24 * 3600;
/** No node can load more than MAX_TERMS. The last slots are reserved for keys that reach MAX_OPERATIONS. */
const MAX_WANTED_TERMS = MAX_TERMS - 1024;

export interface RotationConfig {
  enabled: boolean;
  maxOperations: number;
  /** 0: no rotation by age. */
  intervalSeconds: number;
}

export const DEFAULT_ROTATION: RotationConfig = {
  enabled: true,
  maxOperations: MAX_OPERATIONS,
  intervalSeconds: 0,
};
export const ROTATION_KEY = clusterKey("core", "rotation");
export const rotationRecord = jsonRecord<RotationConfig>("rotation", 1);

/** Records that the active term has encrypted, reserved ahead in blocks so that no crash loses count. */
export interface EncryptionCount {
  term: number;
  reserved: number;
}

export const ENCRYPTION_COUNT_KEY = clusterKey("core", "encryption-count");
export const encryptionCountRecord = jsonRecord<EncryptionCount>("encryption-count", 1);

/** The stored keyring. Wipe it after use. */
export function readKeyring(transaction: Transaction): Keyring {
  const keyring = transaction.readOnce(keyringRecord, KEYRING_KEY);
  if (!keyring) throw new TypeError("the stored keyring is missing");
  return keyring;
}

/** Manual rotation. @throws VaultError invalid_request when only reserved keyring slots remain */
export function rotateAtWill(transaction: Transaction): void {
  const keyring = readKeyring(transaction);
  const { length: count } = keyring.terms;
  keyring.wipe();
  if (count >= MAX_WANTED_TERMS)
    throwInvalid(
      `the keyring has ${count} keys: its remaining slots are reserved for keys that reach the ` +
        "encryption limit",
    );
  rotateKeyring(transaction);
}

/** Adds a term; takes effect on a thread when it reloads the keyring. */
export function rotateKeyring(transaction: Transaction): void {
  const before = readKeyring(transaction);
  const key = randomBytes(32);
  const after = before.withNewTerm(key, transaction.nowMs);
  const encoded = after.encode();
  transaction.writeUnderRootKey(KEYRING_KEY, encoded);
  encoded.fill(0);
  after.wipe();
}

export interface ActiveTerm {
  readonly term: number;
  readonly installedAtMs: number;
  readonly operations: number;
}

/** Whether the active term needs rotation. @returns withheld: due, but only reserved slots remain */
export function rotationNeed(
  config: RotationConfig,
  active: ActiveTerm,
  nowMs: number,
): "due" | "withheld" | "none" {
  if (!isRotationDue(config, active, nowMs)) return "none";
  if (active.term < MAX_WANTED_TERMS) return "due";
  return active.term < MAX_TERMS && active.operations >= MAX_OPERATIONS ? "due" : "withheld";
}

function isRotationDue(config: RotationConfig, active: ActiveTerm, nowMs: number): boolean {
  if (active.operations >= Math.min(config.maxOperations, MAX_OPERATIONS)) return true;
  if (!config.enabled || config.intervalSeconds === 0) return false;
  return nowMs - active.installedAtMs >= config.intervalSeconds * 1000;
}

const keyringRecord: RecordKind<Keyring> = {
  name: "keyring",
  version: 1,
  encode: (keyring) => keyring.encode(),
  decode: (bytes) => Keyring.decode(bytes),
};
