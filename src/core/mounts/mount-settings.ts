// Parses the settings of a mount as leniently as Vault does: durations as a string or number, and "system"
// for the server's default.
import { utf8 } from "#lib/base/bytes.ts";
import { parseDurationSeconds } from "#lib/base/duration.ts";
import { type JsonObject, type JsonValue, RawJson } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { itemsIn } from "#sdk/logical/fields/collections.ts";
import { unsupported } from "#sdk/logical/fields/scalars.ts";
import type { TokenSettings } from "#sdk/logical/grants.ts";
import { rejectBounds, rejectUnsupported } from "../model/unknown-parameter.ts";
import {
  allowedManagedKeys,
  DEFAULT_MOUNT_CONFIG,
  type MountConfig,
  type MountEntry,
  type UserLockoutConfig,
} from "../state/mount-entry.ts";

const TOKEN_TYPES: readonly TokenSettings["type"][] = [
  "default-service",
  "default-batch",
  "service",
  "batch",
];

/** Members of `config`, including those that have no effect here. */
const SETTINGS = [
  "default_lease_ttl",
  "max_lease_ttl",
  "force_no_cache",
  "audit_non_hmac_request_keys",
  "audit_non_hmac_response_keys",
  "listing_visibility",
  "passthrough_request_headers",
  "allowed_response_headers",
  "token_type",
  "user_lockout_config",
  "plugin_name",
  "plugin_version",
  "override_pinned_version",
  "options",
  "description",
  "allowed_managed_keys",
  "delegated_auth_accessors",
  "identity_token_key",
  "trim_request_trailing_slashes",
];
export const CASE_SENSITIVE_ALIAS = unsupported(
  "alias names that differ only in case always share an entity or group, so use names that are unique in any case",
  false,
);
const LOCKOUT_SETTINGS = [
  "lockout_threshold",
  "lockout_duration",
  "lockout_counter_reset_duration",
  "lockout_disable",
];

const LIST_SETTINGS = [
  "audit_non_hmac_request_keys",
  "audit_non_hmac_response_keys",
  "passthrough_request_headers",
  "allowed_response_headers",
  "allowed_managed_keys",
  "delegated_auth_accessors",
];

/** Vault's CLI sends `-allowed-managed-keys=a,b` as one element. It is not split: a key may have a comma. */
export function listWarnings(settings: JsonObject): string[] {
  return LIST_SETTINGS.filter((name) => list(settings, name)?.some((item) => item.includes(","))).map(
    (name) =>
      `${name}: an element contains a comma and is stored as one name; to set several, send separate elements or repeat the CLI flag`,
  );
}

/** The settings of a new mount. @throws VaultError invalid_request naming the field */
export function newSettings(given: JsonObject): MountConfig {
  const { case_sensitive_alias: isSensitive = null, ...others } = given;
  rejectUnsupported(
    "case_sensitive_alias",
    CASE_SENSITIVE_ALIAS,
    new RawJson(utf8(JSON.stringify(isSensitive))),
  );
  rejectBounds(others, SETTINGS);
  return withSettings(DEFAULT_MOUNT_CONFIG, given);
}

/** @param before absent for a new mount */
export function withListingTime(config: MountConfig, nowMs: number, before?: MountConfig): MountConfig {
  if (config.listingVisibility !== "unauth") return config;
  return { ...config, listedAtMs: before?.listingVisibility === "unauth" ? (before.listedAtMs ?? 0) : nowMs };
}

/** Changes the given settings and keeps the others. @throws VaultError invalid_request naming the field */
export function withSettings(config: MountConfig, settings: JsonObject): MountConfig {
  return {
    defaultTtlSeconds: ttl(settings, "default_lease_ttl") ?? config.defaultTtlSeconds,
    maxTtlSeconds: ttl(settings, "max_lease_ttl") ?? config.maxTtlSeconds,
    forceNoCache: flag(settings, "force_no_cache") ?? config.forceNoCache,
    auditNonHmacRequestKeys: list(settings, "audit_non_hmac_request_keys") ?? config.auditNonHmacRequestKeys,
    auditNonHmacResponseKeys:
      list(settings, "audit_non_hmac_response_keys") ?? config.auditNonHmacResponseKeys,
    listingVisibility: visibility(settings) ?? config.listingVisibility,
    passthroughRequestHeaders:
      list(settings, "passthrough_request_headers") ?? config.passthroughRequestHeaders,
    allowedResponseHeaders: list(settings, "allowed_response_headers") ?? config.allowedResponseHeaders,
    tokenType: tokenType(settings) ?? config.tokenType,
    userLockout: lockout(settings, config.userLockout),
    identityTokenKey: keyName(settings) ?? config.identityTokenKey,
    allowedManagedKeys: list(settings, "allowed_managed_keys") ?? allowedManagedKeys(config),
    ...withUnused(config.unused, settings),
  };
}

