// The states of a password rotation, and the pure transitions between them. States are derived from the
// stored record, whose format all releases share. Times are log times.

import type { LoginTarget } from "#sdk/logical/effects/credentials.ts";
import type { Connection } from "#sdk/logical/effects/intent.ts";
import { ABANDONED_AFTER_MS, LATE_MS } from "../model/external-work.ts";

export interface CredentialEntry extends Connection {
  current?: string;
  next?: string;
  previous?: string;
  changedAtWallMs: number;
  nextChangeWallMs?: number;
  /** Log time at which the leader checks it, to begin or to complete a change. */
  dueAtMs?: number;
  /** `next` was sent more than once: a late statement may still arrive after the change is complete. */
  isDoubtful?: boolean;
  /** No other change begins before this log time. */
  quietUntilMs?: number;
  refusals?: number;
  /** Until this log time, the leader may be retrying the rejected change. */
  retryingUntilMs?: number;
  /** The data was restored from a snapshot, and this password has not been applied again yet. */
  isRestored?: boolean;
  /** After a restore: when the password is applied again, as late statements may have replaced it. */
  repeatAtMs?: number;
  /** The server has accepted the value that is about to be repeated. */
  isAccepted?: boolean;
  /** Since this wall time, logins have failed with `next` and succeeded with an older password. */
  fallbackSinceWallMs?: number;
  /** The servers that were given `current`. A login check sends it to no others. */
  knownAt?: string;
  /** See retained-passwords.ts. */
  retained?: readonly RetainedPassword[];
}

export interface RetainedPassword extends LoginTarget {
  readonly password: string;
  /** The mount's settings name this account, and no other servers. */
  readonly isUsable: boolean;
}

export function usableRetained({ retained = [] }: CredentialEntry): string[] {
  return retained.filter(({ isUsable }) => isUsable).map(({ password }) => password);
}

/** The passwords that a mount tries if the current one is rejected. */
export function earlierPasswords(entry: CredentialEntry): string[] {
  const { previous = "", current } = entry;
  return [previous, ...usableRetained(entry)].filter((one) => one !== "" && one !== current);
}

/** The pause after a change has failed once. It doubles with each further failure. */
export const FIRST_RETRY_MS = 10_000;
/** While the server may have either password, the leader retries and clients read again after this time. */
export const UNCERTAIN_MS = 5000;

interface RotationTime {
  readonly nowMs: number;
  /** Until when statements from before the last restore may arrive. */
  readonly lateAfterRestoreMs: number;
}

/**
 * - "idle": no value is pending. `dueAtMs` is the next automatic rotation.
 * - "rotating": the server may have `current` or `next`, so neither may be lost.
 * - "reapplying": `current` is sent again, since a restore or late statement may have left the server with
 *   another value. A rotation may supersede this. If a mount's own account is back on an earlier password,
 *   `current` is only tried in logins, and never sent.
 */
export function phaseOf({
  current,
  next,
  isRestored,
  repeatAtMs,
}: CredentialEntry): "idle" | "rotating" | "reapplying" {
  if (next === undefined) return "idle";
  return next === current && (isRestored || repeatAtMs !== undefined) ? "reapplying" : "rotating";
}

/**
 * - "rejected": an attempt has failed, and the leader retries with backoff.
 * - "restored": the record is from a snapshot, so the server's password is unknown.
 * - "uncertain": the value may be active, or arrive late.
 * - "first": nothing has gone wrong, so callers may wait for the result.
 */
export function attemptOf(entry: CredentialEntry): "rejected" | "restored" | "uncertain" | "first" {
  if (entry.refusals !== undefined) return "rejected";
  if (entry.isRestored) return "restored";
  return entry.isDoubtful ? "uncertain" : "first";
}

/** Whether an earlier statement for this account may still reach the server. */
export function mayArriveLate(entry: CredentialEntry): boolean {
  return entry.isDoubtful === true || attemptOf(entry) === "restored" || isBeingResent(entry);
}

/** Whether the account works only with an older password. Earlier releases keep the time after a change. */
export function isFallback(entry: CredentialEntry): boolean {
  return entry.fallbackSinceWallMs !== undefined && entry.next !== undefined;
}

/** Whether an attempt to end a fallback has begun, and has had no response. */
export function isBeingResent(entry: CredentialEntry): boolean {
  return isFallback(entry) && entry.retryingUntilMs !== undefined;
}

/** The pending value is sent again. A fallback begins with a response, so no statement is late then. */
export function resent(entry: CredentialEntry, nowMs: number): CredentialEntry {
  if (!isFallback(entry) || isBeingResent(entry)) return uncertain(entry);
  return { ...entry, retryingUntilMs: nowMs + ABANDONED_AFTER_MS };
}

/** A login has needed an older password. From "idle" to "reapplying"; a pending change continues. */
export function fellBack(entry: CredentialEntry, nowMs: number, wallMs: number): CredentialEntry {
  if (isFallback(entry) || entry.current === undefined) return entry;
  const marked = { ...entry, fallbackSinceWallMs: wallMs };
  if (entry.next !== undefined) return marked;
  // The pause limits the writes while only some of a system's servers have the current password.
  return { ...marked, next: entry.current, repeatAtMs: nowMs, dueAtMs: nowMs + UNCERTAIN_MS };
}

