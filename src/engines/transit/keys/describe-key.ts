import type { JsonObject, JsonValue } from "#lib/base/json/raw-json.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import { mapInSlices } from "#sdk/framework/time-slices.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import type { KeyVersion } from "./key-settings.ts";
import { usableVersions } from "./stored-keys.ts";
import type { KeyMoment, TransitKey } from "./transit-key.ts";

/** Returns the public key of a version. A derived key has one for each context and none without a context. */
type PublicKeyOf = (version: KeyVersion) => string;

export async function describeKey(
  cachedStorage: ReadStorageView,
  key: TransitKey,
  publicKeyOf?: PublicKeyOf,
): Promise<JsonObject> {
  const { type } = key;
  return {
    name: key.name,
    type: type.name,
    ...(type.parameterSet && { parameter_set: type.parameterSet }),
    ...describeSettings(key),
    latest_version: key.latest,
    ...(type.sizes
      ? { key_size: key.settings.keySize }
      : { keys: await versionsOf(cachedStorage, key, publicKeyOf) }),
    supports_encryption: type.cipher !== undefined,
    supports_decryption: type.cipher !== undefined,
    supports_signing: type.signer !== undefined,
    supports_derivation: type.canDerive,
    ...(key.backedUp && { backup_info: describeMoment(key.backedUp) }),
    ...(key.restored && { restore_info: describeMoment(key.restored) }),
  };
}

function describeSettings({ settings }: TransitKey): JsonObject {
  const { derived, convergent, imported } = settings;
  return {
    derived,
    ...(derived && { kdf: "hkdf_sha256", convergent_encryption: convergent }),
    // Vault's value for keys of version 3 of its convergent encryption, meaning "see the versions".
    ...(convergent && { convergent_encryption_version: -1 }),
    exportable: settings.exportable,
    allow_plaintext_backup: settings.allowPlaintextBackup,
    deletion_allowed: settings.deletionAllowed,
    auto_rotate_period: settings.autoRotateSeconds,
    imported_key: imported,
    ...(imported && { imported_key_allow_rotation: settings.allowImportedRotation }),
    soft_deleted: settings.softDeleted,
    min_available_version: settings.minAvailable,
    min_decryption_version: settings.minDecryption,
    min_encryption_version: settings.minEncryption,
  };
}

function describeMoment({ timeMs, version }: KeyMoment): JsonObject {
  return { time: formatRfc3339(timeMs), version };
}

async function versionsOf(
  cachedStorage: ReadStorageView,
  key: TransitKey,
  publicKeyOf?: PublicKeyOf,
): Promise<JsonObject> {
  return Object.fromEntries(
    await mapInSlices(
      usableVersions(cachedStorage, key),
      (version) => [version.number, describeVersion(key, version, publicKeyOf)] as const,
    ),
  );
}

function describeVersion(
  { type, settings }: TransitKey,
  version: KeyVersion,
  publicKeyOf?: PublicKeyOf,
): JsonValue {
  const { exportPublic } = type.material;
  if (!exportPublic) return Math.floor(version.createdMs / 1000);
  const show = publicKeyOf ?? (settings.derived ? () => "" : exportPublic);
  return {
    name: type.versionName,
    public_key: show(version),
    creation_time: formatRfc3339(version.createdMs),
    certificate_chain: version.certificateChain,
  };
}
