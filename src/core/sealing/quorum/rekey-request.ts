// The parameters of a rekey, and their checks. Pure.
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { ShareTexts } from "#seals/shares.ts";
import { countProblem } from "../seal-records.ts";

export interface RekeyRequest {
  shares: number;
  threshold: number;
  pgpKeys: readonly string[];
  backup: boolean;
  requiresVerification: boolean;
}

export function checkRekeyRequest({ shares, threshold, pgpKeys, backup }: RekeyRequest): void {
  if (backup && pgpKeys.length === 0) {
    throwInvalid("cannot request a backup of the new keys without providing PGP keys for encryption");
  }
  if (pgpKeys.length > 0 && pgpKeys.length !== shares) throwInvalid("incorrect number of PGP keys for rekey");
  const problem = countProblem(shares, threshold);
  if (problem !== undefined) throwInvalid(`invalid rekey seal configuration: ${problem}`);
}

/** The keys to replace: unseal keys, or recovery keys. */
export type RekeyTarget = "barrier" | "recovery";

// The progress and results of a rekey, as its paths report them.
export interface RekeyStatus {
  started: boolean;
  nonce: string;
  /** Number of new keys; 0 while there is no rekey, or if the new key is not split. */
  shares: number;
  threshold: number;
  progress: number;
  required: number;
  pgpFingerprints: readonly string[] | undefined;
  backup: boolean;
  requiresVerification: boolean;
  /** "" until the new keys are created. */
  verificationNonce: string;
}

export interface RekeyResult {
  nonce: string;
  keys: ShareTexts;
  pgpFingerprints: readonly string[] | undefined;
  backup: boolean;
  requiresVerification: boolean;
  verificationNonce: string;
  /** A warning for the operator. */
  warning?: string;
}

export type RekeyStep = { kind: "progress"; status: RekeyStatus } | { kind: "done"; result: RekeyResult };

export interface VerificationStatus {
  nonce: string;
  started: boolean;
  shares: number;
  threshold: number;
  progress: number;
}

export interface VerifyStep {
  nonce: string;
  isComplete: boolean;
}
