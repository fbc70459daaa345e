// A key with its settings and versions. These objects are shared between requests and immutable.
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { KeyType } from "../key-types/key-type.ts";
import type { KeySettings, KeyVersion } from "./key-settings.ts";

/** Time and newest version at a backup or restore. */
export interface KeyMoment {
  readonly timeMs: number;
  readonly version: number;
}

export interface TransitKey {
  readonly name: string;
  readonly type: KeyType;
  readonly settings: KeySettings;
  readonly latest: number;
  /** Versions up to this number are archived (stored-keys.ts). */
  readonly archived: number;
  /** All other versions, from the oldest to the newest. */
  readonly recent: readonly KeyVersion[];
  readonly backedUp: KeyMoment | undefined;
  readonly restored: KeyMoment | undefined;
}

export function newestOf(key: TransitKey): KeyVersion {
  const newest = key.recent.at(-1);
  if (!newest) throw new TypeError("a key has at least one version");
  return newest;
}

/** @throws VaultError invalid_request for a soft-deleted key */
export function requireUsable(key: TransitKey): TransitKey {
  if (!key.settings.softDeleted) return key;
  throwInvalid("refusing to use soft-deleted key");
}