/** Stored because Terraform would see a difference on every run if they were dropped. */
function withUnused(before: MountConfig["unused"], settings: JsonObject): Pick<MountConfig, "unused"> {
  const given = {
    delegated_auth_accessors: list(settings, "delegated_auth_accessors"),
    trim_request_trailing_slashes: flag(settings, "trim_request_trailing_slashes"),
  };
  const { allowed_managed_keys: _used, ...others } = before ?? {};
  const unused = {
    ...others,
    ...Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined)),
  };
  const shown = Object.entries(unused).filter(([, value]) => value !== false && String(value) !== "");
  return shown.length > 0 ? { unused: Object.fromEntries(shown) } : {};
}

/** When Vault's Go client tunes a mount, it sends all TTLs, and leaves unchanged ones empty. */
function ttl(settings: JsonObject, name: string): number | undefined {
  const value = settings[name];
  if (value === undefined || value === null || value === "") return undefined;
  if (value === "system") return 0;
  const seconds =
    typeof value === "string" || typeof value === "number" ? parseDurationSeconds(value) : "syntax";
  if (typeof seconds !== "number")
    throwInvalid(`unable to parse ${name}: expected a duration in seconds or like "1h30m"`);
  return seconds;
}

function flag(settings: JsonObject, name: string): boolean | undefined {
  const value = settings[name];
  if (value === undefined || value === null) return undefined;
  if (typeof value === "boolean") return value;
  if (value === "true" || value === "false") return value === "true";
  throwInvalid(`${name}: expected a boolean`);
}

function list(settings: JsonObject, name: string): readonly string[] | undefined {
  const value: JsonValue | undefined = settings[name];
  if (value === undefined || value === null) return undefined;
  const items = typeof value === "string" ? itemsIn(value) : value;
  if (!Array.isArray(items) || !items.every((item) => typeof item === "string")) {
    throwInvalid(`${name}: expected a list of strings`);
  }
  return items.map((item) => item.trim()).filter((item) => item !== "");
}

function visibility(settings: JsonObject): MountConfig["listingVisibility"] | undefined {
  const value = settings.listing_visibility;
  if (value === undefined || value === null) return undefined;
  if (value === "" || value === "hidden" || value === "unauth") return value;
  throwInvalid('invalid listing_visibility: expected "unauth", "hidden" or ""');
}

function tokenType(settings: JsonObject): TokenSettings["type"] | undefined {
  const value = settings.token_type;
  if (value === undefined || value === null || value === "") return undefined;
  const type = TOKEN_TYPES.find((known) => known === value);
  if (!type) throwInvalid(`invalid token_type: expected one of ${TOKEN_TYPES.join(", ")}`);
  return type;
}

function keyName({ identity_token_key: name }: JsonObject): string | undefined {
  if (name === undefined || name === null) return undefined;
  return typeof name === "string" ? name : throwInvalid("identity_token_key: expected the name of a key");
}

function lockout(settings: JsonObject, before: UserLockoutConfig | undefined): UserLockoutConfig | undefined {
  const given = settings.user_lockout_config;
  if (given === undefined || given === null) return before;
  if (typeof given !== "object" || Array.isArray(given))
    throwInvalid("user_lockout_config: expected an object");
  const values = given as JsonObject;
  if (Object.keys(values).length === 0) return before;
  rejectBounds(values, LOCKOUT_SETTINGS);
  return {
    threshold: count(values, "lockout_threshold") ?? before?.threshold ?? 0,
    durationSeconds: ttl(values, "lockout_duration") ?? before?.durationSeconds ?? 0,
    counterResetSeconds: ttl(values, "lockout_counter_reset_duration") ?? before?.counterResetSeconds ?? 0,
    disabled: flag(values, "lockout_disable") ?? before?.disabled ?? false,
  };
}

function count(settings: JsonObject, name: string): number | undefined {
  const value = settings[name];
  if (value === undefined || value === null) return undefined;
  const number = Number(value);
  if (!Number.isSafeInteger(number) || number < 0 || value === "")
    throwInvalid(`${name}: expected an integer`);
  return number;
}

/** `sys/mounts` returns the settings of all mounts in one response. */
const MAX_SETTINGS_LENGTH = 16_384;

type Settings = Pick<MountEntry, "description" | "options" | "config">;

/** A mount that was imported or created without the limit is exempt, so that it can still be tuned. */
export function requireSettingsSize(settings: Settings, before?: Settings): void {
  const lengthOf = ({ description, options, config }: Settings): number =>
    JSON.stringify([description, options, config]).length;
  if (before && lengthOf(before) > MAX_SETTINGS_LENGTH) return;
  if (lengthOf(settings) > MAX_SETTINGS_LENGTH)
    throwInvalid(`a mount's description, options and config cannot exceed ${MAX_SETTINGS_LENGTH} characters`);
}
