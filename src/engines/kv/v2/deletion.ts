// Deletes, undeletes and destroys versions. Others are skipped, and a repetition changes nothing.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { integerList } from "#sdk/logical/fields/collections.ts";
import { definePath, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { deletionOf, type KvMount, readSettings } from "./mount-settings.ts";
import { authorOf, type SecretKey, withDeleter } from "./secret-key.ts";
import { eventVersions, forSecret, secretPathField } from "./secret-path.ts";
import { changeInfo, infoOf, readKey, removeValue, writeKey } from "./stored-keys.ts";
import { isGone, type VersionInfo } from "./version-infos.ts";

const versionFields = {
  path: secretPathField,
  versions: integerList("Version numbers."),
};
type Call = WriteCall<typeof versionFields>;

interface Times {
  nowMs: number;
  /** When a version that is written now will be deleted by `delete_version_after`; 0: never. */
  nextDeletionMs: number;
}

/** @returns the changed info; undefined: nothing changes */
type Change = (info: VersionInfo, times: Times) => VersionInfo | undefined;

const deleted: Change = (info, { nowMs }) =>
  isGone(info, nowMs) ? undefined : { ...info, deletionMs: nowMs };
/** `delete_version_after` starts again when a version is undeleted. */
const undeleted: Change = (info, { nextDeletionMs }) =>
  info.isDestroyed || info.deletionMs === nextDeletionMs
    ? undefined
    : { ...info, deletionMs: nextDeletionMs };
const destroyed: Change = (info) => (info.isDestroyed ? undefined : { ...info, isDestroyed: true });

export const versionPaths = [
  versionPath("delete", "Delete versions; they can be restored.", deleted),
  versionPath("undelete", "Restore deleted versions.", undeleted),
  versionPath("destroy", "Permanently remove versions.", destroyed),
];

/** DELETE <mount>/data/:path. */
export function deleteNewest(
  path: string,
  call: Omit<WriteCall, "fields"> & { fields: { readonly path?: string } },
): Response | undefined {
  const key = readKey(call.storage, path);
  if (key) change(call, { type: "data-delete", path, key, versions: [key.currentVersion] }, deleted);
  return undefined;
}

function versionPath(type: string, summary: string, how: Change) {
  const run = forSecret((path, call: Call) => {
    const versions = call.fields.versions ?? [];
    if (versions.length === 0) throwInvalid("No version number provided");
    const key = readKey(call.storage, path);
    if (key) change(call, { type, path, key, versions }, how);
    return undefined;
  });
  return definePath<KvMount>()(versionFields, {
    pattern: `${type}/:path*`,
    writeEffect: how === undeleted ? "ordinary" : "destroys",
    summary,
    operations: { update: writes(run, { summary, ...(how !== undeleted && { freesSpace: true }) }) },
  });
}

interface Chosen {
  /** Event type. */
  type: string;
  path: string;
  key: SecretKey;
  versions: readonly number[];
}

type ChangingCall = Pick<WriteCall, "storage" | "cachedStorage" | "nowMs" | "emitEvent" | "caller">;

function change(call: ChangingCall, chosen: Chosen, how: Change): void {
  const { storage, cachedStorage, nowMs } = call;
  let key = chosen.key;
  const nextDeletionMs = deletionOf(readSettings(cachedStorage), key.settings.deleteAfterSeconds, nowMs);
  const by = authorOf(call, chosen.type === "data-delete" ? "delete" : "update");
  let hasChanged = false;
  for (const version of new Set(chosen.versions)) {
    const info = infoOf(storage, key, version);
    const after = info && how(info, { nowMs, nextDeletionMs });
    if (!after) continue;
    hasChanged = true;
    key = changeInfo(storage, key, version, after);
    if (how !== destroyed) key = withDeleter(key, version, how === deleted ? by : undefined);
    if (after.isDestroyed) key = removeValue(storage, key, version);
  }
  if (!hasChanged) return;
  writeKey(storage, chosen.path, key);
  call.emitEvent(`kv-v2/${chosen.type}`, { dataPath: `data/${chosen.path}`, metadata: eventVersions(key) });
}
