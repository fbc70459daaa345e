import { throwInvalid } from "#lib/base/vault-error.ts";
import type { FieldValues } from "#sdk/logical/fields/field.ts";
import { boolean, integer } from "#sdk/logical/fields/scalars.ts";
import { definePath, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import type { Cert } from "./cert.ts";

const MAX_CACHE_SIZE = 100_000;

const configFields = {
  disable_binding: boolean("Do not require the client certificate for token renewals."),
  enable_identity_alias_metadata: boolean("Copy the login's metadata to the entity alias."),
  ocsp_cache_size: integer("Number of OCSP responses to cache."),
  enable_metadata_on_failures: boolean(
    "Include the certificate's details in the audit log entry of a failed login.",
  ),
  role_cache_size: integer(
    "Has no effect: each thread caches the roles of all mounts with its other records.",
  ),
};
type Config = Required<FieldValues<typeof configFields>>;

const configRecord = jsonRecord<Config>("cert-config", 1);
const CONFIG = "config";
const DEFAULTS: Config = {
  disable_binding: false,
  enable_identity_alias_metadata: false,
  ocsp_cache_size: 100,
  enable_metadata_on_failures: false,
  role_cache_size: 200,
};

export const configPath = definePath<Cert>()(configFields, {
  pattern: "config",
  keepsOmitted: true,
  changesAccess: true,
  summary: "Settings of the mount.",
  operations: {
    read: reads((_cert, { cachedStorage }) => ({ data: readConfig(cachedStorage) }), {
      summary: "Read the settings.",
    }),
    update: writes(saveConfig, { summary: "Update the settings. Omitted ones are kept." }),
  },
});

export function readConfig(cachedStorage: ReadStorageView): Config {
  return { ...DEFAULTS, ...cachedStorage.read(configRecord, CONFIG) };
}

function saveConfig(_cert: Cert, { cachedStorage, fields }: WriteCall<typeof configFields>): undefined {
  const config: Config = { ...readConfig(cachedStorage), ...fields };
  if (config.ocsp_cache_size < 2 || config.ocsp_cache_size > MAX_CACHE_SIZE)
    throwInvalid(`invalid cache size, must be >= 2 and <= ${MAX_CACHE_SIZE}`);
  if (config.role_cache_size < -1 || config.role_cache_size > MAX_CACHE_SIZE)
    throwInvalid(`invalid role cache size, must be <= ${MAX_CACHE_SIZE} or -1 to disable role caching`);
  cachedStorage.write(configRecord, CONFIG, config);
}
