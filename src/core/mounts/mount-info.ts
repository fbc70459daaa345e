// A mount as the API shows it: TTLs as whole seconds, options as null or a map of strings.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { allowedManagedKeys, type MountEntry } from "../state/mount-entry.ts";
import { BUILTIN_VERSION } from "./plugins/catalog-paths.ts";

/** Without `auth/` for auth mounts. */
export function shownPath({ kind, path }: MountEntry): string {
  return kind === "auth" ? path.slice("auth/".length) : path;
}

/** Such as `mount/tune` for a secrets engine, and `auth/tune` for an auth method. */
export function eventOfMount(
  kind: MountEntry["kind"],
  change: "enable" | "disable" | "tune" | "move",
): string {
  return `${kind === "auth" ? "auth" : "mount"}/${change}`;
}

/** Vault's status for every engine that users may mount. */
const SUPPORTED = "supported";

interface ShownTtls {
  readonly defaultTtlSeconds: number;
  readonly maxTtlSeconds: number;
}

/** @param ttls the effective TTLs; absent: the mount's own, where 0 means the server's default */
export function mountInfo(
  entry: MountEntry,
  isMountable: boolean,
  ttls: ShownTtls = entry.config,
): JsonObject {
  const { plugin } = entry;
  return {
    accessor: entry.accessor,
    config: configInfo(entry, ttls),
    ...(isMountable && !plugin && { deprecation_status: SUPPORTED }),
    description: entry.description,
    external_entropy_access: entry.externalEntropyAccess,
    local: entry.local,
    options: entry.options,
    plugin_version: plugin?.version ?? "",
    running_plugin_version: plugin ? plugin.running.version : BUILTIN_VERSION,
    running_sha256: plugin?.running.sha256 ?? "",
    seal_wrap: entry.sealWrap,
    type: entry.type,
    uuid: entry.uuid,
  };
}

function configInfo(entry: MountEntry, ttls: ShownTtls): JsonObject {
  const lockout = lockoutInfo(entry);
  return { ...settingsInfo(entry, ttls), ...(lockout && { user_lockout_config: lockout }) };
}

function settingsInfo(entry: MountEntry, ttls: ShownTtls): JsonObject {
  const { config, kind } = entry;
  return {
    ...listsOf(entry),
    default_lease_ttl: ttls.defaultTtlSeconds,
    force_no_cache: config.forceNoCache,
    ...(config.identityTokenKey && { identity_token_key: config.identityTokenKey }),
    ...config.unused,
    ...(config.listingVisibility !== "" && { listing_visibility: config.listingVisibility }),
    max_lease_ttl: ttls.maxTtlSeconds,
    ...(kind === "auth" && { token_type: config.tokenType }),
  };
}

function lockoutInfo({ config: { userLockout } }: MountEntry): JsonObject | undefined {
  return (
    userLockout && {
      user_lockout_counter_reset_duration: userLockout.counterResetSeconds,
      user_lockout_disable: userLockout.disabled,
      user_lockout_duration: userLockout.durationSeconds,
      user_lockout_threshold: userLockout.threshold,
    }
  );
}

/** Vault sets this header for its own mounts; the format of metrics depends on it. */
const DEFAULT_PASSTHROUGH: Readonly<Record<string, readonly string[]>> = { system: ["Accept"] };

function listsOf({ config, type }: MountEntry): JsonObject {
  const lists = {
    allowed_response_headers: config.allowedResponseHeaders,
    allowed_managed_keys: allowedManagedKeys(config),
    audit_non_hmac_request_keys: config.auditNonHmacRequestKeys,
    audit_non_hmac_response_keys: config.auditNonHmacResponseKeys,
    passthrough_request_headers:
      config.passthroughRequestHeaders.length > 0
        ? config.passthroughRequestHeaders
        : (DEFAULT_PASSTHROUGH[type] ?? []),
  };
  return Object.fromEntries(Object.entries(lists).filter(([, list]) => list.length > 0));
}

export function tuneInfo(entry: MountEntry, ttls: ShownTtls): JsonObject {
  const { description, options, plugin } = entry;
  return {
    ...settingsInfo(entry, ttls),
    description,
    ...(plugin && { plugin_version: plugin.version }),
    ...(options && Object.keys(options).length > 0 && { options }),
    ...lockoutInfo(entry),
  };
}

/** The part of a mount with `listing_visibility=unauth` that callers without a token see. */
export function publicInfo(entry: MountEntry): JsonObject {
  return { description: entry.description, options: entry.options, type: entry.type };
}
