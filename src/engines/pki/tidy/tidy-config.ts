import { describeDurationFault, formatDuration, parseDurationMs } from "#lib/base/duration.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { firstValues } from "#sdk/framework/setting.ts";
import type { FieldValues } from "#sdk/logical/fields/field.ts";
import { apiOnly, defaultFrom, withDefault } from "#sdk/logical/fields/form.ts";
import { boolean, integer, seconds, text } from "#sdk/logical/fields/scalars.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";

export const tidyFields = {
  tidy_cert_store: boolean("Remove expired certificates."),
  tidy_revoked_certs: boolean("Remove expired certificates from the CRLs."),
  tidy_revocation_list: apiOnly(boolean("Deprecated name of tidy_revoked_certs.")),
  tidy_invalid_certs: apiOnly(boolean("Accepted and ignored: Coffer never stores unparsable certificates.")),
  tidy_revoked_cert_issuer_associations: apiOnly(
    boolean("Accepted and ignored: revocations always record their issuer."),
  ),
  tidy_expired_issuers: boolean("Remove expired issuers except the default one. Keys are kept."),
  tidy_move_legacy_ca_bundle: apiOnly(boolean("Accepted and ignored: there is no legacy CA bundle.")),
  tidy_acme: boolean("Remove old ACME orders, and accounts without orders."),
  tidy_revocation_queue: apiOnly(
    boolean("Accepted and ignored: there is no cross-cluster revocation queue."),
  ),
  tidy_cross_cluster_revoked_certs: apiOnly(boolean("Accepted for compatibility with Vault; has no effect.")),
  revocation_queue_safety_buffer: apiOnly(seconds("Accepted for compatibility with Vault; has no effect.")),
  tidy_cmpv2_nonce_store: apiOnly(boolean("Accepted and ignored: CMPv2 is not supported.")),
  tidy_cert_metadata: apiOnly(boolean("Accepted and ignored: certificate metadata is not supported.")),
  safety_buffer: withDefault("72h", seconds("Keep certificates this long after they expire.")),
  revoked_safety_buffer: defaultFrom(
    "safety_buffer",
    seconds("Keep revoked certificates this long after they expire."),
  ),
  issuer_safety_buffer: withDefault("8760h", seconds("Keep issuers this long after they expire.")),
  acme_account_safety_buffer: withDefault("720h", seconds("Keep ACME accounts without orders this long.")),
  pause_duration: apiOnly(text("Accepted and ignored: tidy works in small batches.")),
  page_size: apiOnly(integer("Accepted for compatibility with Vault; has no effect.")),
};
export const autoTidyFields = {
  ...tidyFields,
  enabled: boolean("Tidy automatically."),
  interval_duration: seconds("Interval between tidy runs; 0 uses the default of 12h."),
  min_startup_backoff_duration: apiOnly(
    seconds("Accepted and ignored: a new leader resumes a tidy immediately."),
  ),
  max_startup_backoff_duration: apiOnly(seconds("Accepted for compatibility with Vault; has no effect.")),
  maintain_stored_certificate_counts: boolean("Report certificate counts in tidy-status."),
  publish_stored_certificate_count_metrics: apiOnly(boolean("Accepted and ignored.")),
};

const { tidy_revocation_list: _oldName, ...optionFields } = tidyFields;
const { tidy_revocation_list: _sameName, ...autoFields } = autoTidyFields;
/** As the API shows it. */
export type TidyOptions = Required<FieldValues<typeof optionFields>>;
export type AutoTidy = Required<FieldValues<typeof autoFields>>;

const HOUR = 3600;
export const DEFAULT_OPTIONS: TidyOptions = firstValues(optionFields, {
  revocation_queue_safety_buffer: 48 * HOUR,
  safety_buffer: 72 * HOUR,
  revoked_safety_buffer: 72 * HOUR,
  issuer_safety_buffer: 8760 * HOUR,
  acme_account_safety_buffer: 720 * HOUR,
  pause_duration: "0s",
  page_size: 1000,
});

export const DEFAULT_AUTO: AutoTidy = firstValues(autoFields, {
  ...DEFAULT_OPTIONS,
  interval_duration: 12 * HOUR,
  min_startup_backoff_duration: 300,
  max_startup_backoff_duration: 900,
});

export function changedOptions<Options extends TidyOptions>(
  before: Options,
  { tidy_revocation_list: isOldName = false, ...given }: FieldValues<typeof tidyFields>,
): Options {
  const options: Options = { ...before, ...given };
  if (options.safety_buffer < 1) throwInvalid("safety_buffer must be greater than zero");
  if (options.issuer_safety_buffer < 1) throwInvalid("issuer_safety_buffer must be greater than zero");
  return {
    ...options,
    pause_duration: asDuration(options.pause_duration),
    tidy_revoked_certs: options.tidy_revoked_certs || isOldName,
    revoked_safety_buffer:
      given.revoked_safety_buffer ?? (given.safety_buffer || before.revoked_safety_buffer),
  };
}

/** As Vault shows it: "1m0s" for 60. */
function asDuration(given: string): string {
  const milliseconds = parseDurationMs(given);
  if (typeof milliseconds !== "number") throwInvalid(`pause_duration ${describeDurationFault(milliseconds)}`);
  return formatDuration(milliseconds);
}

const KEY = "config/auto-tidy";
const autoRecord = jsonRecord<AutoTidy>("pki-auto-tidy", 1, { defaults: DEFAULT_AUTO });

export function autoTidyOf(cachedStorage: ReadStorageView): AutoTidy {
  return cachedStorage.read(autoRecord, KEY) ?? DEFAULT_AUTO;
}

export function writeAutoTidy(
  cachedStorage: StorageView,
  fields: FieldValues<typeof autoTidyFields>,
): AutoTidy {
  const config = changedOptions(autoTidyOf(cachedStorage), fields);
  if (config.enabled && !removesSomething(config))
    throwInvalid("auto-tidy requires at least one of the tidy_… settings");
  cachedStorage.write(autoRecord, KEY, config);
  return config;
}

/** The auto-tidy settings that apply to each run. */
export function optionsIn(auto: AutoTidy): TidyOptions {
  const names = Object.keys(DEFAULT_OPTIONS) as (keyof TidyOptions)[];
  return { ...DEFAULT_OPTIONS, ...Object.fromEntries(names.map((name) => [name, auto[name]])) };
}

export function removesSomething(options: TidyOptions): boolean {
  return Object.entries(options).some(([name, value]) => name.startsWith("tidy_") && value === true);
}
