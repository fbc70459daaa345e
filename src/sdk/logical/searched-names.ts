// What an engine provides for the search through all mounts: names of secrets, their custom metadata, and the
// paths whose policies decide who may see them.
import type { JsonObject, RawJson } from "#lib/base/json/raw-json.ts";
import type { ReadStorageView } from "./storage-view.ts";

export interface SearchedNames {
  /** Storage prefix in the mount, with a trailing slash. There is one record for each secret below it. */
  readonly storedBelow: string;
  /** The API path in the mount that lists a folder. @param folder "" or with a trailing slash */
  listedAt(folder: string): string;
  /** The API paths in the mount that concern a secret or folder. Absent: only the one with its name. */
  pathsOf?(name: string): readonly string[];
  /** Absent: the secrets have no custom metadata. */
  readonly metadata?: {
    /** The API path in the mount that reads it. */
    readAt(name: string): string;
    of(storage: ReadStorageView, name: string): SecretMetadata | undefined;
  };
  /** The index of secrets with an expiration time. Absent: there are none. */
  readonly expiring?: {
    /** Storage prefix of its entries, with a trailing slash. */
    readonly storedBelow: string;
    /** The secret of an entry; `undefined`: the entry is stale. */
    nameAt(views: { storage: ReadStorageView; nowMs: number }, entry: string): string | undefined;
  };
}

export interface SecretMetadata {
  readonly custom: RawJson | undefined;
  readonly changedMs: number;
  /** The author, as the engine's responses show it; `undefined`: unknown. */
  changedBy(): JsonObject | RawJson | undefined;
  /** Its number, and whether it is deleted or destroyed, as the engine's responses show them. */
  currentVersion(): JsonObject;
  /** Whether the current version is deleted or destroyed. */
  isDeleted(nowMs: number): boolean;
}
