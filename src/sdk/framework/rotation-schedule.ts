// Schedules automatic password rotation, by period or by cron expression.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { seconds, text } from "#sdk/logical/fields/scalars.ts";
import type { VaultRecord } from "#sdk/logical/vault-import.ts";
import { secondsOf, timeMsOf } from "#sdk/vault-format/values.ts";
import { type CronSchedule, nextByCron, parseCron } from "./cron-schedule.ts";

const MIN_PERIOD_SECONDS = 5;
const MIN_WINDOW_SECONDS = 3600;

export interface RotationSchedule extends CronSchedule {
  /** 0: by `cron`, or never. */
  readonly periodSeconds: number;
  /** A rotation that misses this window waits for the next one. 0: no window. */
  readonly windowSeconds: number;
}

export const NO_ROTATION: RotationSchedule = { periodSeconds: 0, cron: "", windowSeconds: 0 };

export const ROTATION_FIELDS = {
  rotation_period: seconds("Interval between password rotations."),
  rotation_schedule: text(
    "Cron-style rotation schedule: minute, hour, day, month, day of the week. Uses UTC, unless it starts with a time zone such as CRON_TZ=Europe/Berlin.",
  ),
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
  const { periodSeconds: _, windowSeconds: __, ...keptCron } = before;
  const after = {
    periodSeconds: cron ? 0 : (period ?? before.periodSeconds),
    ...(period || cron !== undefined ? parseCron(cron ?? "") : keptCron),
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
}

/** In wall-clock time; the rotation is due once `nowMs` passes the result. `undefined`: never. */
export function nextRotationMs(
  schedule: RotationSchedule,
  { changedAtMs, nowMs }: { changedAtMs: number; nowMs: number },
): number | undefined {
  const { periodSeconds, cron, windowSeconds } = schedule;
  if (cron === "") return periodSeconds === 0 ? undefined : changedAtMs + periodSeconds * 1000;
  // Only the times whose window has closed are skipped, however many there are.
  const lastMissedMs = windowSeconds > 0 ? nowMs - windowSeconds * 1000 - 1 : changedAtMs;
  return nextByCron(schedule, Math.max(changedAtMs, lastMissedMs));
}

export function describeRotation({ periodSeconds, cron, written, windowSeconds }: RotationSchedule): {
  rotation_period?: number;
  rotation_schedule?: string;
  rotation_window?: number;
} {
  if (cron === "") return { rotation_period: periodSeconds };
  return { rotation_schedule: written ?? cron, ...(windowSeconds > 0 && { rotation_window: windowSeconds }) };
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
