// sys/mounts/:path/tune and sys/auth/:path/tune: reads and changes the settings of a mount.

import { type JsonObject, type JsonValue, RawJson } from "#lib/base/json/raw-json.ts";
import type { Logger } from "#lib/base/logger.ts";
import { withoutLastSlashes } from "#lib/base/slashes.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { textMap } from "#sdk/logical/fields/collections.ts";
import { allowing, type Field, narrowing } from "#sdk/logical/fields/field.ts";
import { apiOnly } from "#sdk/logical/fields/form.ts";
import { ignored, jsonOf, text } from "#sdk/logical/fields/scalars.ts";
import type { Parameter } from "#sdk/logical/request.ts";
import type { Response } from "#sdk/logical/response.ts";
import { requireNoneDenied, requireStoredPath, requireSudoToTune } from "../model/acl.ts";
import type { SystemReadCall, SystemWriteCall } from "../model/system-path.ts";
import type { MountConfig, MountEntry } from "../state/mount-entry.ts";
import type { MountedPlugin } from "../state/mounted-plugin.ts";
import { requireManagedKeysAt } from "./managed-key-rules.ts";
import { eventOfMount, shownPath, tuneInfo } from "./mount-info.ts";
import { pathAndAbove } from "./mount-names.ts";
import {
  CASE_SENSITIVE_ALIAS,
  listWarnings,
  requireSettingsSize,
  withListingTime,
  withSettings,
} from "./mount-settings.ts";
import type { MountUpgrade } from "./mount-upgrade.ts";
import type { Mounts } from "./mounts.ts";
import { requireBuiltinVersion } from "./plugins/catalog-paths.ts";
import type { PluginRegistry } from "./plugins/plugin-registry.ts";
import { pluginVersion } from "./plugins/registration.ts";

const OPTIONS = textMap("Options of the mount.");
/** Declared as JSON values, since `withSettings` reads them more leniently than fields do. */
export const TUNING = {
  path: text('Path of the mount. Example: "aws/east"'),
  default_lease_ttl: setting('Default TTL of leases and tokens. Example: "1h"'),
  max_lease_ttl: narrowing(setting('Maximum TTL of leases and tokens. Example: "24h"')),
  description: { ...setting("Description of the mount."), type: "string" as const },
  options: setting("Engine-specific options. Example: version=2"),
  force_no_cache: apiOnly(setting("Accepted for compatibility: set only when the mount is enabled.")),
  audit_non_hmac_request_keys: setting(
    "Request parameters that audit devices write in plain text, without HMAC.",
  ),
  audit_non_hmac_response_keys: setting(
    "Response parameters that audit devices write in plain text, without HMAC.",
  ),
  listing_visibility: setting('"unauth" lists the mount for callers without a token.'),
  passthrough_request_headers: setting("Request headers that are passed to the engine."),
  allowed_response_headers: setting("Response headers that the engine may set."),
  token_type: setting("Type of the tokens that logins return."),
  user_lockout_config: setting("User lockout after failed logins."),
  plugin_version: setting("Version of a registered plugin. Applies from the next reload of the mount."),
  allowed_managed_keys: allowing(setting("Names of the managed keys that the mount may use.")),
  case_sensitive_alias: CASE_SENSITIVE_ALIAS,
  override_pinned_version: ignored("Vault Enterprise only"),
  delegated_auth_accessors: setting("Stored but ignored: Coffer does not support delegated authentication."),
  identity_token_key: setting(
    "Name of the key in identity/oidc/key that signs identity tokens of the mount.",
  ),
  trim_request_trailing_slashes: setting(
    "Stored but ignored: no Coffer engine uses names that end in a slash.",
  ),
};
function setting(description: string): Field<JsonValue> {
  return { type: "any", description, expected: "a value", parse: jsonOf };
}

export function readTuning(mounts: Mounts, call: SystemReadCall, path: string): Response {
  const entry = mountAround(mounts, call.request.namespace, path);
  if (!entry) throwInvalid(`cannot fetch sysview for path "${path}"`);
  requireOwnPath(call, path, entry);
  return { data: tuneInfo(entry, mounts.setTtlsOf(entry)) };
}

/** As in Vault, any path below a mount refers to it: Terraform's provider tunes `auth/gcp/config`. */
function mountAround(mounts: Mounts, namespace: string, path: string): MountEntry | undefined {
  for (const one of pathAndAbove(path)) {
    const entry = mounts.at(namespace, one);
    if (entry) return entry;
  }
  return undefined;
}

/** A path below the mount must not bypass the rules of the mount's own tune path. @throws VaultError */
function requireOwnPath(call: SystemReadCall, requested: string, entry: MountEntry): void {
  // An auth method is also reachable at sys/mounts/auth/NAME.
  if (entry.kind === "auth") requireNoneDenied(call, [`sys/${entry.path}tune`]);
  if (requested !== entry.path) requireStoredPath(call, ownPath(call, requested, entry), TUNING);
}

function ownPath({ request }: SystemReadCall, requested: string, { path }: MountEntry): string {
  const below = `${requested.slice(path.length)}tune`;
  return `${withoutLastSlashes(request.path).slice(0, -below.length)}tune`;
}

