// config/crl: the validity of CRLs and OCSP responses, and when CRLs are rebuilt.
import { parseDurationSeconds } from "#lib/base/duration.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { firstValues } from "#sdk/framework/setting.ts";
import type { FieldValues } from "#sdk/logical/fields/field.ts";
import { apiOnly, onlyWith } from "#sdk/logical/fields/form.ts";
import { boolean, integer, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, reads, writes } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";
import type { PkiMount } from "../pki-mount.ts";

const settingFields = {
  expiry: text("CRL validity period; default 72h."),
  disable: boolean("Disable CRL building and serve empty CRLs."),
  ocsp_disable: boolean("Disable the OCSP responder."),
  ocsp_expiry: text("Validity of an OCSP response; default 12h. With 0 the response has no expiration."),
  auto_rebuild: boolean("Rebuild CRLs periodically instead of at each revocation."),
  auto_rebuild_grace_period: onlyWith(
    "auto_rebuild",
    text("rebuild a CRL this long before it expires; default 12h."),
  ),
  enable_delta: onlyWith("auto_rebuild", boolean("also build delta CRLs.")),
  delta_rebuild_interval: text("Delta CRL rebuild interval; default 15m."),
  allow_expired_cert_revocation: boolean("Allow expired certificates to be revoked."),
  max_crl_entries: integer(
    "Maximum number of CRL entries, once config/crl has been written. Above it, no CRL is built until a tidy. -1 for no limit.",
  ),
};
/** As the API shows it. */
export type CrlConfig = Required<FieldValues<typeof settingFields>>;

const DEFAULT: CrlConfig = firstValues(settingFields, {
  expiry: "72h",
  ocsp_expiry: "12h",
  auto_rebuild_grace_period: "12h",
  delta_rebuild_interval: "15m",
  max_crl_entries: 100_000,
});
const KEY = "config/crl";
/** Earlier releases had no default limit, and an upgrade must not break their CRLs. */
const UNWRITTEN: CrlConfig = { ...DEFAULT, max_crl_entries: -1 };
const configRecord = jsonRecord<CrlConfig>("pki-crl-config", 1, { defaults: UNWRITTEN });

const fields = {
  ...settingFields,
  cross_cluster_revocation: apiOnly(boolean("Not supported: requires performance replication.")),
  unified_crl: apiOnly(boolean("Not supported: requires performance replication.")),
  unified_crl_on_existing_paths: apiOnly(boolean("Not supported: requires performance replication.")),
};

export const crlConfigPath = definePath<PkiMount>()(fields, {
  pattern: "config/crl",
  keepsOmitted: true,
  summary: "CRL and OCSP configuration.",
  operations: {
    read: reads((_mount, { cachedStorage }) => ({ data: { ...writtenConfig(cachedStorage) } })),
    update: writes((_mount, { cachedStorage, storage, fields: given }) => {
      const config = changed(writtenConfig(cachedStorage), given);
      // Invalidates CRLs that were built with the old settings.
      rotateLists(storage, "complete");
      cachedStorage.write(configRecord, KEY, config);
      return { data: { ...config } };
    }),
  },
});

function writtenConfig(cachedStorage: ReadStorageView): CrlConfig {
  return cachedStorage.read(configRecord, KEY) ?? DEFAULT;
}

export function crlConfigOf(cachedStorage: ReadStorageView): CrlConfig {
  return effective(cachedStorage.read(configRecord, KEY) ?? UNWRITTEN);
}

/** A blank duration is shown as it was written, and means the default. */
function effective(config: CrlConfig): CrlConfig {
  return {
    ...config,
    expiry: config.expiry || DEFAULT.expiry,
    ocsp_expiry: config.ocsp_expiry || DEFAULT.ocsp_expiry,
    auto_rebuild_grace_period: config.auto_rebuild_grace_period || DEFAULT.auto_rebuild_grace_period,
    delta_rebuild_interval: config.delta_rebuild_interval || DEFAULT.delta_rebuild_interval,
  };
}

function changed(before: CrlConfig, given: FieldValues<typeof fields>): CrlConfig {
  const {
    cross_cluster_revocation: isCrossCluster,
    unified_crl: isUnified,
    unified_crl_on_existing_paths: isUnifiedEverywhere,
    ...settings
  } = given;
  if (isCrossCluster || isUnified || isUnifiedEverywhere)
    throwInvalid("unified revocation is not supported: it requires performance replication");
  const config: CrlConfig = { ...before, ...settings };
  requireValid(effective(config));
  return config;
}

function requireValid(config: CrlConfig): void {
  const expiryMs = durationMs("expiry", config.expiry);
  const graceMs = durationMs("auto_rebuild_grace_period", config.auto_rebuild_grace_period);
  const deltaMs = durationMs("delta_rebuild_interval", config.delta_rebuild_interval);
  durationMs("ocsp_expiry", config.ocsp_expiry);
  if (expiryMs === 0) throwInvalid("expiry must be longer than 0");
  if (config.enable_delta && !config.auto_rebuild)
    throwInvalid("enable_delta requires auto_rebuild: without it, the complete CRL is always up to date");
  if (config.auto_rebuild && graceMs >= expiryMs)
    throwInvalid("auto_rebuild_grace_period must be shorter than expiry");
  if (config.enable_delta && (deltaMs === 0 || deltaMs >= expiryMs))
    throwInvalid("delta_rebuild_interval must be longer than 0 and shorter than expiry");
}

export function durationMs(field: string, value: string): number {
  const parsed = parseDurationSeconds(value);
  return typeof parsed === "number" ? parsed * 1000 : throwInvalid(`${field} must be a duration like 72h`);
}

export type ListKind = "complete" | "delta";

/** Log times; 0: never. */
interface Rotated {
  readonly rotatedMs: number;
  readonly deltaRotatedMs: number;
}

const ROTATION_KEY = "crl-rotated";
const rotatedRecord = jsonRecord<Rotated>("pki-crl-rotated", 1);

export function lastRotated(storage: ReadStorageView): Rotated {
  return storage.read(rotatedRecord, ROTATION_KEY) ?? { rotatedMs: 0, deltaRotatedMs: 0 };
}

/** Forces new CRLs: all, or only the delta CRLs. */
export function rotateLists(storage: StorageView, kind: ListKind): void {
  const changed = kind === "delta" ? { deltaRotatedMs: storage.nowMs } : { rotatedMs: storage.nowMs };
  storage.write(rotatedRecord, ROTATION_KEY, { ...lastRotated(storage), ...changed });
}

interface DeltaPlaces {
  readonly delta_crl_distribution_points: readonly string[];
}

/** Complete CRLs contain the delta CRL URLs. */
export function rotateAfterChange(
  storage: StorageView,
  before: DeltaPlaces | null,
  after: DeltaPlaces | null,
): void {
  const placesOf = (urls: DeltaPlaces | null) => urls?.delta_crl_distribution_points.join(" ") ?? "";
  if (placesOf(before) !== placesOf(after)) rotateLists(storage, "complete");
}
