// The parts of Shamir's scheme that hold no secret: errors, counts and coordinates.
import { assert } from "#lib/base/assert.ts";

export type ShamirProblem =
  | "share-counts"
  | "empty-secret"
  | "no-shares"
  | "share-too-short"
  | "unequal-lengths"
  | "zero-coordinate"
  | "duplicate-coordinate";

/** Shares that cannot be created or combined. The message never holds a byte of them. */
export class ShamirError extends Error {
  readonly problem: ShamirProblem;

  constructor(problem: ShamirProblem, message: string) {
    super(message);
    this.name = "ShamirError";
    this.problem = problem;
  }
}

/** Coordinates are the non-zero bytes. */
const MAX_SHARES = 255;

export interface ShareCounts {
  readonly shares: number;
  readonly threshold: number;
}

/**
 * Allows 1 of 1, or 2 ≤ threshold ≤ shares ≤ 255. Messages match Vault's after `invalid seal configuration:
 * `. @throws ShamirError share-counts
 */
export function checkShareCounts({ shares, threshold }: ShareCounts): void {
  assert(Number.isInteger(shares) && Number.isInteger(threshold), "share counts are whole numbers");
  if (shares < 1) throw rejected("shares must be at least one");
  if (threshold < 1) throw rejected("threshold must be at least one");
  if (shares > 1 && threshold === 1) {
    throw rejected("threshold must be greater than one for multiple shares");
  }
  if (shares > MAX_SHARES) throw rejected("shares must be less than 256");
  if (threshold > shares) throw rejected("threshold cannot be larger than shares");
}

function rejected(message: string): ShamirError {
  return new ShamirError("share-counts", message);
}
