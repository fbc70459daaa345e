// Finds the rotations that an external system has rejected, or that are late because it does not respond.
import { timeSlices } from "#sdk/framework/time-slices.ts";
import { EXTERNAL_WORK_PREFIX } from "../model/external-work.ts";
import { MAX_MOUNTS } from "../state/mount-entry.ts";
import type { Transaction } from "../state/transaction.ts";
import {
  type CredentialPlace,
  credentialPrefix,
  credentialRecord,
  isFailing,
  parsePlace,
} from "./credential-entry.ts";
import { isFallback } from "./rotation.ts";

export interface TroubledCredential extends CredentialPlace {
  readonly isRejected: boolean;
  readonly lateMs: number;
}

/** Reads every rotated credential. Those on their previous password are reported by `findFallbacks`. */
export async function findTroubledRotations(
  transaction: Transaction,
  allowedLateMs: number,
): Promise<TroubledCredential[]> {
  const found: TroubledCredential[] = [];
  const pause = timeSlices();
  for (const folder of await transaction.children(EXTERNAL_WORK_PREFIX, { limit: MAX_MOUNTS })) {
    const namespace = folder.slice(0, -1);
    const prefix = credentialPrefix(namespace);
    for await (const keys of transaction.allKeys(prefix))
      for (const key of keys) {
        await pause();
        const entry = transaction.peek(credentialRecord, key);
        if (!entry || isFallback(entry)) continue;
        // Forced work has time 0.
        const lateMs = entry.dueAtMs ? transaction.nowMs - entry.dueAtMs : 0;
        const isRejected = isFailing(entry);
        if (!isRejected && lateMs <= allowedLateMs) continue;
        found.push({ ...parsePlace(namespace, key.slice(prefix.length)), isRejected, lateMs });
      }
  }
  return found;
}