/** The value is sent again, or got no response. It can no longer be withdrawn. */
export function uncertain(entry: CredentialEntry): CredentialEntry {
  return { ...entry, isDoubtful: true };
}

/** The leader begins an attempt, which is due again in case the leader fails. */
export function attempted(entry: CredentialEntry, nowMs: number): CredentialEntry {
  const dueAtMs = nowMs + ABANDONED_AFTER_MS;
  return { ...entry, ...(attemptOf(entry) === "rejected" && { retryingUntilMs: dueAtMs }), dueAtMs };
}

/**
 * The leader repeats an interrupted rotation now, because clients cannot log in if the server already has
 * `next`. Other changes wait as if the first attempt had timed out, unless a repetition will follow them.
 * @returns undefined if there is none
 */
export function takenOver(entry: CredentialEntry, nowMs: number): CredentialEntry | undefined {
  const isRunning = phaseOf(entry) === "rotating" && ["first", "uncertain"].includes(attemptOf(entry));
  if (!isRunning || entry.current === undefined) return undefined;
  const due = { ...uncertain(entry), dueAtMs: nowMs };
  const lateUntilMs = (entry.dueAtMs ?? nowMs) + LATE_MS;
  return entry.repeatAtMs === undefined
    ? { ...due, quietUntilMs: lateUntilMs }
    : { ...due, repeatAtMs: Math.max(entry.repeatAtMs, lateUntilMs) };
}

export function rejected(entry: CredentialEntry, dueAtMs: number): CredentialEntry {
  return { ...without(entry, "retryingUntilMs"), refusals: (entry.refusals ?? 0) + 1, dueAtMs };
}

/** The server has responded, so only a statement from before this attempt can still arrive. */
export function responded(entry: CredentialEntry, mayBeLate: boolean, nowMs: number): CredentialEntry {
  if (phaseOf(entry) !== "reapplying") return entry;
  return { ...without(entry, "isDoubtful"), ...(mayBeLate && { repeatAtMs: nowMs + LATE_MS }) };
}

/** To "idle", for a new rotation. Its value is applied twice if the old one may still reach the server. */
export function superseded(entry: CredentialEntry, time: RotationTime): CredentialEntry {
  const repeatAtMs = mayArriveLate(entry)
    ? time.nowMs + ABANDONED_AFTER_MS + LATE_MS
    : (entry.repeatAtMs ?? time.lateAfterRestoreMs);
  return { ...without(entry, "next", "isDoubtful", ...UNTIL_ACCEPTED), repeatAtMs };
}

/** The server has `value`. To "reapplying" while a late statement could overwrite it, otherwise to "idle". */
export function accepted(
  entry: CredentialEntry,
  value: string,
  time: RotationTime,
  wallMs: number,
): CredentialEntry {
  const { nowMs } = time;
  const { current } = entry;
  const change = current !== value && {
    ...(current !== undefined && { previous: current }),
    changedAtWallMs: wallMs,
  };
  const cleared = without(entry, "repeatAtMs", "fallbackSinceWallMs", ...UNTIL_ACCEPTED);
  const active = { ...(change ? without(cleared, "retained") : cleared), ...change, current: value };
  const repeatAtMs = entry.isRestored ? nowMs + LATE_MS : (entry.repeatAtMs ?? time.lateAfterRestoreMs);
  if (repeatAtMs > nowMs)
    return { ...active, next: value, isAccepted: true, repeatAtMs, dueAtMs: repeatAtMs };
  return {
    ...without(active, "next", "isDoubtful", "quietUntilMs"),
    ...(phaseOf(entry) === "rotating" && { changedAtWallMs: wallMs }),
    ...(entry.isDoubtful && { quietUntilMs: Math.max(nowMs + LATE_MS, entry.quietUntilMs ?? 0) }),
  };
}

/** The value was never active. Back to the phase before the rotation; undefined if it created the record. */
export function withdrawn(entry: CredentialEntry, nowMs: number): CredentialEntry | undefined {
  const { current, repeatAtMs = isFallback(entry) ? nowMs : undefined } = entry;
  if (current === undefined) return undefined;
  if (repeatAtMs === undefined) return without(entry, "next");
  return { ...entry, next: current, repeatAtMs, dueAtMs: nowMs };
}

/** The record is from a snapshot. @returns undefined if it has no password to apply */
export function restored(
  entry: CredentialEntry,
  isLeased: boolean,
  nowMs: number,
): CredentialEntry | undefined {
  // After the snapshot, a pending value may have reached a borrower.
  const next = (isLeased && entry.current) || entry.next || entry.current;
  // Empty means unknown. Setting an empty password would lock the account, or leave it unprotected.
  return next ? { ...entry, next, isRestored: true, dueAtMs: nowMs } : undefined;
}

/** To "idle", without applying any value. */
export function canceled(entry: CredentialEntry): CredentialEntry {
  return without(entry, "next", "isDoubtful", "isRestored", "refusals", "repeatAtMs");
}

const UNTIL_ACCEPTED = ["isRestored", "isAccepted", "refusals", "retryingUntilMs"] as const;

function without(entry: CredentialEntry, ...fields: (keyof CredentialEntry)[]): CredentialEntry {
  const rest = { ...entry };
  for (const field of fields) delete rest[field];
  return rest;
}
