// How many failed logins lock a user out, and how long: by the mount's setting, or the server's for its type.
import type { MountEntry } from "../state/mount-entry.ts";

export interface LockoutRule {
  threshold: number;
  /** Duration of a lock. */
  durationMs: number;
  /** Time without a failure after which the count restarts. */
  counterResetMs: number;
}

/** The server's settings by auth method. Other methods have no lockout. */
export type DefaultLockouts = Readonly<Record<string, LockoutRule & { disabled: boolean }>>;

/** Vault's default: five failures within 15 minutes lock a user for 15 minutes. */
export const DEFAULT_LOCKOUT: LockoutRule & { disabled: boolean } = {
  threshold: 5,
  durationMs: 900_000,
  counterResetMs: 900_000,
  disabled: false,
};

/** `undefined`: this mount has no lockout. */
export function lockoutRuleOf(
  { type, config }: Pick<MountEntry, "type" | "config">,
  defaults: DefaultLockouts,
): LockoutRule | undefined {
  const serverRule = Object.hasOwn(defaults, type) ? defaults[type] : undefined;
  if (!serverRule) return undefined;
  const own = config.userLockout;
  // 0 in the mount's setting means the server's value.
  const isDisabled = own?.disabled === true || (own === undefined && serverRule.disabled);
  if (isDisabled) return undefined;
  return {
    threshold: own?.threshold || serverRule.threshold,
    durationMs: (own?.durationSeconds ?? 0) * 1000 || serverRule.durationMs,
    counterResetMs: (own?.counterResetSeconds ?? 0) * 1000 || serverRule.counterResetMs,
  };
}
