// Limits in the old server's configuration file restrict its clients, but are not part of its data. The
// import stops if this cluster's configuration is less strict.
import type { DefaultLockouts } from "#core/lockout/lockout-rule.ts";
import { parseBoolean } from "#lib/base/boolean-text.ts";
import { parseDurationSeconds } from "#lib/base/duration.ts";
import type { MountLimits } from "#sdk/logical/mount-context.ts";
import type { ImportChoice } from "../import-choice.ts";

/** Values as the file has them, by setting. */
type Settings = Readonly<Record<string, string>>;

export interface OldLimits {
  readonly ttls?: Settings;
  /** The `user_lockout` blocks, by auth method or "all". */
  readonly lockouts?: Readonly<Record<string, Settings>>;
  /** Vault's `deny_slash_in_templated_paths`, which the imported policies keep. */
  readonly deniesSlashes?: boolean;
}

interface OwnLimits {
  readonly systemLimits: MountLimits;
  readonly lockouts: DefaultLockouts;
}

/** @returns a reason to stop for each setting that is stricter on the old server */
export function lostLimits(
  old: OldLimits | undefined,
  { systemLimits, lockouts }: OwnLimits,
  { only }: Pick<ImportChoice, "only">,
): string[] {
  const lost = stricter(old?.ttls ?? {}, {
    max_lease_ttl: (seconds) => seconds < systemLimits.maxTtlSeconds,
    default_lease_ttl: (seconds) => seconds < systemLimits.defaultTtlSeconds,
  });
  const hasLogins = only.length === 0 || only.some((path) => path.startsWith("auth/"));
  for (const [method, own] of hasLogins ? Object.entries(lockouts) : []) {
    const settings = { ...old?.lockouts?.all, ...old?.lockouts?.[method] };
    if (parseBoolean(settings.disable_lockout ?? "")) continue;
    const found = stricter(settings, {
      lockout_threshold: (count) => own.disabled || count < own.threshold,
      lockout_duration: (seconds) => own.disabled || seconds * 1000 > own.durationMs,
      lockout_counter_reset: (seconds) => own.disabled || seconds * 1000 > own.counterResetMs,
    });
    lost.push(...found.map((setting) => `user_lockout ${setting} for ${method}`));
  }
  return lost.map(
    (setting) =>
      `the old server's ${setting} is stricter than this cluster's setting: configure it on every node and restart them, or remove it from the file given to -config`,
  );
}

/** 0 selects the default. An unparsable value may be stricter. */
function stricter(
  settings: Settings,
  checks: Readonly<Record<string, (value: number) => boolean>>,
): string[] {
  return Object.entries(checks).flatMap(([name, isStricter]) => {
    const text = String(settings[name] ?? "");
    const value = parseDurationSeconds(text);
    return typeof value !== "number" || (value > 0 && isStricter(value)) ? [`${name} = ${text}`] : [];
  });
}
