// The stored record of a password that Coffer rotates in an external system.
import { utf8Text } from "#lib/base/bytes.ts";
import { Secret } from "#lib/base/secret.ts";
import type { Credential } from "#sdk/logical/effects/credentials.ts";
import type { Connection } from "#sdk/logical/effects/intent.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { storageKey } from "#storage/key-areas.ts";
import { ABANDONED_AFTER_MS, LATE_MS, markRecord, workKey } from "../model/external-work.ts";
import type { Transaction } from "../state/transaction.ts";
import { lateAfterRestoreMs } from "./effects-owner.ts";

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
}

export const credentialRecord = jsonRecord<CredentialEntry>("outside-credential", 1);

/** Whether the only pending work is to apply the current password again, as after a restore. */
export function isRepetition({ current, next, isRestored, repeatAtMs }: CredentialEntry): boolean {
  return next !== undefined && next === current && (isRestored === true || repeatAtMs !== undefined);
}

/** Whether a change was rejected. A password history also rejects the repetition of a working password. */
export function isFailing(entry: CredentialEntry): boolean {
  const isWorking = isRepetition(entry) && entry.isAccepted && !entry.isRestored;
  return (entry.refusals ?? 0) > 0 && !isWorking;
}

/** Whether the leader may be sending the rejected change again. */
export function isBeingRetried(entry: CredentialEntry | undefined, nowMs: number): boolean {
  return (entry?.retryingUntilMs ?? 0) > nowMs;
}

/** Whether an earlier statement for this account may still reach the server. */
export function mayArriveLate({ isDoubtful, isRestored, refusals: rejections }: CredentialEntry): boolean {
  return isDoubtful === true || (isRestored === true && rejections === undefined);
}

/**
 * Whether the first attempt at a rotation is running or about to start, possibly after a wait for late
 * statements. Callers do not wait for later attempts, because the server may be gone.
 */
export function isAboutToRotate(entry: CredentialEntry, transaction: Transaction): boolean {
  const { nowMs } = transaction;
  const { dueAtMs = Number.POSITIVE_INFINITY, refusals: rejections, isDoubtful } = entry;
  // Every attempt after a restore is doubtful, so a deadline limits this wait.
  if (entry.isRestored) return rejections === undefined && nowMs < lateAfterRestoreMs(transaction);
  if (rejections !== undefined || isDoubtful || isRepetition(entry)) return false;
  return dueAtMs >= nowMs - ABANDONED_AFTER_MS && dueAtMs <= nowMs + LATE_MS;
}

export interface CredentialPlace {
  namespace: string;
  accessor: string;
  kind: string;
  name: string;
}

export function credentialPrefix(namespace: string): string {
  return storageKey("outside", namespace, "credential/");
}

export function credentialKey({ namespace, accessor, kind, name }: CredentialPlace): string {
  return `${credentialPrefix(namespace)}${accessor}/${kind}/${name}`;
}

/** Writes the record and its entry in the queue of its server. @param after `undefined`: deletes both */
export function writeCredential(
  transaction: Transaction,
  place: CredentialPlace,
  after: CredentialEntry | undefined,
): void {
  const key = credentialKey(place);
  const before = transaction.read(credentialRecord, key);
  const [workBefore, workAfter] = [workOf(place, before), workOf(place, after)];
  if (workBefore !== undefined && workBefore !== workAfter) transaction.delete(workBefore);
  if (workAfter !== undefined && workBefore !== workAfter) transaction.write(markRecord, workAfter, {});
  if (after) transaction.write(credentialRecord, key, after);
  else transaction.delete(key);
}

function workOf(place: CredentialPlace, entry: CredentialEntry | undefined): string | undefined {
  if (entry?.dueAtMs === undefined) return undefined;
  const { namespace, accessor, kind, name } = place;
  const { connection, dueAtMs: atMs } = entry;
  return workKey({ namespace, accessor, connection, atMs, kind: "credential", id: `${kind}/${name}` });
}

export function shownCredential(entry: CredentialEntry): Credential {
  const { connection, width, changedAtWallMs, nextChangeWallMs } = entry;
  const secret = (text: string | undefined) => (text === undefined ? undefined : Secret.ofText(text));
  return {
    connection,
    width,
    current: secret(entry.current),
    next: secret(entry.next),
    ...(isRepetition(entry) && entry.refusals !== undefined && { isReplaceable: true }),
    ...(entry.next !== undefined && entry.refusals !== undefined && { isRejected: true }),
    previous: secret(entry.previous),
    changedAtWallMs,
    nextChangeWallMs,
  };
}

export function textOf(secret: Secret): string {
  return utf8Text(secret.reveal());
}
