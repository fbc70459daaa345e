// Reads backups of this server, Vault and OpenBao. The content is not trusted: every key is built again from
// its numbers, and its settings are checked like those of a request.
import { decodeBase64, EMPTY_BYTES } from "#lib/base/bytes.ts";
import { parseRfc3339 } from "#lib/base/rfc3339.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { chainOfDer } from "#lib/crypto/certificate-chain.ts";
import { DerBudget } from "#lib/crypto/x509/der-budget.ts";
import { timeSlices } from "#sdk/framework/time-slices.ts";
import type { KeyType } from "../key-types/key-type.ts";
import { keyTypes } from "../key-types/key-types.ts";
import type { KeyMaterial, KeySettings, KeyVersion } from "../keys/key-settings.ts";
import { type BackupMaterial, type BackupNode, parseBackup } from "./backup-format.ts";

const NANOSECONDS = 1_000_000_000n;
const KDF_HKDF = 1;
const CONVERGENT_VERSION = 3;
/** Only HMAC keys have a size. OpenBao uses Vault's HMAC type number for XChaCha20. */
const HMAC_NUMBERS = [11, 10];
const VAULT_ML_DSA = 14;

export interface BackedUpKey {
  name: string;
  type: KeyType;
  settings: KeySettings;
  latest: number;
  /** All available versions, from the oldest to the newest without a gap. */
  versions: KeyVersion[];
  backedUp: { timeMs: number; version: number } | undefined;
}

/** @throws VaultError invalid_request when the text is not a valid backup */
export async function readBackup(bytes: Uint8Array): Promise<BackedUpKey> {
  const root = parseBackup(bytes);
  const policy = root.at("policy");
  const type = typeOf(policy);
  const settings = settingsOf(policy);
  const latest = policy.at("latest_version").integer();
  const versions = await versionsOf(root, { type, settings, latest });
  const first = versions[0]?.number ?? 1;
  const minAvailable = first > 1 ? first : settings.minAvailable;
  return {
    name: policy.at("name").text(),
    type,
    settings: { ...settings, minAvailable },
    latest,
    versions,
    backedUp: momentOf(policy.at("backup_info")),
  };
}

function typeOf(policy: BackupNode): KeyType {
  const number = policy.at("type").integer();
  const isHmac = HMAC_NUMBERS.includes(number) && policy.at("key_size").integer() > 0;
  if (number === VAULT_ML_DSA && policy.at("ParameterSet").text() !== "")
    rejectBackup("Vault Enterprise's format of ML-DSA keys is not supported: import the key as PKCS #8");
  const set = policy.at("parameter_set").text();
  const type = keyTypes().find(({ backupNumber, sizes, parameterSet = "" }) =>
    isHmac ? sizes : backupNumber === number && !sizes && parameterSet === set,
  );
  // Vault's CMAC keys have the numbers of OpenBao's ML-DSA keys, but no public key.
  const versions = policy.at("keys").members();
  const isCmac = type?.isMlDsa && versions.every(([, entry]) => entry.at("public_key").text() === "");
  return type && !isCmac ? type : rejectBackup("the type of the key is not supported");
}

function settingsOf(policy: BackupNode): KeySettings {
  const derived = policy.at("derived").boolean();
  if (derived && policy.at("kdf").integer() !== KDF_HKDF)
    rejectBackup("its key derivation function is not supported");
  if (policy.at("version_template").text() !== "") rejectBackup("its ciphertext format is not supported");
  return {
    derived,
    convergent: policy.at("convergent_encryption").boolean(),
    exportable: policy.at("exportable").boolean(),
    allowPlaintextBackup: policy.at("allow_plaintext_backup").boolean(),
    deletionAllowed: policy.at("deletion_allowed").boolean(),
    imported: policy.at("Imported").boolean(),
    allowImportedRotation: policy.at("AllowImportedKeyRotation").boolean(),
    softDeleted: policy.at("soft_deleted").boolean(),
    autoRotateSeconds: secondsIn(policy.at("auto_rotate_period")),
    keySize: policy.at("key_size").integer(),
    minDecryption: Math.max(1, policy.at("min_decryption_version").integer()),
    minEncryption: policy.at("min_encryption_version").integer(),
    minAvailable: policy.at("min_available_version").integer(),
  };
}

