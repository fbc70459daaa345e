// <mount>/config/keys and <mount>/cache-config: settings for all keys of the mount.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { narrowing } from "#sdk/logical/fields/field.ts";
import { boolean, integer } from "#sdk/logical/fields/scalars.ts";
import { definePath, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import type { TransitMount } from "../transit-mount.ts";

const keysConfigRecord = jsonRecord<{ disableUpsert: boolean }>("transit-keys-config", 1);
const KEYS_CONFIG = "config/keys";

const keysFields = { disable_upsert: narrowing(boolean("Do not create missing keys during encryption.")) };

export const keysConfigPath = definePath<TransitMount>()(keysFields, {
  pattern: "config/keys",
  takesBounds: true,
  summary: "Configuration of all keys.",
  operations: {
    read: reads((_mount, call) => describeKeysConfig(call.cachedStorage)),
    update: writes(configureKeys),
  },
});

export function isUpsertDisabled(cachedStorage: ReadStorageView): boolean {
  return cachedStorage.read(keysConfigRecord, KEYS_CONFIG)?.disableUpsert === true;
}

function describeKeysConfig(cachedStorage: ReadStorageView): Response {
  return { data: { disable_upsert: isUpsertDisabled(cachedStorage) } };
}

function configureKeys(
  _mount: TransitMount,
  { fields, cachedStorage }: WriteCall<typeof keysFields>,
): Response {
  const disableUpsert = fields.disable_upsert ?? false;
  cachedStorage.write(keysConfigRecord, KEYS_CONFIG, { disableUpsert });
  return { data: { disable_upsert: disableUpsert } };
}

const cacheRecord = jsonRecord<{ size: number }>("transit-cache", 1);
const CACHE_CONFIG = "config/cache";
const MIN_SIZE = 10;

const cacheFields = { size: integer("Number of keys to cache; 0 for no per-mount limit.") };

/** Stored and returned only: this server caches keys together with all other records, under one limit. */
export const cacheConfigPath = definePath<TransitMount>()(cacheFields, {
  pattern: "cache-config",
  summary: "Size of the cache of keys.",
  operations: {
    read: reads((_mount, { cachedStorage }) => ({
      data: { size: cachedStorage.read(cacheRecord, CACHE_CONFIG)?.size ?? 0 },
    })),
    update: writes(configureCache),
  },
});

function configureCache(_mount: TransitMount, call: WriteCall<typeof cacheFields>): Response {
  const size = call.fields.size ?? 0;
  if (size !== 0 && size < MIN_SIZE) {
    const reason = `size must be 0 or a value greater or equal to ${MIN_SIZE}`;
    throwInvalid(reason);
  }
  if (size !== 0) call.warn("the size is stored, but has no effect: the server limits its cache of keys");
  call.cachedStorage.write(cacheRecord, CACHE_CONFIG, { size });
  return { data: { size } };
}
