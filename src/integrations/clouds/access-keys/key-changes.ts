// Schedules changes of access key rings, and records each intent beforehand.
import type { Secret } from "#lib/base/secret.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import { nextRotationMs, type RotationSchedule } from "#sdk/framework/rotation-schedule.ts";
import type { Credential } from "#sdk/logical/effects/credentials.ts";
import type { ExternalCall } from "#sdk/logical/effects/external-call.ts";
import type { MountContext } from "#sdk/logical/mount-context.ts";
import { type KeyIntent, type KeyRing, type KeySurvey, nextStep, secretOf } from "./key-ring.ts";
import { EARLY_MS, type RotationTime } from "./key-rotation.ts";

const MAX_OVERLAP_MS = 24 * 3_600_000;

export function newIntent(
  { wallMs }: Pick<MountContext, "wallMs">,
  wish: KeyIntent["wish"],
  survey?: KeySurvey,
): Secret {
  return secretOf({ wish, sinceMs: wallMs(), id: randomUuid(), ...(survey && { survey }) });
}

/** Concurrent changes would delete each other's keys. @throws VaultError not_executed */
export function requireIdle(credential: Credential | undefined): void {
  if (!credential?.next || credential.isReplaceable) return;
  throw new VaultError(
    "not_executed",
    "not executed: a change to this access key is in progress, try again soon",
  );
}

export function rotationTime(
  { wallMs, pause }: Pick<MountContext, "wallMs" | "pause">,
  externalCall: ExternalCall,
  overlapMs: number,
): RotationTime {
  return {
    wallMs,
    pause,
    signal: externalCall.signal,
    remainingMs: () => externalCall.remainingMs(),
    overlapMs,
  };
}

/** Wall-clock time. `undefined`: never */
export function nextReplacementMs(
  { current }: KeyRing,
  rotation: RotationSchedule | undefined,
  nowMs: number,
): number | undefined {
  return current && rotation && nextRotationMs(rotation, { changedAtMs: current.madeAtMs, nowMs });
}

/** How long an old key stays active, then disabled: 25% of the period each, as there is no third key. */
export function overlapOf({ current }: KeyRing, rotation: RotationSchedule): number {
  const changedAtMs = current?.madeAtMs ?? 0;
  const next = nextRotationMs(rotation, { changedAtMs, nowMs: changedAtMs });
  return Math.min(MAX_OVERLAP_MS, ((next ?? Infinity) - changedAtMs) / 4);
}

/** When the keys next need work: a step of the last rotation, or the next rotation. */
export function nextChangeMs(
  ring: KeyRing,
  {
    rotation,
    overlapMs,
    nowMs,
  }: { rotation: RotationSchedule | undefined; overlapMs: number; nowMs: number },
): number | undefined {
  if (ring.survey) return nowMs;
  const times = [nextStep(ring, overlapMs)?.atMs, nextReplacementMs(ring, rotation, nowMs)];
  const known = times.filter((time) => time !== undefined);
  return known.length > 0 ? Math.min(...known) : undefined;
}

/** The `tend` intent also rotates the keys if that is due. */
export function dueIntent(
  wish: KeyIntent | undefined,
  ring: KeyRing,
  { rotation, nowMs }: { rotation: RotationSchedule | undefined; nowMs: number },
): KeyIntent | undefined {
  if (wish?.wish !== "tend") return wish;
  const isDue = (nextReplacementMs(ring, rotation, nowMs) ?? Infinity) <= nowMs + EARLY_MS;
  return isDue ? { ...wish, wish: "rotate" } : wish;
}
