// Decides which key to delete before creating one. The clouds cannot tag a key or repeat its creation, so a
// key whose response was lost cannot be told from one that another program has created.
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

export function wholeSecondsMs(ms: number): number {
  return Math.floor(ms / 1000) * 1000;
}

export function surveyOf({ keys, atMs }: KeyListing): KeySurvey {
  return { keyIds: keys.map(({ id }) => id), atMs };
}

export interface Evidence {
  readonly survey: KeySurvey | undefined;
  /** When the change was requested. An older pending change has no survey. */
  readonly sinceMs: number;
}

export interface SortedKeys {
  /** Appeared during this change, but may have been created outside Coffer. */
  readonly unexplained: readonly ListedKey[];
  /** Must be deleted to make room: the least needed key. Never the current one. */
  readonly surplus: ListedKey | undefined;
}

export function sortKeys(
  { current, former, candidate }: KeyRing,
  { keys }: KeyListing,
  { survey, sinceMs }: Evidence,
): SortedKeys {
  const own = [current?.id, former?.id, candidate?.id];
  const isNew = ({ id, madeAtMs }: ListedKey) =>
    survey ? !survey.keyIds.includes(id) : madeAtMs >= wholeSecondsMs(sinceMs);
  const [leastNeeded] = keys
    .filter(({ id }) => id !== current?.id)
    .sort(
      (a, b) =>
        Number(b.id === former?.id) - Number(a.id === former?.id) ||
        Number(a.isActive) - Number(b.isActive) ||
        a.madeAtMs - b.madeAtMs,
    );
  return {
    unexplained: keys.filter((key) => !own.includes(key.id) && isNew(key)),
    surplus: keys.length >= MAX_KEYS ? leastNeeded : undefined,
  };
}