/** Converts nanoseconds, which exceed a number's precision from 104 days on. */
function secondsIn(duration: BackupNode): number {
  return Number((duration.big() ?? 0n) / NANOSECONDS);
}

function momentOf(node: BackupNode): BackedUpKey["backedUp"] {
  const version = node.at("version").integer();
  return version === 0 ? undefined : { timeMs: timeOf(node.at("time")), version };
}

function timeOf(node: BackupNode): number {
  return Math.max(0, Math.floor(parseRfc3339(node.text()) ?? 0));
}

type Frame = Pick<BackedUpKey, "type" | "settings" | "latest">;

/** Old versions are in the archive, current ones in the policy. Read from the newest to the first gap. */
async function versionsOf(root: BackupNode, frame: Frame): Promise<KeyVersion[]> {
  const { settings, latest } = frame;
  const entries = new Map<number, BackupNode>();
  const oldest = root.at("policy").at("archive_min_version").integer();
  const archived = root.at("archived_keys").at("keys").items();
  for (const [at, entry] of archived.entries()) entries.set(oldest + at, entry);
  for (const [number, entry] of root.at("policy").at("keys").members()) entries.set(Number(number), entry);
  const versions: KeyVersion[] = [];
  // Checking one key pair can take milliseconds.
  const pause = timeSlices();
  for (let number = latest; number >= Math.max(1, settings.minAvailable); number--) {
    const entry = entries.get(number);
    if (!entry) break;
    // Vault can change a key's type at a rotation.
    const algorithm = entry.at("algorithm").big();
    if (algorithm !== undefined && algorithm !== (root.at("policy").at("type").big() ?? 0n))
      rejectBackup(`version ${number} has another algorithm than the key, which is not supported`);
    await pause();
    versions.unshift(versionOf(frame, number, entry));
  }
  const first = versions[0]?.number;
  if (first === undefined || first > settings.minDecryption) rejectBackup("versions of the key are missing");
  return versions;
}

function versionOf({ type, settings }: Frame, number: number, entry: BackupNode): KeyVersion {
  const scheme = entry.at("convergent_version").integer();
  if (settings.convergent && scheme !== CONVERGENT_VERSION)
    rejectBackup("its version of convergent encryption is not supported");
  const material = builtMaterial(type, materialOf(entry));
  const time = timeOf(entry.at("time"));
  return {
    number,
    createdMs: time > 0 ? time : Math.max(0, entry.at("creation_time").integer()) * 1000,
    hmacKey: type.sizes ? material.secret : (entry.at("hmac_key").bytes() ?? EMPTY_BYTES),
    ...material,
    certificateChain: chainOf(entry.at("certificate_chain")),
  };
}

function chainOf(node: BackupNode): string {
  const certificates = node.items().map((item) => decodeBase64(item.text()) ?? EMPTY_BYTES);
  const budget = new DerBudget();
  budget.addBlocks("backup", certificates.length);
  for (const der of certificates) budget.addDer("backup", der);
  return chainOfDer(certificates) ?? rejectBackup("it contains a certificate that cannot be read");
}

function builtMaterial(type: KeyType, material: BackupMaterial): KeyMaterial {
  try {
    return type.material.fromBackup(material);
  } catch {
    return rejectBackup("a version's key material is invalid for its type");
  }
}

function materialOf(entry: BackupNode): BackupMaterial {
  const key = entry.at("key").bytes();
  const x = entry.at("ec_x").big();
  const y = entry.at("ec_y").big();
  const d = entry.at("ec_d").big();
  const [p, q] = entry.at("rsa_key").at("Primes").items();
  const [n, e, rsaD] = ["N", "E", "D"].map((name) => entry.at("rsa_key").at(name).big());
  const [publicN, publicE] = ["N", "E"].map((name) => entry.at("rsa_public_key").at(name).big());
  const primes = [p?.big(), q?.big()];
  return {
    ...(key && { key }),
    ...(x !== undefined && y !== undefined && { ec: { x, y, ...(d !== undefined && { d }) } }),
    ...(n && e && rsaD && primes[0] && primes[1] && { rsa: { n, e, d: rsaD, p: primes[0], q: primes[1] } }),
    ...(publicN && publicE && { rsaPublic: { n: publicN, e: publicE } }),
    publicKey: entry.at("public_key").text(),
  };
}

function rejectBackup(reason: string): never {
  throwInvalid(`failed to restore the backup: ${reason}`);
}