export function writeTuning(
  {
    mounts,
    upgrade,
    plugins,
    logger,
  }: { mounts: Mounts; upgrade: MountUpgrade; plugins?: PluginRegistry; logger?: Logger },
  call: SystemWriteCall,
  path: string,
): Response | undefined {
  const entry = mountAround(mounts, call.request.namespace, path);
  if (!entry) throwInvalid(`tune of path "${path}" failed: no mount entry found`);
  requireOwnPath(call, path, entry);
  if (entry.kind === "auth" && !call.needsSudo) requireSudoToTune(call, entry.path, TUNING);
  const settings = settingsOf(call.request.parameters);
  const config = tunedConfig(entry, settings, mounts.hasLockout(entry));
  const changed: MountEntry = {
    ...entry,
    config: withListingTime(config, call.transaction.nowMs, entry.config),
    description: typeof settings.description === "string" ? settings.description : entry.description,
    options: mergedOptions(entry, call.request.parameters.get("options")),
    ...(entry.plugin &&
      plugins && { plugin: tunedPlugin({ ...entry, plugin: entry.plugin }, settings, plugins) }),
  };
  requireSettingsSize(changed, entry);
  const { transaction, request } = call;
  const warning = entry.plugin
    ? undefined
    : optionsOfBuiltIn({ mounts, upgrade }, call, { before: entry, after: changed });
  if (settings.allowed_managed_keys !== undefined)
    requireManagedKeysAt(call, ownPath(call, path, entry), changed.config);
  mounts.requireIdentityKey(transaction, request.namespace, changed.config);
  mounts.change(transaction, request.namespace, changed);
  const metadata = { mount_path: shownPath(entry), type: entry.type };
  // Several paths tune a mount. The rules of its own path decide who receives the event.
  const dataPath = `${entry.kind === "auth" ? "" : "mounts/"}${entry.path}tune`;
  call.emitEvent(eventOfMount(entry.kind, "tune"), { dataPath, metadata });
  warnAboutLists({ call, logger }, changed.path, settings);
  return warning === undefined ? undefined : { warnings: [warning] };
}

/** Also logged, because Vault's CLI does not print the warnings of these requests. */
export function warnAboutLists(
  { call, logger }: { call: Pick<SystemWriteCall, "warn" | "request">; logger: Logger | undefined },
  mount: string,
  settings: JsonObject,
): void {
  for (const warning of listWarnings(settings)) {
    call.warn(warning);
    logger?.warn(warning, { mount: `${call.request.namespacePath ?? ""}${mount}` });
  }
}

function optionsOfBuiltIn(
  { mounts, upgrade }: { mounts: Mounts; upgrade: MountUpgrade },
  { transaction, request }: SystemWriteCall,
  change: { readonly before: MountEntry; readonly after: MountEntry },
): string | undefined {
  const { kind, type, options } = change.after;
  const problem = mounts.optionsProblem(kind, type, options ?? {});
  if (problem !== undefined) throwInvalid(problem);
  return upgrade.apply(transaction, request.namespace, change);
}

/** As in Vault, another version applies from the next reload of the mount. */
function tunedPlugin(
  { kind, type, plugin }: MountEntry & { plugin: MountedPlugin },
  { plugin_version: wanted }: JsonObject,
  plugins: PluginRegistry,
): MountedPlugin {
  if (typeof wanted !== "string") return plugin;
  const version = pluginVersion(wanted);
  plugins.require({ type: kind, name: type, version });
  return { ...plugin, version };
}

function tunedConfig(
  { kind, type, config, plugin }: MountEntry,
  settings: JsonObject,
  hasLockout: boolean,
): MountConfig {
  if (kind !== "auth" && settings.token_type !== undefined) {
    throwInvalid("'token_type' can only be modified on auth mounts");
  }
  if (!plugin) requireBuiltinVersion({ kind, type }, settings.plugin_version);
  // Vault's Go client sends `force_no_cache: false` whenever it tunes a mount, so the value is ignored.
  const tuned = { ...withSettings(config, settings), forceNoCache: config.forceNoCache };
  if (tuned.userLockout !== config.userLockout && !hasLockout) {
    throwInvalid(`tuning of user lockout configuration for auth type "${type}" not allowed`);
  }
  const { defaultTtlSeconds, maxTtlSeconds } = tuned;
  // As in Vault, a default above the system's maximum is accepted, and the maximum still applies.
  if (maxTtlSeconds > 0 && defaultTtlSeconds > maxTtlSeconds) {
    throwInvalid(
      `backend max lease TTL of ${maxTtlSeconds} would be less than backend default lease TTL of ${defaultTtlSeconds}`,
    );
  }
  return tuned;
}

function settingsOf(parameters: ReadonlyMap<string, Parameter>): JsonObject {
  const settings: Record<string, JsonObject[string]> = Object.create(null);
  for (const [name, value] of parameters) settings[name] = value instanceof RawJson ? value.parse() : value;
  return settings;
}

function mergedOptions(entry: MountEntry, given: Parameter | undefined): MountEntry["options"] {
  const value = given === undefined ? null : jsonOf(given);
  if (given === undefined || value === null) return entry.options;
  const isMap = typeof value === "object" && !Array.isArray(value);
  const members = isMap ? value : OPTIONS.parse(given);
  if (!members || Object.values(members).some((option) => typeof option === "object" && option !== null)) {
    throwInvalid(`options: expected ${OPTIONS.expected}`);
  }
  const options: Record<string, string> = { ...entry.options };
  for (const [name, value] of Object.entries(members)) {
    if (value === null || value === "") delete options[name];
    else options[name] = String(value);
  }
  return options;
}
