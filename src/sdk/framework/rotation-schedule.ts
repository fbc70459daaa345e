// Schedules automatic password rotation, by period or by cron expression.
import { Cron } from "croner";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { seconds, text } from "#sdk/logical/fields/scalars.ts";
import type { VaultRecord } from "#sdk/logical/vault-import.ts";
import { secondsOf, timeMsOf } from "#sdk/vault-format/values.ts";

const MIN_PERIOD_SECONDS = 5;
const MIN_WINDOW_SECONDS = 3600;

export interface RotationSchedule {
  /** 0: by `cron`, or never. */
  readonly periodSeconds: number;
  /** Minute, hour, day, month and day of the week in UTC; empty: none. */
  readonly cron: string;
  /** A rotation that misses this window waits for the next one. 0: no window. */
  readonly windowSeconds: number;
}

export const NO_ROTATION: RotationSchedule = { periodSeconds: 0, cron: "", windowSeconds: 0 };

export const ROTATION_FIELDS = {
  rotation_period: seconds("Interval between password rotations."),
  rotation_schedule: text("Cron-style rotation schedule in UTC: minute, hour, day, month, day of the week."),
  rotation_window: seconds("How long after its scheduled time a rotation may still start."),
};

interface SentRotation {
  readonly rotation_period?: number;
  readonly rotation_schedule?: string;
  readonly rotation_window?: number;
}

/** Applies the request's fields. A period replaces a cron schedule, and vice versa. */
export function withRotationFields(before: RotationSchedule, sent: SentRotation): RotationSchedule {
  const { rotation_period: period, rotation_schedule: cron, rotation_window: window } = sent;
  if (period && cron) {
    throwInvalid(
      "mutually exclusive fields rotation_period and rotation_schedule were both specified; only one of them can be provided",
    );
  }
  const after = {
    periodSeconds: cron ? 0 : (period ?? before.periodSeconds),
    cron: period ? "" : (cron ?? before.cron),
    windowSeconds: window ?? (period || cron === "" ? 0 : before.windowSeconds),
  };
  requireValid(after);
  return after;
}

function requireValid({ periodSeconds, cron, windowSeconds }: RotationSchedule): void {
  if (periodSeconds !== 0 && periodSeconds < MIN_PERIOD_SECONDS)
    throwInvalid(`rotation_period must be ${MIN_PERIOD_SECONDS} seconds or more`);
  if (windowSeconds !== 0 && cron === "")
    throwInvalid("rotation_window is invalid without a rotation_schedule");
  if (windowSeconds !== 0 && windowSeconds < MIN_WINDOW_SECONDS)
    throwInvalid(`rotation_window must be ${MIN_WINDOW_SECONDS} seconds or more`);
  if (cron !== "" && nextByCron(cron, Date.UTC(2026, 0)) === undefined)
    throwInvalid("could not parse rotation_schedule: it never matches");
}

/** In wall-clock time; the rotation is due once `nowMs` passes the result. `undefined`: never. */
export function nextRotationMs(
  { periodSeconds, cron, windowSeconds }: RotationSchedule,
  { changedAtMs, nowMs }: { changedAtMs: number; nowMs: number },
): number | undefined {
  if (cron === "") return periodSeconds === 0 ? undefined : changedAtMs + periodSeconds * 1000;
  const next = nextByCron(cron, changedAtMs);
  const isMissed = next !== undefined && windowSeconds > 0 && nowMs > next + windowSeconds * 1000;
  return isMissed ? nextByCron(cron, nowMs) : next;
}

function nextByCron(cron: string, afterMs: number): number | undefined {
  return parsed(cron).nextRun(new Date(afterMs))?.getTime();
}

function parsed(cron: string): Cron {
  try {
    return new Cron(cron, { mode: "5-part", utcOffset: 0, paused: true });
  } catch {
    return throwInvalid("could not parse rotation_schedule: expected five cron fields, such as 0 3 * * SAT");
  }
}

export function describeRotation({ periodSeconds, cron, windowSeconds }: RotationSchedule): {
  rotation_period?: number;
  rotation_schedule?: string;
  rotation_window?: number;
} {
  if (cron === "") return { rotation_period: periodSeconds };
  return { rotation_schedule: cron, ...(windowSeconds > 0 && { rotation_window: windowSeconds }) };
}

/** Includes unset fields. */
export function describeWholeRotation(rotation: RotationSchedule) {
  const unset = { rotation_policy: "", rotation_period: 0, rotation_schedule: "", rotation_window: 0 };
  return { ...unset, ...describeRotation(rotation) };
}

export function rotationOfVault(record: VaultRecord): JsonObject {
  const { rotation_schedule: schedule, rotation_period: period, disable_automated_rotation: isOff } = record;
  return {
    ...(schedule && { rotation_schedule: schedule, rotation_window: secondsOf(record.rotation_window) }),
    ...(!schedule && period && { rotation_period: secondsOf(period) }),
    ...(isOff && { disable_automated_rotation: true }),
  };
}

/** When Vault last rotated the password, which determines the next rotation. */
export function changeOfVault(account: VaultRecord): { readonly changedAtWallMs?: number } {
  const changedAtWallMs = timeMsOf(account.last_vault_rotation);
  return changedAtWallMs > 0 ? { changedAtWallMs } : {};
}
