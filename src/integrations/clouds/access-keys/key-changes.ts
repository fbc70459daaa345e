// Rings of access keys as credentials of an engine: when they change, and what is stored before.
import type { Secret } from "#lib/base/secret.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import { nextRotationMs, type RotationSchedule } from "#sdk/framework/rotation-schedule.ts";
import type { Credential } from "#sdk/logical/effects/credentials.ts";
import type { ExternalCall } from "#sdk/logical/effects/external-call.ts";
import type { MountContext } from "#sdk/logical/mount-context.ts";
import { type KeyIntent, type KeyRing, nextStep, secretOf } from "./key-ring.ts";
import { EARLY_MS, type RotationTime } from "./key-rotation.ts";

const MAX_OVERLAP_MS = 24 * 3_600_000;

export function newIntent({ wallMs }: Pick<MountContext, "wallMs">, wish: KeyIntent["wish"]): Secret {
  return secretOf({ wish, sinceMs: wallMs(), id: randomUuid() });
}

/** Two changes at a time would delete each other's keys. @throws VaultError not_executed */
export function requireIdle(credential: Credential | undefined): void {
  if (!credential?.next) return;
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

/** By the clock on the wall. `undefined`: never */
export function nextReplacementMs(
  { current }: KeyRing,
  rotation: RotationSchedule | undefined,
  nowMs: number,
): number | undefined {
  return current && rotation && nextRotationMs(rotation, { changedAtMs: current.madeAtMs, nowMs });
}

/**
 * How long an old key works on beside the new one, and how long it is kept disabled: a quarter each of the
 * time between two replacements, since there can be no third key.
 */
export function overlapOf({ current }: KeyRing, rotation: RotationSchedule): number {
  const changedAtMs = current?.madeAtMs ?? 0;
  const next = nextRotationMs(rotation, { changedAtMs, nowMs: changedAtMs });
  return Math.min(MAX_OVERLAP_MS, ((next ?? Infinity) - changedAtMs) / 4);
}

/** When something is to be done with these keys: a step of the last replacement, or the next one. */
export function nextChangeMs(
  ring: KeyRing,
  {
    rotation,
    overlapMs,
    nowMs,
  }: { rotation: RotationSchedule | undefined; overlapMs: number; nowMs: number },
): number | undefined {
  const times = [nextStep(ring, overlapMs)?.atMs, nextReplacementMs(ring, rotation, nowMs)];
  const known = times.filter((time) => time !== undefined);
  return known.length > 0 ? Math.min(...known) : undefined;
}

/** Whoever tends keys replaces them when their time has come. */
export function dueIntent(
  wish: KeyIntent | undefined,
  ring: KeyRing,
  { rotation, nowMs }: { rotation: RotationSchedule | undefined; nowMs: number },
): KeyIntent | undefined {
  if (wish?.wish !== "tend") return wish;
  const isDue = (nextReplacementMs(ring, rotation, nowMs) ?? Infinity) <= nowMs + EARLY_MS;
  return isDue ? { ...wish, wish: "rotate" } : wish;
}
