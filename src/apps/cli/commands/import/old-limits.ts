// Merges the limits of the old server's configuration files, so that the import misses none that applied.
import { parseBoolean } from "#lib/base/boolean-text.ts";
import { parseDurationSeconds } from "#lib/base/duration.ts";
import type { StorageAccess } from "./storages/storage-settings.ts";

type Settings = Readonly<Record<string, string>>;

export type ServerLimits = {
  readonly ttls: Settings;
  /** By auth method or "all". */
  readonly lockouts: Readonly<Record<string, Settings>>;
  /** `deny_slash_in_templated_paths`. */
  readonly deniesSlashes: boolean;
};

const LOCKOUT_LIMITS = ["lockout_threshold", "lockout_duration", "lockout_counter_reset"];

/** Vault uses the largest TTL. Its lockout depends on the order of the files, so the strictest one counts. */
export function mergedLimits(files: readonly ServerLimits[]): ServerLimits {
  const methods = new Set(files.flatMap(({ lockouts }) => Object.keys(lockouts)));
  const disablesAll = files.some(({ lockouts }) => isDisabled(lockouts.all));
  const lockoutOf = (method: string): Settings => {
    // A block inherits only from `all` in its own file.
    const enabled = files
      .filter(({ lockouts }) => Object.hasOwn(lockouts, method))
      .map(({ lockouts }) => ({ ...lockouts.all, ...lockouts[method] }))
      .filter((settings) => !isDisabled(settings));
    if (enabled.length === 0) return { disable_lockout: "true" };
    return { ...extremes(enabled, LOCKOUT_LIMITS), ...(disablesAll && { disable_lockout: "false" }) };
  };
  const ttls = files.map((file) => file.ttls);
  return {
    ttls: extremes(ttls, ["default_lease_ttl", "max_lease_ttl"]),
    lockouts: Object.fromEntries([...methods].map((method) => [method, lockoutOf(method)])),
    deniesSlashes: files.some((file) => file.deniesSlashes),
  };
}

function isDisabled(settings: Settings | undefined): boolean {
  return parseBoolean(settings?.disable_lockout ?? "") === true;
}

/** The smallest threshold and the largest durations. 0 means unset. An unparsable value wins. */
function extremes(blocks: readonly Settings[], names: readonly string[]): Settings {
  const found = names.flatMap((name) => {
    const rank = (text: string): number => {
      const value = parseDurationSeconds(text);
      if (typeof value !== "number") return Number.MAX_SAFE_INTEGER;
      return name === "lockout_threshold" ? -value : value;
    };
    const texts = blocks.map((block) => block[name] ?? "").filter((text) => rank(text) !== 0);
    const [text] = texts.sort((one, other) => rank(other) - rank(one));
    return text === undefined ? [] : [[name, text] as const];
  });
  return Object.fromEntries(found);
}

/** The variable overrides the files, as in Vault. */
export function withEnvironment(
  limits: ServerLimits,
  environment: StorageAccess["environment"],
): ServerLimits {
  const text = environment.VAULT_DENY_SLASH_IN_TEMPLATED_PATHS;
  return text ? { ...limits, deniesSlashes: parseBoolean(text) !== false } : limits;
}
