// Decides whether this installation may serve real data.
import { WHY_READS_ARE_UNVERIFIED } from "#storage/level/read-protection.ts";
import { UNVERIFIED_READS, VERIFY_READS } from "#storage/storage-errors.ts";

/** @returns why only a trial may run on it, or `undefined` if it is safe */
export function whyUnsafe(): string | undefined {
  return WHY_READS_ARE_UNVERIFIED && `${UNVERIFIED_READS}: ${WHY_READS_ARE_UNVERIFIED}. ${VERIFY_READS}`;
}
