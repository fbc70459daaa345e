// Settings of a mount: defaults for its keys, and the progress of an upgrade.
import { formatDuration, parseDurationSeconds } from "#lib/base/duration.ts";
import type { Random } from "#lib/base/random.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { type SettingsOf, setting, settingsOf } from "#sdk/framework/setting.ts";
import { type Field, narrowing } from "#sdk/logical/fields/field.ts";
import { withDefault } from "#sdk/logical/fields/form.ts";
import { boolean, integer, jsonOf } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";
import { ID_BYTES, newSecretKey, type SecretKey } from "./secret-key.ts";

const STANDARD_MAX_VERSIONS = 10;
/** The removal of a key with all its versions must fit into one log entry. */
const MAX_VERSIONS = 4096;

const configFields = {
  max_versions: setting(
    "maxVersions",
    withDefault(10, integer("Number of versions to keep; a key can have a larger number.")),
    { take: checkedMaxVersions },
  ),
  cas_required: setting("casRequired", narrowing(boolean("Require check-and-set for all writes."))),
  // 0: never; negative: never, even if a key has its own setting.
  delete_version_after: setting("deleteAfterSeconds", signedSeconds("Delete each version after this time."), {
    show: showSeconds,
  }),
  metadata_cas_required: setting(
    "metadataCasRequired",
    narrowing(boolean("Require check-and-set for all changes of metadata.")),
  ),
};
type MountSettings = SettingsOf<typeof configFields>;

const mountSettings = settingsOf(configFields);
const settingsRecord = jsonRecord<MountSettings>("kv-config", 1);
const upgradeRecord = jsonRecord<UpgradeProgress>("kv-upgrade", 1);
const SETTINGS_KEY = "config";
const UPGRADE_KEY = "upgrade";

export function readSettings(cachedStorage: ReadStorageView): MountSettings {
  return cachedStorage.read(settingsRecord, SETTINGS_KEY) ?? mountSettings.first;
}

/** Exists while an upgrade from version 1 is running. */
interface UpgradeProgress {
  startedAtMs: number;
  /** The path that was converted last. Undefined: starts from the beginning. */
  after?: string;
}

export function readUpgrade(cachedStorage: ReadStorageView): UpgradeProgress | undefined {
  return cachedStorage.read(upgradeRecord, UPGRADE_KEY);
}

/** @param progress undefined: the upgrade is complete */
export function writeUpgrade(cachedStorage: StorageView, progress: UpgradeProgress | undefined): void {
  if (progress) cachedStorage.write(upgradeRecord, UPGRADE_KEY, progress);
  else cachedStorage.delete(UPGRADE_KEY);
}

/** The larger limit of mount and key: the smaller one would destroy versions that the other keeps. */
export function versionsToKeep(mount: MountSettings, keyMaxVersions: number): number {
  return Math.max(mount.maxVersions, keyMaxVersions) || STANDARD_MAX_VERSIONS;
}

/** When a version that is written or undeleted now will be deleted, in epoch milliseconds; 0: never. */
export function deletionOf(mount: MountSettings, keySeconds: number, nowMs: number): number {
  if (mount.deleteAfterSeconds < 0) return 0;
  const given = [keySeconds, mount.deleteAfterSeconds].filter((seconds) => seconds > 0);
  return given.length === 0 ? 0 : nowMs + Math.min(...given) * 1000;
}

/** @throws VaultError invalid_request for a number that is not supported */
export function checkedMaxVersions(maxVersions: number): number {
  if (maxVersions >= 0 && maxVersions <= MAX_VERSIONS) return maxVersions;
  throwInvalid(`max_versions: expected a number from 0 to ${MAX_VERSIONS}`);
}

export function showSeconds(seconds: number): string {
  return formatDuration(seconds * 1000);
}

/** Seconds; -1 for every negative duration. */
function signedSeconds(description: string): Field<number> {
  return {
    type: "duration",
    description,
    expected: 'a duration in seconds or like "1h30m"; below zero: never',
    parse(parameter) {
      const value = jsonOf(parameter);
      if (value === null) return 0;
      if (typeof value !== "string" && typeof value !== "number") return undefined;
      const seconds = parseDurationSeconds(value);
      if (seconds === "negative") return -1;
      return typeof seconds === "number" ? seconds : undefined;
    },
  };
}

// <mount>/config: settings for all keys of a mount.
export const configPath = definePath<KvMount>()(configFields, {
  pattern: "config",
  keepsOmitted: true,
  takesBounds: true,
  summary: "Settings of this mount.",
  operations: {
    read: reads(readConfig, { summary: "Read the settings." }),
    update: writes(writeConfig, { summary: "Change some settings and keep the others." }),
  },
});

function readConfig(mount: KvMount, { cachedStorage }: ReadCall<typeof configFields>): Response {
  mount.requireReady(cachedStorage);
  return { data: mountSettings.describe(readSettings(cachedStorage)) };
}

function writeConfig(mount: KvMount, call: WriteCall<typeof configFields>): undefined {
  const { cachedStorage, fields } = call;
  mount.requireReady(cachedStorage);
  cachedStorage.write(settingsRecord, SETTINGS_KEY, mountSettings.after(readSettings(cachedStorage), fields));
  call.emitEvent("kv-v2/config-write");
}

export class KvMount {
  readonly #random: Random;
  /** An upgrade runs once, so this is not checked again. */
  #isReady = false;

  readonly wallMs: () => number;

  constructor(random: Random, wallMs: () => number) {
    this.#random = random;
    this.wallMs = wallMs;
  }

  /** @throws VaultError invalid_request while an upgrade from version 1 is running */
  requireReady(cachedStorage: ReadStorageView): void {
    if (this.#isReady) return;
    if (readUpgrade(cachedStorage)) {
      throwInvalid(
        "Upgrading from non-versioned to versioned data. This backend will be unavailable for a brief period and will resume service shortly.",
      );
    }
    this.#isReady = true;
  }

  newKey(nowMs: number): SecretKey {
    return newSecretKey(this.#random.bytes(ID_BYTES), nowMs);
  }
}
