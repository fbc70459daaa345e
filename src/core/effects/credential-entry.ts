// Stores and describes the record of a password that Coffer rotates in an external system.

import { utf8Text } from "#lib/base/bytes.ts";
import { Secret } from "#lib/base/secret.ts";
import type { Credential } from "#sdk/logical/effects/credentials.ts";
import type { ExternalCall } from "#sdk/logical/effects/external-call.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { storageKey } from "#storage/key-areas.ts";
import { ABANDONED_AFTER_MS, LATE_MS, markRecord, workKey } from "../model/external-work.ts";
import type { Transaction } from "../state/transaction.ts";
import { lateAfterRestoreMs } from "./effects-owner.ts";
import { attemptOf, type CredentialEntry, isFallback, phaseOf, usableRetained } from "./rotation.ts";

export const credentialRecord = jsonRecord<CredentialEntry>("outside-credential", 1);

/** Whether a change was rejected. A password history also rejects the repetition of a working password. */
export function isFailing(entry: CredentialEntry): boolean {
  const isWorking = phaseOf(entry) === "reapplying" && entry.isAccepted && !entry.isRestored;
  return attemptOf(entry) === "rejected" && !isWorking;
}

/** Whether the leader may be sending the rejected change again. */
export function isBeingRetried(entry: CredentialEntry | undefined, nowMs: number): boolean {
  return (entry?.retryingUntilMs ?? 0) > nowMs;
}

/**
 * Whether the first attempt at a rotation is running or about to start, possibly after a wait for late
 * statements. Callers do not wait for later attempts, because the server may be gone.
 */
export function isAboutToRotate(entry: CredentialEntry, transaction: Transaction): boolean {
  const { nowMs } = transaction;
  const { dueAtMs = Number.POSITIVE_INFINITY } = entry;
  // Every attempt after a restore is doubtful, so a deadline limits this wait.
  if (attemptOf(entry) === "restored") return nowMs < lateAfterRestoreMs(transaction);
  if (attemptOf(entry) !== "first" || phaseOf(entry) === "reapplying") return false;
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

/** @param rest a key without its `credentialPrefix` or `fallbackPrefix` */
export function parsePlace(namespace: string, rest: string): CredentialPlace {
  const [accessor = "", kind = "", ...parts] = rest.split("/");
  return { namespace, accessor, kind, name: parts.join("/") };
}

/** Indexes the credentials for which `isFallback` holds, so that finding them reads no others. */
export function fallbackPrefix(namespace: string): string {
  return storageKey("outside", namespace, "fallback/");
}

/** Writes the record, its task and its index entry. @param after `undefined`: deletes all */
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
  const indexKey = `${fallbackPrefix(place.namespace)}${place.accessor}/${place.kind}/${place.name}`;
  if (after && isFallback(after)) transaction.write(markRecord, indexKey, {});
  else if (before?.fallbackSinceWallMs !== undefined) transaction.delete(indexKey);
  if (after) transaction.write(credentialRecord, key, after);
  else transaction.delete(key);
}

export function workOf(place: CredentialPlace, entry: CredentialEntry | undefined): string | undefined {
  if (entry?.dueAtMs === undefined) return undefined;
  const { namespace, accessor, kind, name } = place;
  const { connection, dueAtMs: atMs } = entry;
  return workKey({ namespace, accessor, connection, atMs, kind: "credential", id: `${kind}/${name}` });
}

export function shownCredential(entry: CredentialEntry): Credential {
  const { connection, width, changedAtWallMs, nextChangeWallMs } = entry;
  const isRejected = phaseOf(entry) !== "idle" && attemptOf(entry) === "rejected";
  const secret = (text: string | undefined) => (text === undefined ? undefined : Secret.ofText(text));
  return {
    connection,
    width,
    current: secret(entry.current),
    next: secret(entry.next),
    ...(phaseOf(entry) === "reapplying" && isRejected && { isReplaceable: true }),
    ...(isRejected && { isRejected }),

    previous: secret(entry.previous),
    ...(entry.retained && { retained: usableRetained(entry).map((one) => Secret.ofText(one)) }),
    changedAtWallMs,
    nextChangeWallMs,
  };
}

/** While a change waited for a slot, another attempt may have completed it, and a newer one begun. */
export function isStillPending(
  call: ExternalCall,
  kind: string,
  name: string,
  value: string | undefined,
): boolean {
  const next = call.credentials.find(kind, name)?.next;
  return next !== undefined && textOf(next) === value;
}

export function textOf(secret: Secret): string {
  return utf8Text(secret.reveal());
}
