// Decides whether this installation may serve real data.
import { WHY_READS_ARE_UNVERIFIED } from "#storage/level/read-protection.ts";
import { UNVERIFIED_READS, VERIFY_READS } from "#storage/storage-errors.ts";

/** A client's certificate can crash earlier versions of Node.js 26. */
const OLDEST_MINOR = 15;

interface Installation {
  readonly nodeVersion: string;
  readonly whyReadsAreUnverified: string | undefined;
}

/** @returns why only a trial may run on it, or `undefined` if it is safe */
export function whyUnsafe(
  { nodeVersion, whyReadsAreUnverified }: Installation = {
    nodeVersion: process.versions.node,
    whyReadsAreUnverified: WHY_READS_ARE_UNVERIFIED,
  },
): string | undefined {
  const [major = 0, minor = 0] = nodeVersion.split(".").map(Number);
  if (major === 26 && minor < OLDEST_MINOR)
    return `a client's certificate can crash Node.js ${nodeVersion}. Install Node.js 26.${OLDEST_MINOR} or later.`;
  return whyReadsAreUnverified && `${UNVERIFIED_READS}: ${whyReadsAreUnverified}. ${VERIFY_READS}`;
}
