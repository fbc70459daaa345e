// Decides which keys to delete before creating one. The clouds cannot tag a key or repeat its creation, so a
// stored listing is the only evidence that an interrupted attempt created a key.
import type { KeyRing, KeySurvey } from "./key-ring.ts";

/** A key as the cloud lists it. */
export interface ListedKey {
  readonly id: string;
  readonly isActive: boolean;
  /** By the cloud's clock, in whole seconds. */
  readonly madeAtMs: number;
}

export interface KeyListing {
  readonly keys: readonly ListedKey[];
  /** By the cloud's clock, in whole seconds. */
  readonly atMs: number;
}

const MAX_KEYS = 2;
/** An attempt that starts later than this after a survey needs a new one. */
const FRESH_MS = 3 * 60_000;
/** Adds the time that an attempt and a late request can take. */
const COVERED_MS = FRESH_MS + 2 * 60_000;

export function wholeSecondsMs(ms: number): number {
  return Math.floor(ms / 1000) * 1000;
}

export function surveyOf({ keys, atMs }: KeyListing): KeySurvey {
  return { keyIds: keys.map(({ id }) => id), atMs };
}

export function isFresh(survey: KeySurvey, { atMs }: KeyListing): boolean {
  return Math.abs(atMs - survey.atMs) < FRESH_MS;
}

export interface Evidence {
  readonly survey: KeySurvey | undefined;
  /** When the change was requested. Version 0.5.0 creates keys without a survey. */
  readonly sinceMs: number;
  /** No key can have been lost yet, so every new key is someone else's. */
  readonly isFirstAttempt?: boolean | undefined;
}

export interface SortedKeys {
  /** An interrupted attempt created it, and its secret was lost. */
  readonly lost: ListedKey | undefined;
  /** Appeared during this change, but may have been created outside Coffer. */
  readonly unexplained: readonly ListedKey[];
  /** Must be deleted to make room: the least needed key. Never the current one. */
  readonly surplus: ListedKey | undefined;
}

export function sortKeys(
  { current, former, candidate }: KeyRing,
  { keys }: KeyListing,
  { survey, sinceMs, isFirstAttempt }: Evidence,
): SortedKeys {
  const own = [current?.id, former?.id, candidate?.id];
  const isNew = ({ id, madeAtMs }: ListedKey) =>
    survey ? !survey.keyIds.includes(id) : madeAtMs >= wholeSecondsMs(sinceMs);
  const added = keys.filter((key) => !own.includes(key.id) && isNew(key));
  // A stale listing can omit a key that is older than the survey.
  const covered = added.filter(
    ({ madeAtMs }) => survey && madeAtMs >= survey.atMs && madeAtMs <= survey.atMs + COVERED_MS,
  );
  const lost = covered.length === 1 && !isFirstAttempt ? covered[0] : undefined;
  const left = keys.filter((key) => key !== lost);
  const [leastNeeded] = left
    .filter(({ id }) => id !== current?.id)
    .sort(
      (a, b) =>
        Number(b.id === former?.id) - Number(a.id === former?.id) ||
        Number(a.isActive) - Number(b.isActive) ||
        a.madeAtMs - b.madeAtMs,
    );
  return {
    lost,
    unexplained: added.filter((key) => key !== lost),
    surplus: left.length >= MAX_KEYS ? leastNeeded : undefined,
  };
}
